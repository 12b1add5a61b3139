package cli

import (
	"bufio"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/web"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// uiFlags are the flags of `weft ui`.
type uiFlags struct {
	port               int
	readOnly           bool
	staging, tokenFile string
	team               teamFlags
}

func newUICommand(e *env) *cobra.Command {
	var f uiFlags
	cmd := &cobra.Command{
		Use:   "ui [FOLDER]",
		Short: "Build jobs and watch runs in a browser",
		Long: `Serves a web interface for the job files in a folder, by default the working folder.
It listens on loopback and prints a link that works once. Whoever opens the link has
your privileges. Runs continue when weft ui ends.
With --listen it serves a team instead: with logins, roles, an audit log and schedules.`,
		Example: "  weft ui\n  weft ui jobs --port 8642 --read-only\n  weft ui --token-file ~/.weft/token\n" +
			"  weft ui jobs --listen :8443 --url https://weft.example.com:8443 --tls-cert cert.pem --tls-key key.pem",
		GroupID: groupJob,
		Args:    args(cobra.MaximumNArgs(1)),
		RunE: func(cmd *cobra.Command, list []string) error {
			return e.serveUI(cmd, strings.Join(list, ""), f)
		},
	}
	flags := cmd.Flags()
	flags.IntVar(&f.port, "port", 0, "port on loopback (default: a free one)")
	flags.BoolVar(&f.readOnly, "read-only", false, "remove everything that edits, connects or starts")
	flags.StringVar(&f.tokenFile, "token-file", "", "file with the bearer token of /api/v1; it is created if it is missing")
	flags.StringVar(&f.staging, "staging", "", "folder of the runs on the cluster (default: the site setting yarn.staging or kubernetes.staging)")
	flags.String("state-dir", "", "folder of local runs (default ~/.weft)")
	f.team.add(cmd)
	addClusterFlag(cmd)
	return cmd
}

func (e *env) serveUI(cmd *cobra.Command, folder string, f uiFlags) (err error) {
	if err := f.team.check(cmd); err != nil {
		return usage(cmd, err)
	}
	o := web.Options{Client: e.clientOptions(cmd), Jobs: folder, ReadOnly: f.readOnly}
	o.Client.Notify, o.Client.Printed = nil, nil // the pages show these
	if f.staging != "" {
		o.Client.Defines = append(o.Client.Defines, string(e.client.Cluster())+".staging="+f.staging)
	}
	if f.tokenFile != "" {
		if o.Token, err = bearerToken(f.tokenFile); err != nil {
			problem := errcode.New(errcode.Usage, "--token-file", err)
			problem.Hint = "name a new file in a folder that exists, and weft writes a token into it"
			return problem
		}
		e.hide(o.Token)
	}
	if f.team.listen != "" {
		o.Team = &f.team.TeamOptions
		o.Team.OnProblem = func(err error) { e.say("warning: " + oneLine(err.Error()) + "\n") }
	}
	server, err := web.New(o)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, server.Close()) }()
	if o.Team != nil {
		return e.serveTeam(cmd.Context(), server, f.team)
	}
	listener, err := web.Listen(f.port)
	if err != nil {
		return err
	}
	folder, _ = filepath.Abs(folder) // web.New has done the same
	e.say(fmt.Sprintf("weft ui serves the jobs in %s. This link works once:\n", folder))
	if err := e.printLink(server, listener.Port); err != nil {
		return err
	}
	e.say(fmt.Sprintf(`From another machine, first run: ssh -L %[1]d:127.0.0.1:%[1]d THIS-MACHINE
If the browser does not find the host of the link, replace it with 127.0.0.1.
Enter prints a new link. Ctrl-C ends weft ui, and runs continue.
`, listener.Port))
	signal.Ignore(syscall.SIGTTIN) // reading the terminal would stop a weft ui in the background
	go func() {
		for lines := bufio.NewScanner(e.stdin); lines.Scan() && e.printLink(server, listener.Port) == nil; {
		}
	}()
	return listener.Serve(cmd.Context(), server)
}

func (e *env) printLink(server *web.Server, port int) error {
	link := server.Link(port)
	return e.print("link", map[string]any{"link": link, "port": port}, func() string { return "\n  " + link + "\n\n" })
}

const shortestToken = 26

// bearerToken returns the token in a file that only its owner can read. It creates a missing file.
func bearerToken(name string) (string, error) {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err == nil {
		token := rand.Text()
		_, err = file.WriteString(token + "\n")
		return token, errors.Join(err, file.Close())
	}
	if !errors.Is(err, fs.ErrExist) {
		return "", err
	}
	info, err := os.Stat(name)
	if err != nil {
		return "", err
	}
	if info.Mode().Perm()&0o077 != 0 {
		return "", fmt.Errorf("other users have access to %s", name)
	}
	content, err := os.ReadFile(name)
	token := strings.TrimSpace(string(content))
	if err == nil && len(token) < shortestToken {
		err = fmt.Errorf("the token in %s has fewer than %d characters", name, shortestToken)
	}
	return token, err
}
