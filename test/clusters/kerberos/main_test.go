//go:build long

package kerberos

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
)

// The clusters of the tests.
var (
	onActiveDirectory = cluster.HadoopOptions{}
	onRC4             = []cluster.HadoopOptions{{HDFSOnly: true, Version: cluster.Hadoop35}, {HDFSOnly: true, Version: cluster.Hadoop2}}
)

func TestMain(m *testing.M) { os.Exit(cluster.RunIsolated(m.Run, append(onRC4, onActiveDirectory)...)) }

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// closed returns a function that takes a server which has just been started, and closes it at the end of the test.
func closed[S io.Closer](server S, err error) func(*testing.T) S {
	return func(t *testing.T) S {
		t.Helper()
		must(t, err)
		t.Cleanup(func() { must(t, server.Close()) })
		return server
	}
}

func keysOf(t *testing.T, k *cluster.KDC, principals ...string) string {
	t.Helper()
	file, err := k.Keytab(t.Context(), "users", principals...)
	must(t, err)
	return file
}

func portOf(k *cluster.KDC) string {
	_, port, _ := strings.Cut(k.Addr(), ":")
	return port
}

// shell is the environment of a user.
type shell []string

func (s shell) lookup(name string) (string, bool) { return testenv.Lookup(s)(name) }

func (s shell) run(t *testing.T, argv ...string) string {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), argv[0], argv[1:]...)
	cmd.Env = s
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %v\n%s", argv, err, out)
	}
	return string(out)
}

// ticket logs in and gets a ticket. Without a keytab it uses the ticket cache.
func (s shell) ticket(t *testing.T, principal, keytab, service string) (*krb.Ticket, error) {
	l, err := krb.New(krb.Options{Env: s.lookup, Principal: principal, Keytab: keytab})
	if err != nil {
		return nil, err
	}
	return l.Ticket(t.Context(), service)
}

// wantUser wants the ticket cache to give a ticket of a user.
func (s shell) wantUser(t *testing.T, user, service string) {
	t.Helper()
	ticket, err := s.ticket(t, "", "", service)
	must(t, err)
	if got := ticket.Client.PrincipalNameString(); got != user {
		t.Errorf("the ticket is of %s, want %s", got, user)
	}
}

func wantError(t *testing.T, err error, text, hint string) {
	t.Helper()
	var own *krb.Error
	if !errors.As(err, &own) || !strings.Contains(own.Text, text) || !strings.Contains(own.Hint, hint) {
		t.Errorf("got %#v, want %q with the hint %q", err, text, hint)
	}
}
