package cli

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/plugins"
)

// connectionFlags are the flags of `weft connections add`.
type connectionFlags struct {
	description, password string
	parameters            []string
	noTest                bool
}

func newConnectionAddCommand(e *env) *cobra.Command {
	var f connectionFlags
	cmd := &cobra.Command{
		Use:   "add NAME URL",
		Short: "Test a login, and save it under a name",
		Long: `Adds a connection to ~/.weft/site.json. If the server wants a password, weft asks for it on
a terminal, and keeps it in a file that only you can read.`,
		Example: `  weft connections add shop mysql://etl@db1/shop
  weft connections add dwh postgresql://etl@dwh/reports --password file:/etc/weft/dwh.pw --parameter tls.mode=verify-full
  weft connections add crm mysql://etl@db2/crm --parameter ssh.host=bastion --no-test`,
		Args: args(cobra.ExactArgs(2)),
		RunE: func(cmd *cobra.Command, list []string) error {
			edit, err := f.edit(list[0], list[1], e.stdin)
			if err != nil {
				return usage(cmd, err)
			}
			return e.addConnection(cmd.Context(), edit, &f)
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&f.description, "description", "", "a `NOTE` for people")
	flags.StringVar(&f.password, "password", "", "a `REFERENCE` such as file:/path or '${env:NAME}', or - to read the password from standard input")
	flags.StringArrayVar(&f.parameters, "parameter", nil, "a further setting of the plugin, as `KEY=VALUE`: ssh.host=bastion")
	flags.BoolVar(&f.noTest, "no-test", false, "save the connection without logging in")
	return cmd
}

func passwordValue(text string) connections.Value {
	return connections.Value{Path: jobtext.Path{"password"}, Text: text, IsSecret: true}
}

// edit refuses a password on the command line. The site file refuses one among the parameters.
func (f *connectionFlags) edit(name, url string, stdin io.Reader) (connections.Edit, error) {
	edit := connections.Edit{Name: name, URL: url, Description: f.description, IsNew: true, SharesPasswords: true}
	password := f.password
	if password == "-" {
		line, err := bufio.NewReader(stdin).ReadString('\n')
		if password = strings.TrimRight(line, "\r\n"); password == "" {
			return edit, fmt.Errorf("--password -: standard input has none: %w", cmp.Or(err, io.EOF))
		}
	} else if password != "" && !secrettext.IsReference(password) {
		return edit, errors.New("--password takes file:/path, '${env:NAME}' or -, because other users can see the command line")
	}
	edit.Values = append(edit.Values, passwordValue(password))
	given := map[string]string{}
	for i, pair := range f.parameters {
		key, text, ok := strings.Cut(pair, "=")
		if !ok || key == "" || text == "" { // the text may be a password
			return edit, fmt.Errorf("--parameter number %d: want KEY=VALUE", i+1)
		}
		if old, isRepeated := given[key]; isRepeated && old != text && !jobsetting.MayRepeat(key) {
			return edit, fmt.Errorf("--parameter %s is given twice with different values", key)
		}
		given[key] = text
		path := jobtext.Path{"parameter"}
		for step := range strings.SplitSeq(key, ".") {
			path = path.To(step)
		}
		edit.Values = append(edit.Values, connections.Value{Path: path, Text: text})
	}
	return edit, nil
}

func (e *env) addConnection(ctx context.Context, edit connections.Edit, f *connectionFlags) error {
	if !f.noTest {
		if err := e.testNewConnection(ctx, &edit, f.password == ""); err != nil {
			return err
		}
	}
	if err := connections.Save(e.client, edit); err != nil {
		return err
	}
	text := fmt.Sprintf("saved the connection %s; weft connections tables %[1]s shows its tables\n", edit.Name)
	return e.print("connection", map[string]any{"name": edit.Name}, func() string { return text })
}

// testNewConnection gives the edit a password from the terminal, if the server wants one.
func (e *env) testNewConnection(ctx context.Context, edit *connections.Edit, lacksPassword bool) error {
	result, err := connections.Try(ctx, connect.WithClientLogins(e.client), *edit)
	wantsPassword := err == nil && result.Code == errcode.Auth && lacksPassword
	if terminal, ok := e.stdin.(*os.File); wantsPassword && ok && term.IsTerminal(int(terminal.Fd())) {
		password, err := e.askPassword(ctx, terminal, edit.Name)
		if err != nil {
			return err
		}
		edit.Values[0] = passwordValue(password)
		return e.testNewConnection(ctx, edit, false)
	}
	if err != nil || result.Severity != plugins.Fail {
		return err
	}
	hint := cmp.Or(result.Hint, "check the URL") + ". --no-test saves the connection as it is"
	if wantsPassword {
		hint = "give the password with --password file:/path, or with --password - on standard input"
	}
	return &errcode.Error{Code: result.Code, Op: "test the connection " + edit.Name, Hint: "nothing was saved; " + hint, Err: errors.New(result.Message)}
}

func newConnectionRemoveCommand(e *env) *cobra.Command {
	return &cobra.Command{Use: "remove NAME", Short: "Remove one of your connections, with its stored password", Example: "  weft connections remove shop",
		Args: oneArg("connection"), ValidArgsFunction: e.completeConnections(1, cobra.ShellCompDirectiveNoFileComp),
		RunE: func(_ *cobra.Command, list []string) error {
			if err := connections.Remove(e.client, list[0]); err != nil {
				return err
			}
			return e.print("connection", map[string]any{"name": list[0]}, func() string { return "removed the connection " + oneLine(list[0]) + "\n" })
		}}
}
