package retire

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/migrate/schemacopy"
	"github.com/weft-hadoop/weft/internal/migrate/targetdb"
	"github.com/weft-hadoop/weft/internal/plan/tables"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/tablesync"
	"github.com/weft-hadoop/weft/plugins"
)

// The reasons for which something stays in a target.
const (
	inTheTable  = "it is stored with the rows, and lets a later sync continue"
	hasPosition = "its position keeps a later start from adding the rows again"
	ofOtherJob  = "another job has written the table since"
	notResumed  = "it could change the rows; weft cutover resumes it, and _weft_suspended has its SQL"
)

// Target finds what the job keeps in its targets. Only SQL databases have tables of weft beside those of the user.
func Target(ctx context.Context, o Options) (items []Item, _ error) {
	databases := map[string]*database{}
	for _, spec := range o.Spec.TableJobs(o.Tables) {
		err := targetdb.With(spec, o.Registry, runName, o.Log, func(db *sqldb.Database) error {
			list, _ := db.RecordPlace()
			list += db.Target.Schema
			if databases[list] == nil {
				databases[list] = &database{Options: o, lead: spec}
			}
			databases[list].targets = append(databases[list].targets, db.Target)
			return nil
		})
		if errors.Is(err, targetdb.ErrNoDatabase) {
			err = spec.WithWriter(o.Registry, runName, o.Log, func(writer plugins.Writer) error {
				if info := plugins.TargetInfoOf(writer).Sync; info.IsOn {
					items = append(items, Item{Where: "target", What: "record", Name: info.Name, Stays: inTheTable})
				}
				return nil
			})
		}
		if err != nil {
			return nil, err
		}
	}
	for _, list := range slices.Sorted(maps.Keys(databases)) {
		d := databases[list]
		err := targetdb.With(d.lead, o.Registry, runName, o.Log, func(db *sqldb.Database) error {
			found, err := d.retire(ctx, db)
			items = append(items, found...)
			return err
		})
		if err != nil {
			return items, err
		}
	}
	isOwn := !slices.ContainsFunc(items, func(i Item) bool { return i.Stays == ofOtherJob })
	if o.Remove && len(databases) > 0 && isOwn {
		err := schemacopy.Forget(ctx, schemacopy.Options{Spec: o.Spec, Run: runName, Registry: o.Registry, Log: o.Log}, o.Tables)
		if err != nil { // the source may be gone for good
			items = append(items, Item{Where: "target", What: "record", Name: "views and routines in _weft_objects", Stays: err.Error()})
		}
	}
	return items, nil
}

// database has the targets of a job in one schema. lead is the job of the first one.
type database struct {
	Options
	lead    *job.Spec
	targets []sqlconn.Table
}

func (d *database) retire(ctx context.Context, db *sqldb.Database) (items []Item, _ error) {
	records, err := db.ReadList(ctx, sqldb.SyncedTable, d.targets)
	if err != nil {
		return nil, err
	}
	created, err := db.ReadList(ctx, sqldb.CreatedTable, d.targets)
	if err != nil {
		return nil, err
	}
	var forgotten []sqlconn.Table
	for _, t := range slices.Concat(d.targets, d.vanished(ctx, records)) {
		if records[t] == "" && created[t] == "" {
			forgotten = append(forgotten, t) // a failed run may have left an empty table of checkpoints
			continue
		}
		item := Item{Where: "target", What: "record", Name: "table " + t.String() + " of " + addressOf(db)}
		switch owner, err := tablesync.OwnerOf(records[t]); {
		case err != nil:
			return nil, err
		case owner.HasAppends:
			item.Stays = hasPosition
		case slices.Contains(d.LaterTargets, t.String()), slices.Contains(d.LaterTargets, t.Name):
			item.Stays = ofOtherJob
		default:
			forgotten = append(forgotten, t)
			if owner.StreamEntry != "" {
				forgotten = append(forgotten, sqlconn.Table{Schema: t.Schema, Name: owner.StreamEntry})
			}
		}
		items = append(items, item)
	}
	triggers, err := db.Triggers().Suspended(ctx)
	if err != nil {
		return nil, err
	}
	for _, trigger := range triggers {
		if trigger.Table == "" || slices.ContainsFunc(d.targets, func(t sqlconn.Table) bool { return t.Name == trigger.Table }) {
			items = append(items, Item{Where: "target", What: "suspended", Name: trigger.String(), Stays: notResumed})
		}
	}
	if !d.Remove {
		return items, nil
	}
	return items, db.ForgetTables(ctx, forgotten)
}

// addressOf returns the server with its database, or its database file.
func addressOf(db *sqldb.Database) string {
	r := db.Resources()[0]
	if strings.HasSuffix(r.Dataset.Namespace, r.Database) {
		return r.Dataset.Namespace
	}
	return r.Dataset.Namespace + "/" + r.Database
}

// vanished returns the tables that the job has written, and that its source has lost since. Without the source it finds none.
func (d *database) vanished(ctx context.Context, records map[sqlconn.Table]string) (found []sqlconn.Table) {
	if len(records) <= len(d.targets) || !d.Spec.HasTables() {
		return nil
	}
	lost, err := tables.FindVanished(ctx, tables.Options{Spec: d.Spec, Run: runName, Registry: d.Registry, Log: d.Log}, d.Tables)
	if err != nil {
		d.Log.Info("the records of tables that the source has lost are not looked for", "why", err)
	}
	for other := range records {
		if slices.ContainsFunc(lost, func(v tables.Vanished) bool { return v.IsOfJob && v.Target == other.String() }) {
			found = append(found, other)
		}
	}
	return found
}
