// Package subset chooses the rows of a job with the setting subset, and gives each table a condition for them.
//
// The subset has the start rows, their children at any depth, and each parent that one of these rows needs. A row that
// is there only as a parent brings no children, and no child is added to the start table.
//
// The search reads only keys. It follows values, and not paths, so cycles need no rule of their own. The conditions list
// the keys that it has found. A run stores them with its tables, so all tables and each resume have the same rows.
//
// Only declared foreign keys are followed. In SQLite, a child whose key differs in case from the key of its parent is found
// only if the child's column has COLLATE NOCASE too.
package subset

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// Options say whose rows to choose.
type Options struct {
	// Spec is the whole job, with its secrets in clear.
	Spec     *job.Spec
	Run      string
	Registry *plugins.Registry
	// Log takes warnings; nil for none.
	Log *slog.Logger
}

// Select adds the conditions of the job's subset to its tables. It does nothing if the job has no subset.
func Select(ctx context.Context, o Options, list []job.Table) (err error) {
	if o.Spec.Setting.Subset == nil {
		return nil
	}
	if p, _ := o.Registry.Reader(o.Spec.Reader.Plugin); !p.Traits.HasSubsets {
		return refusal(remedy.Hint("give each table a condition with %s", remedy.TableWhere), "weft follows the foreign keys of MySQL, MariaDB, PostgreSQL and SQLite, but none of %s", p.Name)
	}
	if o.Spec.Pool == nil {
		o.Spec = o.Spec.WithPool()
		defer job.Close("connections", o.Spec.Pool, &err)
	}
	s := &search{Options: o, Subset: *o.Spec.Setting.Subset}
	if err := s.loadTables(ctx, list); err != nil {
		return err
	}
	if err := s.findRows(ctx); err != nil {
		return err
	}
	var unreached []string
	for _, t := range s.tables {
		if t.Orphans, err = s.orphansOf(ctx, t); err != nil {
			return err
		}
		if t.isWhole {
			continue
		}
		rows, err := s.conditionOf(ctx, t)
		if err != nil {
			return err
		}
		t.Reader["/where"], _ = json.Marshal(sqlread.InSubset(rows, t.where)) // a string always marshals
		if !t.isReached {
			unreached = append(unreached, t.Name)
		}
	}
	if len(unreached) > 0 && o.Log != nil {
		o.Log.Warn("these tables get no rows, because no foreign key leads from the subset to them: "+sqlconn.ShortList(unreached),
			"subject", "subset", "hint", remedy.Hint("%s copies all rows of such tables", remedy.SubsetWhole.To(strings.Join(unreached, ","))))
	}
	return nil
}

// checkJob refuses the job of a table that would read only a part of the chosen rows.
func (s *search) checkJob(one *job.Spec) error {
	hint := remedy.Hint("remove it; a sync without %s compares the whole subset in each run", remedy.By)
	settings, _ := tablesync.SettingsOf(one, s.Registry) // a copy has none
	switch {
	case settings.HasLog() || settings.HasColumn():
		return refusal(hint, "a subset takes no --by, because a row can enter it without a change of its own")
	case one.ReadsHistory(s.Registry):
		return refusal(hint, "a subset takes no --history, because a row can enter it without a change of its own")
	case one.Setting.Limit > 0:
		return refusal(remedy.Hint("%s limits the start rows", remedy.SubsetRows.To(fmt.Sprint(one.Setting.Limit))), "a subset takes no --limit, because that would leave out parent rows")
	case one.Filter() != "":
		return refusal("move the condition into the reader's where", "the transform of table %s has a condition, which may leave out parent rows", one.TableName())
	case len(one.Table.Sources) != 1:
		return refusal(remedy.Hint("remove %s", remedy.Merge), "a subset cannot merge tables, as the job does for %s", one.TableName())
	}
	return nil
}

// tableNamed finds a table by its name in the run, or else by the only name that fits without schema and case.
func (s *search) tableNamed(name string) (*table, error) {
	var names []string
	var similar []*table
	for _, t := range s.tables {
		if t.Name == name {
			return t, nil
		}
		if names = append(names, t.Name); strings.EqualFold(t.Name, name) || strings.EqualFold(t.Sources[0].Name, name) {
			similar = append(similar, t)
		}
	}
	switch {
	case len(similar) == 0:
		return nil, refusal(spelling.DidYouMean(name, names), "the job does not copy a table %q", name)
	case len(similar) > 1:
		return nil, refusal("write one of these names", "%q can mean the tables %s and %s", name, similar[0].Name, similar[1].Name)
	}
	return similar[0], nil
}

func refusal[H remedy.Text](hint H, format string, args ...any) error {
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig, Op: "subset",
		Err: fmt.Errorf(format, args...)}).WithAdvice(remedy.AsAdvice(hint))
}
