package client

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Connection is a server with its login, under a name in a site file. It has no secret.
type Connection struct {
	Name string `json:"name"`
	// Plugin knows the URL. It is empty if there is none.
	Plugin string `json:"plugin"`
	URL    string `json:"url"`
	// Password is a reference, or empty.
	Password    string `json:"password,omitempty"`
	Description string `json:"description,omitempty"`
	// Origin is the file and the line that define it.
	Origin string `json:"origin"`
}

// Connections lists the named connections by name. It connects to nothing.
func (c *Client) Connections() []Connection {
	site, list := c.config.Site.Latest(), []Connection{}
	for _, name := range slices.Sorted(maps.Keys(site.Connections)) {
		named, p, _ := site.FindConnection(c.registry, name) // TestConnections reports a wrong one
		list = append(list, Connection{name, p.Name, named.URL, named.Password, named.Description, site.Origin("connections." + name)})
	}
	return list
}

// testsAtOnce limits the connections that are tested at the same time.
const testsAtOnce = 8

// TestConnections logs in to the connections with these names, or to all, and lists their tables. The report has one
// result for each, whose subject is its name. A failure is no error, but a result.
func (c *Client) TestConnections(ctx context.Context, names ...string) (*CheckReport, error) {
	if len(names) == 0 {
		names = slices.Sorted(maps.Keys(c.config.Site.Latest().Connections))
	}
	results, turns := make([]chan CheckResult, len(names)), make(chan struct{}, testsAtOnce)
	for i, name := range names {
		results[i] = make(chan CheckResult, 1)
		go func() {
			turns <- struct{}{}
			results[i] <- c.testConnection(ctx, name)
			<-turns
		}()
	}
	checks := &backend.Checks{Results: []CheckResult{}}
	for _, result := range results {
		checks.Results = append(checks.Results, <-result)
	}
	if err := ctx.Err(); err != nil {
		return nil, publicError(err, nil)
	}
	return reportOf(checks, nil), nil
}

func (c *Client) testConnection(ctx context.Context, name string) CheckResult {
	found, err := c.logIn(ctx, name)
	e, failed := errors.AsType[*Error](err)
	if !failed {
		return backend.Grade(plugins.OK, job.Warning{Subject: name, Message: "connected; " + found})
	}
	if i := slices.IndexFunc(e.Diagnostics, func(d Diagnostic) bool { return d.Severity == plugins.Fail }); i >= 0 {
		e.Message = e.Diagnostics[i].Text
	}
	return backend.Grade(plugins.Fail, job.Warning{Code: e.Code, Subject: name, Message: e.Message, Hint: e.Hint, Advice: e.Advice})
}

// logIn tests a connection, and says what it has found there.
func (c *Client) logIn(ctx context.Context, name string) (_ string, err error) {
	op := c.begin("")
	defer op.end(&err)
	if _, _, err := op.Site.FindConnection(c.registry, name); err != nil {
		return "", err
	}
	l, err := c.findLocation("reader", name, "")
	if err != nil {
		return "", err
	}
	tables, err := op.listTables(ctx, l, "", nil)
	if plugins.ReasonOf(err) == plugins.ReasonConfig && l.Database == "" && l.Login != "" {
		if _, err := op.listTables(ctx, l, noSchema, nil); isLoggedIn(err) {
			return "the URL names no database", nil
		}
	}
	return phrase.Plural(len(tables), "table"), l.explainLogin(err)
}

// explainLogin adds a hint to the error of a login without a password.
func (l *location) explainLogin(err error) error {
	if plugins.ReasonOf(err) != plugins.ReasonAuth || !l.lacksPassword() {
		return err
	}
	hint := "put the password into " + passwordVariable(l.side)
	if l.name != "" {
		hint = `the connection has no "password"`
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonAuth, Hint: hint, Err: err}
}

// Tables lists the tables of a connection, with estimates of their sizes. where is what CopyOptions.Source takes: it
// may add a schema or a folder to the name, or be a URL. A missing password comes from WEFT_SOURCE_PASSWORD.
func (c *Client) Tables(ctx context.Context, where string) (tables []plugins.Table, err error) {
	op := c.begin("")
	defer op.end(&err)
	l, err := op.findTables(where)
	if err != nil {
		return nil, err
	}
	tables, err = op.listTables(ctx, l, l.Schema, nil)
	return append([]plugins.Table{}, tables...), l.explainLogin(err)
}

// findTables returns the location of a source with many tables.
func (op *operation) findTables(where string) (*location, error) {
	l, err := op.client.findLocation("reader", where, "")
	if err != nil {
		return nil, err
	}
	if l.Table != "" && !l.IsFolder {
		return nil, l.refuse("end the name of a schema or a folder with a slash", "%s is one table", l.Table)
	}
	variable := passwordVariable(l.side)
	if value, _ := op.Getenv(variable); value != "" && l.lacksPassword() {
		l.Settings["password"] = "${env:" + variable + "}"
	}
	return l, nil
}

// listTables lists a schema with the settings of a reader, within timeout.call.
func (op *operation) listTables(ctx context.Context, l *location, schema string, params map[string]string) ([]plugins.Table, error) {
	tables, err := op.listWith(ctx, cmp.Or(l.name, role(l.side)), jobText(l.object(), ""), schema, params)
	if plugins.ReasonOf(err) == plugins.ReasonAuth && op.takeClientPassword(l) {
		return op.listTables(ctx, l, schema, params)
	}
	return tables, err
}

// openReader returns a job with only a reader, and with its secrets in clear.
func (op *operation) openReader(ctx context.Context, what, side string, params map[string]string) (*job.Spec, error) {
	spec, found := jobfile.ParseReader([]byte(side), jobfile.Options{Params: params, Registry: op.Registry, Site: op.Site, Getenv: op.Getenv})
	if spec == nil {
		return nil, &backend.DiagnosticsError{What: what, List: found}
	}
	op.OfferKeytabs(spec)
	open, found := op.TryResolveSecrets(ctx, spec)
	if diag.Failed(found) {
		return nil, &backend.DiagnosticsError{What: "secrets", List: found}
	}
	return open, nil
}

// listWith is listTables for the text of a reader. what names it in errors.
func (op *operation) listWith(ctx context.Context, what, side, schema string, params map[string]string) ([]plugins.Table, error) {
	open, err := op.openReader(ctx, what, side, params)
	if err != nil {
		return nil, err
	}
	bound := time.Duration(open.Setting.Timeout.Call)
	within, cancel := context.WithTimeout(ctx, bound)
	defer cancel()
	tables, err := open.ListTables(within, op.Registry, "list", schema, op.Log)
	if err != nil && retry.HasEnded(within) && ctx.Err() == nil {
		return nil, errcode.New(errcode.Deadline, "list tables", fmt.Errorf("no answer within %v (timeout.call): %w", bound, err))
	}
	return tables, err
}
