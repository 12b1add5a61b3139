package errcode

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strings"
	"syscall"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
)

func TestOf(t *testing.T) {
	cause := errors.New("cause")
	remote := func(exception string) error {
		return fmt.Errorf("submit: %w", yarnrpc.NewRemoteError(exception, "said no", "submitApplication", "rm:8032", true))
	}
	plugin := func(class plugins.Class, reason plugins.Reason) error {
		return fmt.Errorf("run split 3: %w", &plugins.Error{Class: class, Reason: reason, Op: "read", Err: cause})
	}
	tests := []struct {
		name string
		err  error
		code string
		exit int
	}{
		{"own", New(ErrorLimit, "run x", cause), ErrorLimit, 3},
		{"own around a plugin's", New(Attempts, "split 3", plugin(plugins.Transient, plugins.ReasonAuth)), Attempts, 1},
		{"diagnostic", fmt.Errorf("load: %w", diag.Diagnostic{Code: diag.CodeSyntax, Text: "x"}), diag.CodeSyntax, 2},
		{"unreachable", plugin(plugins.Transient, plugins.ReasonUnreachable), Unreachable, 5},
		{"auth", plugin(plugins.Fatal, plugins.ReasonAuth), Auth, 6},
		{"permission", plugin(plugins.Fatal, plugins.ReasonPermission), Permission, 6},
		{"not found", plugin(plugins.Fatal, plugins.ReasonNotFound), NotFound, 2},
		{"config", plugin(plugins.Fatal, plugins.ReasonConfig), Config, 2},
		{"no reason, transient", plugin(plugins.Transient, ""), EndTransient, 5},
		{"no reason, permanent", plugin(plugins.Permanent, ""), EndPermanent, 1},
		{"bug with a reason", plugin(plugins.Bug, plugins.ReasonAuth), Bug, 1},
		{"rows", &plugins.RowErrors{Rows: []plugins.RowError{{Column: "a"}}}, Row, 1},
		{"plugin over hdfs", &plugins.Error{Op: "write", Err: fmt.Errorf("x: %w", fsys.ErrNoSpace)}, StoreSpace, 1},
		{"queue", remote("org.apache.hadoop.yarn.exceptions.InvalidResourceRequestException"), BadRequest, 2},
		{"unknown application", remote("org.apache.hadoop.yarn.exceptions.ApplicationNotFoundException"), UnknownApp, 8},
		{"token", remote("org.apache.hadoop.security.token.SecretManager$InvalidToken"), Token, 6},
		{"access", remote("org.apache.hadoop.security.AccessControlException"), ClusterDenied, 6},
		{"standby", remote("org.apache.hadoop.ipc.StandbyException"), Unavailable, 5},
		{"safe mode", remote("org.apache.hadoop.hdfs.server.namenode.SafeModeException"), Unavailable, 5},
		{"other exception", remote("java.lang.IllegalStateException"), Remote, 1},
		{"no daemon", &yarnrpc.TransportError{Method: "m", Address: "a:1", Err: cause}, ManagerDown, 5},
		{"answer lost", &yarnrpc.TransportError{Method: "m", Address: "a:1", Sent: true, Err: cause}, ManagerDown, 5},
		{"no Kerberos ticket", &krb.Error{Text: "no ticket"}, ClusterDenied, 6},
		{"no answer of the KDC", &krb.Error{Text: "no answer", Temporary: true}, ManagerDown, 5},
		{"a plugin without a ticket", &plugins.Error{Op: "read", Err: &krb.Error{Text: "no ticket"}}, ClusterDenied, 6},
		{"hadoop configuration", fmt.Errorf("x: %w", hadoopconf.ErrNotConfigured), NoHadoopConf, 2},
		{"file system away", fmt.Errorf("x: %w", fsys.ErrUnavailable), Unavailable, 5},
		{"disk full", &fs.PathError{Op: "write", Path: "/x", Err: fsys.ErrNoSpace}, StoreSpace, 1},
		{"missing file", &fs.PathError{Op: "open", Path: "/x", Err: fs.ErrNotExist}, NotFound, 2},
		{"no right", &fs.PathError{Op: "open", Path: "/x", Err: fs.ErrPermission}, Permission, 6},
		{"deadline", fmt.Errorf("x: %w", context.DeadlineExceeded), Deadline, 5},
		{"cancelled", fmt.Errorf("x: %w", context.Canceled), Interrupted, 130},
		{"disk of standard output full", &fs.PathError{Op: "write", Path: "/dev/stdout", Err: syscall.ENOSPC}, StoreSpace, 1},
		{"a file where a folder must be", &fs.PathError{Op: "stat", Path: "/x", Err: fsys.ErrNotDir}, Exists, 1},
		{"any other of the kernel's", &fs.PathError{Op: "write", Path: "/x", Err: syscall.EIO}, Unclassed, 1},
		{"network", &net.OpError{Op: "dial", Err: cause}, Unreachable, 5},
		{"anything", cause, Unclassed, 1},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := ReportOf(tt.err)
			if r.Code != tt.code || r.Exit != tt.exit || ExitCode(tt.err) != tt.exit {
				t.Errorf("%s exit %d, want %s exit %d", r.Code, r.Exit, tt.code, tt.exit)
			}
			if r.Message != tt.err.Error() || len(r.Chain) == 0 {
				t.Errorf("message %q, chain %q", r.Message, r.Chain)
			}
		})
	}
	if ExitCode(nil) != ExitOK {
		t.Error("nil is no success")
	}
}

