package postgresql

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// This file runs the program pg_dump. weft logs in itself, and hands its connection over through a private socket. So
// pg_dump needs no password, and gets the TLS and the jump host of the job.

// pgDumpPlaces are where packages put the programs of each release.
var pgDumpPlaces = []string{"/usr/lib/postgresql/*/bin/pg_dump", "/usr/pgsql-*/bin/pg_dump"}

var firstNumber = lazyregexp.New(`\d+`)

// majorOf returns 0 for a text without a version.
func majorOf(version string) int {
	major, _ := strconv.Atoi(firstNumber().FindString(version))
	return major
}

// findPGDump returns the first program that can read a release. It looks into each folder of PATH first.
func findPGDump(ctx context.Context, major int) (string, error) {
	var programs []string
	for _, folder := range filepath.SplitList(os.Getenv("PATH")) {
		if filepath.IsAbs(folder) { // a program in the working folder may be a stranger's
			programs = append(programs, filepath.Join(folder, "pg_dump"))
		}
	}
	for _, pattern := range pgDumpPlaces {
		found, _ := filepath.Glob(pattern) // the pattern is valid
		programs = append(programs, found...)
	}
	for _, program := range programs {
		if version, err := pgDumpCommand(ctx, program, "--version").Output(); err == nil && majorOf(string(version)) >= major {
			return program, nil
		}
	}
	return "", fmt.Errorf("this machine has no pg_dump of release %d or later; install one, and put it into PATH", major)
}

// pgDumpCommand passes on no variable that could hold a secret, or choose another server.
func pgDumpCommand(ctx context.Context, program string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Env = []string{"LC_ALL=C", "PATH=" + os.Getenv("PATH"), "LD_LIBRARY_PATH=" + os.Getenv("LD_LIBRARY_PATH")}
	return cmd
}

// runPGDump returns what the program prints for the database of a session.
func runPGDump(ctx context.Context, program string, s *session, options []string) (string, error) {
	if s.pooled != nil {
		return "", errors.New("pg_dump would leave its settings in the pooler; connect to the server itself")
	}
	ctx, cancel := context.WithTimeout(ctx, s.QueryTimeout)
	defer cancel()
	server, err := logInForDump(ctx, s.Login)
	if err != nil {
		return "", err
	}
	defer server.Conn.Close()
	const maxFolderBytes = 64 // the path of a socket is short
	folder, err := os.MkdirTemp(pick.If(len(os.TempDir()) > maxFolderBytes, "/tmp", ""), "weft")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(folder)
	listener, err := net.Listen("unix", filepath.Join(folder, ".s.PGSQL.5432"))
	if err != nil {
		return "", err
	}
	defer listener.Close()
	go handOver(listener, server)
	var messages strings.Builder
	cmd := pgDumpCommand(ctx, program, append([]string{"--host=" + folder, "--port=5432", "--username=weft", "--no-password"}, options...)...)
	cmd.Stderr = &messages
	text, err := cmd.Output()
	if err != nil {
		_, cause, _ := strings.Cut(messages.String(), "error: ")
		cause, _, _ = strings.Cut(cause, "\n")
		return "", fmt.Errorf("pg_dump has failed for %s: %s", s.Address, cmp.Or(cause, err.Error()))
	}
	return string(text), nil
}

func logInForDump(ctx context.Context, login sqlconn.Login) (*pgconn.HijackedConn, error) {
	s, err := dial(ctx, login, readSetup("SET TimeZone = "+utc, nil))
	if err != nil {
		return nil, err
	}
	if err := s.pg.SyncConn(ctx); err != nil {
		s.close()
		return nil, err
	}
	return s.pg.Hijack()
}

// handOver answers the login of one client, and then connects it to the server. The client reports each failure.
func handOver(listener net.Listener, server *pgconn.HijackedConn) {
	client, err := listener.Accept()
	if err != nil {
		return
	}
	defer client.Close()
	backend := pgproto3.NewBackend(client, client)
	if _, err := backend.ReceiveStartupMessage(); err != nil {
		return
	}
	backend.Send(&pgproto3.AuthenticationOk{})
	for name, value := range server.ParameterStatuses {
		backend.Send(&pgproto3.ParameterStatus{Name: name, Value: value})
	}
	backend.Send(&pgproto3.ReadyForQuery{TxStatus: txIdle})
	if backend.Flush() != nil {
		return
	}
	go func() { _, _ = io.Copy(server.Conn, client) }() // pg_dump reports a broken connection
	_, _ = io.Copy(client, server.Conn)                 // as above
}
