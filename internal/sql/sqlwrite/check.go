package sqlwrite

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/plugins"
)

// Check implements plugins.Checker. It checks the login, the table, the permissions on it and on
// the checkpoints, and unfinished runs. It writes nothing.
func (w *Writer) Check(ctx context.Context) []plugins.Finding {
	key := strings.TrimPrefix(w.Endpoint.Key+".table", ".")
	if found := w.checkMissing(ctx, key); found != nil {
		return found
	}
	t, err := w.DB.DescribeTarget(ctx)
	if err != nil {
		return []plugins.Finding{plugins.FindingOf(key, err)}
	}
	found := []plugins.Finding{w.checkServer(ctx)}
	if t.Unwritable != nil {
		return append(found, plugins.FindingOf(key, t.Unwritable))
	}
	if err := w.RefuseStaging(ctx); err != nil {
		found = append(found, plugins.FindingOf("mode", err))
	}
	found = append(found, t.Check(ctx, w.DB, key)...)
	for _, f := range w.Unfinished(ctx) {
		if f.Reason == plugins.ReasonUnfinished && w.deletesFirst() { // Prepare looks again after preSql
			f.Severity, f.Text = plugins.Warn, f.Text+", unless preSql deletes those rows"
		}
		found = append(found, f)
	}
	return found
}

// refuseDenied keeps preSql from emptying a table that the account may not fill again. weft run does
// not call Check. Without preSql the first row fails, and nothing has changed.
func (w *Writer) refuseDenied(ctx context.Context, t *sqldb.Table) error {
	if len(w.Config.PreSQL) == 0 || w.Config.Staging() {
		return nil
	}
	const key = "table"
	for _, f := range t.Check(ctx, w.DB, key) {
		if f.Severity == plugins.Fail && f.Reason == plugins.ReasonPermission && f.Key == key {
			return sqlconfig.ErrorOf(f)
		}
	}
	return nil
}

func (w *Writer) checkServer(ctx context.Context) plugins.Finding {
	server, err := w.DB.Session().ServerVersion(ctx)
	if err != nil {
		return plugins.FindingOf(w.Endpoint.Key, w.System.WrapError("ask for the version", err))
	}
	return plugins.Finding{Severity: plugins.OK, Key: w.Endpoint.Key, Text: "connected to " + server}
}

// checkMissing checks the login, and the permission to create a table that is missing. It returns nil if the run will not
// create its table.
func (w *Writer) checkMissing(ctx context.Context, key string) []plugins.Finding {
	if !w.MayCreate() || !w.CreatesMissingTable() {
		return nil
	}
	d, err := w.DB.ConnectDDL(ctx)
	var place sqlddl.Place
	if err == nil {
		place, err = d.Locate(ctx, w.Target)
	}
	switch {
	case err != nil:
		return []plugins.Finding{plugins.FindingOf(key, err)}
	case place.Identity != "":
		return nil
	case place.Denied != nil:
		return []plugins.Finding{w.checkServer(ctx), plugins.FindingOf(key, place.Denied)}
	}
	return []plugins.Finding{w.checkServer(ctx), {Severity: plugins.OK, Key: key, Text: fmt.Sprintf("table %s does not exist, and will be created", w.Target)}}
}
