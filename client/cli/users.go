package cli

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// accountChange changes one account. It returns a new token, or "".
type accountChange func(cmd *cobra.Command, file accounts.File, name string, role accounts.Role) (token string, _ error)

func newUsersCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "users",
		Short: "List and change the accounts and API tokens of a team's server",
		Long: `The accounts belong to a job folder, which weft ui --listen serves. A change holds at once.
A viewer sees jobs, runs and counts. An operator also starts, stops and resumes saved jobs.
An editor may do all that the Unix user of the server may, and can read its secrets.`,
		Example: "  weft users add ada --role editor --folder jobs\n  weft users token airflow --role operator --folder jobs\n  weft users --folder jobs",
		GroupID: groupJob,
		Args:    args(cobra.NoArgs),
		RunE:    func(cmd *cobra.Command, _ []string) error { return e.listUsers(cmd) },
	}
	cmd.PersistentFlags().String("folder", ".", "the job folder of the team")
	cmd.AddCommand(
		e.accountCommand("add", "Add an account. It asks for the password, or reads it from standard input", true, e.addAccount),
		e.accountCommand("token", "Add an API token, and print it once", true, addToken),
		e.accountCommand("password", "Change the password of an account, and end its sessions", false, e.changePassword),
		e.accountCommand("role", "Change the role of an account, or of token:NAME", true, changeRole),
		e.accountCommand("remove", "Remove an account, or token:NAME", false, removeAccount),
	)
	return cmd
}

func accountsOf(cmd *cobra.Command) (accounts.File, error) {
	jobs, err := filepath.Abs(cmd.Flag("folder").Value.String())
	if err == nil {
		_, err = os.Stat(jobs)
	}
	if err != nil {
		return accounts.File{}, errcode.New(errcode.Usage, "--folder", err)
	}
	return accounts.File{Folder: team.Folder{Jobs: jobs}}, nil
}

func (e *env) listUsers(cmd *cobra.Command) error {
	file, err := accountsOf(cmd)
	if err != nil {
		return err
	}
	list, err := file.List()
	if err != nil {
		return errcode.New(errcode.Usage, "list the accounts", err)
	}
	return e.print("users", map[string]any{"users": list}, func() string {
		if len(list) == 0 {
			return file.Folder.Jobs + " has no accounts; weft users add NAME --role editor adds one\n"
		}
		var b strings.Builder
		t := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
		fmt.Fprintln(t, "NAME\tROLE")
		for _, user := range list {
			fmt.Fprintf(t, "%s\t%s\n", user.Name, user.Role)
		}
		_ = t.Flush() // into memory
		return b.String()
	})
}

func (e *env) accountCommand(verb, short string, needsRole bool, change accountChange) *cobra.Command {
	var role accounts.Role
	cmd := &cobra.Command{Use: verb + " NAME", Short: short, Example: "  weft users " + verb + " ada --folder jobs", Args: args(cobra.ExactArgs(1))}
	if needsRole {
		cmd.Flags().StringVar((*string)(&role), "role", "", "viewer, operator or editor")
		cmd.Example += " --role operator"
	}
	cmd.RunE = func(cmd *cobra.Command, list []string) error {
		if needsRole && role.Check() != nil {
			return usage(cmd, errors.New("--role must be viewer, operator or editor"))
		}
		file, err := accountsOf(cmd)
		if err != nil {
			return err
		}
		name := list[0]
		token, err := change(cmd, file, name, role)
		if err != nil {
			problem := errcode.New(errcode.Usage, "users "+verb, err)
			problem.Hint = "nothing was changed; weft users --folder FOLDER lists the accounts"
			return problem
		}
		if err := recordCommand(file.Folder, "users "+verb, strings.TrimSpace(name+" "+string(role))); err != nil {
			return err
		}
		if token != "" {
			return e.print("user", map[string]any{"name": accounts.TokenPrefix + name, "token": token}, func() string { return token + "\n" })
		}
		return e.print("user", map[string]any{"name": name}, func() string { return "changed the accounts of " + file.Folder.Jobs + "\n" })
	}
	return cmd
}

// recordCommand adds a change from a shell to the audit log of a team.
func recordCommand(folder team.Folder, action, subject string) error {
	return audit.Log{Folder: folder}.Add(audit.Entry{Event: audit.Command, User: "(shell)", Action: action, Subject: subject})
}

func (e *env) addAccount(cmd *cobra.Command, file accounts.File, name string, role accounts.Role) (string, error) {
	password, err := e.newAccountPassword(cmd, name)
	if err != nil {
		return "", err
	}
	return "", file.Add(name, role, password)
}

func (e *env) changePassword(cmd *cobra.Command, file accounts.File, name string, _ accounts.Role) (string, error) {
	password, err := e.newAccountPassword(cmd, name)
	if err != nil {
		return "", err
	}
	return "", file.SetPassword(name, password)
}

func addToken(_ *cobra.Command, file accounts.File, name string, role accounts.Role) (string, error) {
	return file.AddToken(name, role)
}

func changeRole(_ *cobra.Command, file accounts.File, name string, role accounts.Role) (string, error) {
	return "", file.SetRole(name, role)
}

func removeAccount(_ *cobra.Command, file accounts.File, name string, _ accounts.Role) (string, error) {
	return "", file.Remove(name)
}

// newAccountPassword asks twice on a terminal. Otherwise it takes the first line of standard input.
func (e *env) newAccountPassword(cmd *cobra.Command, name string) (string, error) {
	terminal, isFile := e.stdin.(*os.File)
	if !isFile || !term.IsTerminal(int(terminal.Fd())) {
		const longestLine = 4096
		lines := bufio.NewScanner(io.LimitReader(e.stdin, longestLine))
		lines.Scan()
		return strings.TrimPrefix(lines.Text(), "\ufeff"), lines.Err()
	}
	first, err := e.askPassword(cmd.Context(), terminal, name)
	if err != nil {
		return "", err
	}
	second, err := e.askPassword(cmd.Context(), terminal, name+", again")
	if err == nil && second != first {
		err = errors.New("the two passwords differ")
	}
	return first, err
}
