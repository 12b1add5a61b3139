package connections

import (
	"context"
	"errors"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
	"github.com/weft-hadoop/weft/plugins"
)

// Connection is a server with its login, under a name in a site file. It has no secret.
type Connection struct {
	// Name is what commands and jobs call the connection.
	Name string `json:"name"`
	// Plugin is the plugin that knows the URL. It is empty if there is none.
	Plugin string `json:"plugin"`
	// URL is the address of the server.
	URL string `json:"url"`
	// Password is a reference to the password, or empty.
	Password string `json:"password,omitempty"`
	// Description is a note for people.
	Description string `json:"description,omitempty"`
	// Origin is the file and the line that define it.
	Origin string `json:"origin"`
}

// List lists the named connections by name. It connects to nothing.
func List(env *operation.Env) []Connection {
	site, list := env.Config.Site.Latest(), []Connection{}
	for _, name := range slices.Sorted(maps.Keys(site.Connections)) {
		named, p, _ := site.FindConnection(env.Registry, name) // Test reports a wrong one
		list = append(list, Connection{name, p.Name, named.URL, named.Password, named.Description, site.Origin("connections." + name)})
	}
	return list
}

// testsAtOnce limits the connections that are tested at the same time.
const testsAtOnce = 8

// Test logs in to the connections with these names, or to all, and lists their tables. The report has one
// result for each, whose subject is its name. A failure is no error, but a result.
func Test(ctx context.Context, env *operation.Env, names ...string) (*checks.Report, error) {
	if len(names) == 0 {
		names = slices.Sorted(maps.Keys(env.Config.Site.Latest().Connections))
	}
	results, turns := make([]chan backend.CheckResult, len(names)), make(chan struct{}, testsAtOnce)
	for i, name := range names {
		results[i] = make(chan backend.CheckResult, 1)
		go func() {
			turns <- struct{}{}
			results[i] <- testConnection(ctx, env, name)
			<-turns
		}()
	}
	all := &backend.Checks{Results: []backend.CheckResult{}}
	for _, result := range results {
		all.Results = append(all.Results, <-result)
	}
	if err := ctx.Err(); err != nil {
		return nil, apierror.From(err, nil)
	}
	return checks.ReportOf(all, nil), nil
}

func testConnection(ctx context.Context, env *operation.Env, name string) backend.CheckResult {
	found, err := logIn(ctx, env, name)
	e, failed := errors.AsType[*apierror.Error](err)
	if !failed {
		return backend.Grade(plugins.OK, job.Warning{Subject: name, Message: "connected; " + found})
	}
	if i := slices.IndexFunc(e.Diagnostics, func(d diag.Diagnostic) bool { return d.Severity == plugins.Fail }); i >= 0 {
		e.Message = e.Diagnostics[i].Text
	}
	return backend.Grade(plugins.Fail, job.Warning{Code: e.Code, Subject: name, Message: e.Message, Hint: e.Hint, Advice: e.Advice})
}

// logIn tests a connection, and says what it has found there.
func logIn(ctx context.Context, env *operation.Env, name string) (_ string, err error) {
	op := env.Begin("")
	defer op.End(&err)
	if _, _, err := op.Site.FindConnection(env.Registry, name); err != nil {
		return "", err
	}
	l, err := location.Find(env, "reader", name, "")
	if err != nil {
		return "", err
	}
	tables, err := connect.ListTables(ctx, op, l, "", nil)
	if plugins.ReasonOf(err) == plugins.ReasonConfig && l.Database == "" && l.Login != "" {
		if _, err := connect.ListTables(ctx, op, l, connect.NoSchema, nil); connect.IsLoggedIn(err) {
			return "the URL names no database", nil
		}
	}
	return phrase.Plural(len(tables), "table"), l.ExplainLogin(err)
}
