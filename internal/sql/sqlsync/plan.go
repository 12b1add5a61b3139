package sqlsync

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// PlanComparison implements SyncSteps.
func (sy *Syncer) PlanComparison(ctx context.Context, t *sqldb.Table, target []plugins.Column) (found []plugins.Finding, _ error) {
	sy.newKey, sy.oldMarkColumns = nil, nil
	key, why := sy.chooseSyncKey(t, target)
	mark := sy.MarkColumn()
	isMark := func(c plugins.Column) bool {
		return strings.EqualFold(c.Name, mark) && canTakeMarks(c)
	}
	sy.migrator.Plan.Written = target
	switch {
	case len(sy.Config.KeyColumns()) > 0 && sqldb.KeyOf(sqldb.KeyNamed(t.Keys, sy.Config.KeyColumns()), target) == nil:
		hint := remedy.Hint("name a key that the table has")
		if !sy.Config.DataOnly {
			hint = remedy.Hint("%s. To give it this one, %s", hint, schemachange.RebuildHint(sy.Setup.Migration))
		}
		return []plugins.Finding{sqlddl.Failure(hint, "(%s) is no unique key of table %s that the job writes", strings.Join(sy.Config.KeyColumns(), ", "), t)}, nil
	case key == nil && !sy.Config.Sync.Removes():
		return []plugins.Finding{sqlddl.Failure(remedy.Hint("sync this table on its own, with %s or with %s",
			remedy.Key.Named("updateKey"), remedy.Deletes.To("apply")),
			"a sync cannot %s the deleted rows of table %s, because %s", sy.Config.Sync.Deletes, t, why)}, nil
	case mark != "" && !slices.ContainsFunc(target, isMark):
		return []plugins.Finding{sqlddl.Failure("add that column in a transform, as cast(null as timestamp)",
			"deletes are marked in %q, but the job writes no such column of times that takes NULL", mark)}, nil
	case sy.migrator.Plan.Rebuilds():
		sy.newKey = key
		return []plugins.Finding{syncNote(plugins.ReasonUnknown, "table %s is rebuilt, because %s", t, sy.migrator.Plan.Migration.WhyRebuilt)}, nil
	case sy.migrator.Plan.Creates:
		sy.newKey = key
		return []plugins.Finding{syncNote(rowsync.NoteCreates, "creates %s, and loads all rows", t)}, nil
	case key == nil:
		note, err := sy.planKeyless(ctx, t, why)
		return append(slices.Concat(sy.warnOfOwnColumns(t, target), sy.checkGenerated(t, target)), note), err
	}
	sy.migrator.Plan.ComparedKey = key
	found = append(slices.Concat(sy.writer.WarnOfDropped(t, target), sy.checkGenerated(t, target)), syncNote(rowsync.NoteCompares, "compares the rows of %s by (%s)", t, strings.Join(key, ", ")))
	c, err := sy.db.Connect(ctx)
	if err != nil {
		return nil, err
	}
	if err := sy.findOldMarkColumns(ctx, c, t, target); err != nil {
		return nil, err
	}
	triggers, err := sy.planTriggers(ctx, c, t)
	return append(found, triggers...), err
}

func syncNote(reason plugins.Reason, format string, args ...any) plugins.Finding {
	return plugins.Finding{Severity: plugins.Note, Reason: reason, Key: "mode", Text: fmt.Sprintf("the sync "+format, args...)}
}

// chooseSyncKey returns the first unique key by which rows can be looked up, or else why there is none.
func (sy *Syncer) chooseSyncKey(t *sqldb.Table, target []plugins.Column) (key []string, why string) {
	if sy.System.Merger == nil {
		return nil, "weft cannot change single rows of this database"
	}
	keys, isNamed := t.Keys, len(sy.Config.KeyColumns()) > 0
	if isNamed {
		keys = sqldb.KeyNamed(keys, sy.Config.KeyColumns())
	}
	why = "it has no unique key that the job writes"
	isUnfit := func(i int) bool {
		c, _ := t.Column(target[i].Name)
		switch kind, source := c.Kind, sy.Setup.Definition; {
		case c.Generated, c.Untyped, c.Bits != 0, c.SourceType == "money", kind == plugins.KindFloat32, kind == plugins.KindFloat64, kind == plugins.KindJSON:
			why = fmt.Sprintf("weft cannot look up rows by the key column %q", c.Name)
		case c.Nullable && !isNamed && source != nil && !source.Columns[i].NotNull && !slices.Contains(source.Key, sy.Setup.Columns[i].Name):
			why = fmt.Sprintf("the key column %q may be NULL", c.Name)
		default:
			return false
		}
		return true
	}
	for _, key := range keys {
		if written := sqldb.KeyOf([][]string{key}, target); written != nil && !slices.ContainsFunc(written, isUnfit) {
			return key, ""
		}
	}
	return nil, why
}

// warnOfOwnColumns names the columns whose values are lost when all rows are replaced.
func (sy *Syncer) warnOfOwnColumns(t *sqldb.Table, target []plugins.Column) (found []plugins.Finding) {
	for _, c := range t.Columns {
		if !c.Generated && !slices.ContainsFunc(target, func(written plugins.Column) bool { return written.Name == c.Name }) {
			found = append(found, sqlddl.Warning("", "only the target has column %q, and it gets its default when a row of %s is replaced", c.Name, t))
		}
	}
	return found
}

// checkGenerated refuses a column that only the target computes, because it cannot take the values of the source.
func (sy *Syncer) checkGenerated(t *sqldb.Table, target []plugins.Column) (found []plugins.Finding) {
	for i, written := range target {
		c, _ := t.Column(written.Name)
		isComputedInTarget := c.Generated && written.SourceType != sqldb.NotWritten
		if isComputedInTarget && !omission.Has(sy.Setup.Definition, omission.Expression, sy.Setup.Columns[i].Name) {
			found = append(found, sqlddl.Failure(remedy.Hint("make it a plain column, or leave it out with %s", remedy.Drop),
				"table %s computes column %q, so it cannot get the values of the source", t, c.Name))
		}
	}
	return found
}

// planTriggers says what becomes of the triggers in the table of a sync.
func (sy *Syncer) planTriggers(ctx context.Context, c sqldb.Conn, t *sqldb.Table) (found []plugins.Finding, err error) {
	var shared, own []sqldb.Trigger
	if sy.db.Triggers().AreSuspendedByJob() {
		shared, own, err = sy.db.Triggers().Find(ctx, sy.migrator.Plan.IsOwn())
	} else {
		var name string
		if name, err = sy.System.FindTrigger(ctx, c, sy.Target); name != "" {
			own = []sqldb.Trigger{{Kind: sqldb.KindTrigger, Name: name}}
		}
	}
	for _, trigger := range shared {
		if trigger.Obstacle != nil {
			return []plugins.Finding{plugins.FindingOf("", trigger.Obstacle)}, nil
		}
	}
	if len(shared) > 0 {
		found = append(found, syncNote(plugins.ReasonUnknown, "suspends %s, until the cut-over: %s",
			pick.If(sy.Config.DataOnly, "the triggers of the application", "what the source has too"), sqldb.TriggerNames(shared)))
	}
	if len(own) > 0 {
		found = append(found, sqlddl.Warning(remedy.Hint("weft diff shows whether it does. Leave out each table that the trigger fills, with %s", remedy.Exclude),
			"%s %s may change the values that the sync writes into %s", own[0].Kind, own[0].Name, t))
	}
	return found, sy.System.WrapError("look for triggers", err)
}
