package sqlread

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Check implements plugins.Checker. It checks the login, permissions, tables, columns, splitPk and
// increColumn. It runs no query of the job.
func (r *Reader) Check(ctx context.Context) []plugins.Finding {
	if err := r.Job.Resolve(ctx, r.db); err != nil {
		return []plugins.Finding{plugins.FindingOf("", r.db.WrapError("look up what is to be read", err))}
	}
	var found []plugins.Finding
	for endpoint, e := range r.Job.Endpoints {
		text, err := r.db.DescribeServer(ctx, endpoint)
		if err != nil {
			found = append(found, plugins.FindingOf(e.Key, err))
			continue
		}
		found = append(found, plugins.Finding{Severity: plugins.OK, Key: e.Key, Text: text})
		for s := range r.Job.wholeSplits() {
			if s.Endpoint == endpoint {
				found = append(found, r.checkTable(ctx, s)...)
			}
		}
	}
	return found
}

// checkTable looks at one table or query.
func (r *Reader) checkTable(ctx context.Context, s Split) []plugins.Finding {
	key, subject := r.Job.settingOf(s), r.Job.Subject(s)
	e := r.Job.Endpoints[s.Endpoint]
	isQuery := len(e.Queries) > 0
	var t Table
	if !isQuery {
		var err error
		if t, err = r.db.DescribeTable(ctx, s.Endpoint, e.Tables[s.Table]); err != nil {
			return []plugins.Finding{plugins.FindingOf(key, r.explainMissing(ctx, s, r.db.WrapError("look up "+subject, err)))}
		}
	}
	found := r.Job.missingColumns(r.Setup.Table, t.Columns)
	if len(found) == 0 {
		if err := r.db.CheckQuery(ctx, s.Endpoint, r.Job.Statement(s, nil, nil)); err != nil {
			return []plugins.Finding{plugins.FindingOf(key, r.explainMissing(ctx, s, r.db.WrapError("read "+subject, err)))}
		}
	}
	if isQuery {
		return append(found, plugins.Finding{Severity: plugins.OK, Key: key, Text: subject + " can be run"})
	}
	found = append(found, r.Job.checkKey(key, s, t)...)
	return append(found, r.checkIncrement(ctx, s, t)...)
}

// settingOf returns the key of the setting that names what a split reads, for
// findings.
func (j Job) settingOf(s Split) string {
	e := j.Endpoints[s.Endpoint]
	switch {
	case len(e.Queries) == 0:
		return strings.TrimPrefix(e.Key+".table", ".")
	case j.HasQueries():
		return strings.TrimPrefix(e.Key+".querySql", ".")
	}
	return "customSql"
}

// checkKey says how a table can be cut and resumed.
func (j Job) checkKey(key string, s Split, t Table) []plugins.Finding {
	k := j.keyOf(t, j.SplitPk)
	names := make([]string, len(k.Columns))
	for i := range names {
		names[i] = k.Columns[i].Name
	}
	visible := slices.DeleteFunc(slices.Clone(t.Columns), func(c TableColumn) bool { return c.Hidden })
	found := []plugins.Finding{{Severity: plugins.OK, Key: key, Text: fmt.Sprintf("%s: %s, %d columns", j.Subject(s), describeRowCount(t.Rows), len(visible))}}
	warn := func(key, text, hint string) {
		found = append(found, plugins.Finding{Severity: plugins.Warn, OnlyInChecks: true, Key: key, Text: j.Subject(s) + ": " + text, Hint: hint})
	}
	switch {
	case len(names) == 0 && k.Denied != "":
		warn(key, "the account may not read column "+k.Denied+" of the key; the table is read as one split, which starts again after a failure", "grant SELECT on it")
	case len(names) == 0 && j.SplitPk != "":
		warn("splitPk", "values of this type cannot be cut into ranges; the table is read as one split", "use a number, time or text column with an index")
	case len(names) == 0 && t.Rows >= 0 && t.Rows < fewRows:
		found[0].Text += ", read as one split"
	case len(names) == 0:
		hint := remedy.JobHint("name an indexed column in %s", remedy.Reader("splitPk", ""))
		if j.BlockRange != nil {
			hint = remedy.Hint("%s, or use consistency: snapshot", hint)
		}
		warn(key, "there is no primary key, and no unique one without NULLs; the table is read as one split, which starts again after a failure", "")
		found[len(found)-1] = found[len(found)-1].WithAdvice(hint)
	case !k.Indexed:
		warn("splitPk", "no index begins with "+names[0]+"; every split scans the whole table", "split by an indexed column, or use one channel")
	case k.Ordered:
		found[0].Text += fmt.Sprintf(", read in the order of (%s)", strings.Join(names, ", "))
	default:
		found[0].Text += fmt.Sprintf(", cut by (%s); a split that fails starts again", strings.Join(names, ", "))
	}
	return found
}

func describeRowCount(rows int64) string {
	if rows < 0 {
		return "rows unknown"
	}
	return fmt.Sprintf("about %d rows", rows)
}

// checkIncrement warns if increColumn has no index, or has NULLs that the job passes in silence.
func (r *Reader) checkIncrement(ctx context.Context, s Split, t Table) []plugins.Finding {
	i := columnIndex(t.Columns, r.Job.IncrementName())
	if i < 0 {
		return nil
	}
	name := t.Columns[i].Name
	warn := func(text string) []plugins.Finding {
		return []plugins.Finding{{Severity: plugins.Warn, Key: "increColumn", Text: r.Job.Subject(s) + ": " + text}}
	}
	isOfOtherTool := r.Job.Dialect() != plugins.DialectNative || r.Setup.TakesWallClocks // only Sqoop sets the latter
	// The plan of any other job reads these rows, or is refused.
	passesNulls := t.Columns[i].Nullable && (isOfOtherTool || r.Job.IgnoresLateRows())
	if !t.hasIndexOn(name) {
		found := warn(fmt.Sprintf("no index begins with %s; every run scans the whole table", name))
		found[0].OnlyInChecks = true
		if passesNulls { // a search for NULLs would scan it, too
			found = append(found, warn(fmt.Sprintf("%s may be NULL; no run will ever read such rows", name))...)
		}
		return found
	}
	if !passesNulls {
		return nil
	}
	row, err := r.db.QueryRow(ctx, s.Endpoint, r.Job.Limit("SELECT 1 FROM "+r.Job.FromItem(s)+" WHERE "+r.Job.Quote(name)+" IS NULL", 1))
	if err != nil {
		return []plugins.Finding{plugins.FindingOf("increColumn", r.db.WrapError("look for NULLs in "+name, err))}
	}
	if row == nil {
		return nil
	}
	return warn(fmt.Sprintf("there are rows whose %s is NULL; no run will ever read them", name))
}

// fewRows are read again within seconds, so the lack of a key is worth no warning.
const fewRows = 100_000

// CheckCondition lets the server parse the job's condition for its first table. It reads no row.
func (r *Reader) CheckCondition(ctx context.Context) error {
	err := r.Job.Resolve(ctx, r.db)
	if err == nil {
		_, err = r.db.QueryRow(ctx, 0, "SELECT 1 FROM "+r.Job.FromItem(Split{})+" WHERE "+both("1 = 0", r.Job.Where))
	}
	return r.db.WrapError("check the condition", err)
}