func TestReportText(t *testing.T) {
	err := &Error{Code: Auth, Op: "check orders", Notes: []string{"nothing was touched"}, Hint: "grant it\nor not",
		Err: &plugins.Error{Op: "log in", Hint: "inner", Err: errors.New("refused")}}
	var b bytes.Buffer
	if err := ReportOf(err).Text(&b, true); err != nil {
		t.Fatal(err)
	}
	want := `error[E3002]: check orders: log in: refused
   = note: nothing was touched
   = help: grant it
     or not
   0: check orders: log in: refused
   1: log in: refused
   2: refused
`
	if b.String() != want {
		t.Errorf("got\n%s\nwant\n%s", b.String(), want)
	}
	data, jerr := json.Marshal(ReportOf(err))
	if jerr != nil {
		t.Fatal(jerr)
	}
	const object = `{"code":"E3002","exit_code":6,"message":"check orders: log in: refused","notes":["nothing was touched"],"hint":"grant it\nor not"}`
	if string(data) != object {
		t.Errorf("got %s\nwant %s", data, object)
	}
}

func TestDiagnostics(t *testing.T) {
	var b bytes.Buffer
	err := Diagnostics(&b, []diag.Diagnostic{
		{Code: "E2104", Severity: plugins.Fail, File: "orders.json", Line: 14, Column: 7, Source: `"订单": splitPK: id`, Mark: 6, MarkLength: 7,
			Text: `unknown option "splitPK"`, Hint: `did you mean "splitPk"?`},
		{Code: "E2110", Severity: plugins.Note, File: "orders.json", Text: "about it all", Hint: "so what"},
		{Code: "E2202", Severity: plugins.Warn, Text: "about nothing"},
	})
	if err != nil {
		t.Fatal(err)
	}
	want := strings.Join([]string{
		`error[E2104]: unknown option "splitPK"`,
		`  --> orders.json:14:7`,
		`   |`,
		`14 | "订单": splitPK: id`,
		`   |         ^^^^^^^ did you mean "splitPk"?`,
		``,
		`note[E2110]: about it all`,
		` --> orders.json`,
		`   = help: so what`,
		`warning[E2202]: about nothing`,
		``,
	}, "\n")
	if b.String() != want {
		t.Errorf("got\n%s\nwant\n%s", b.String(), want)
	}
}

func TestHintOfALogin(t *testing.T) {
	login := &krb.Error{Text: "no ticket", Hint: "run kinit"}
	if got := ReportOf(fmt.Errorf("open: %w", login)); got.Hint != login.Hint || got.Message != login.Text {
		t.Errorf("got %+v", got)
	}
	denied := yarnrpc.NewRemoteError("org.apache.hadoop.security.authorize.AuthorizationException", "User: etl/n1@R is not allowed to impersonate bob", "m", "a:1", true)
	if got := ReportOf(denied).Hint; !strings.Contains(got, "hadoop.proxyuser.etl.hosts") {
		t.Errorf("hint %q", got)
	}
	if got := ReportOf(&plugins.Error{Op: "read", Hint: "of the plugin", Err: login}).Hint; got != "of the plugin" {
		t.Errorf("hint %q", got)
	}
}
