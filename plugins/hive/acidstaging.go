package hive

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Only Hive may write the files of a transactional table. So the run writes the files of a staging table, and
// its definition describes those. acidinsert.go moves the rows. This file has what comes before and after.

const whyStaged = "it is transactional (ACID), so only Hive can write its files"

// stagingName names the run's staging folder and its checkpoint table.
func (w *writer) stagingName() string {
	sum := sha256.Sum256([]byte(w.fullName() + "\n" + w.setup.Run + "\n" + w.setup.Planned.UTC().Format(time.RFC3339Nano)))
	return fmt.Sprintf("weft_%x", sum[:8])
}

// defineStaging returns the staging table of t. Its location is where the run makes its folder.
func (w *writer) defineStaging(ctx context.Context, t *metastore.Table) (*metastore.Table, error) {
	parent := w.config.StagingPath
	err := w.withMetastore(func(client *metastore.Client) error {
		database, err := client.Database(ctx, w.database)
		switch {
		case err != nil:
		case !database.IsOfHive3:
			err = w.fatal(plugins.ReasonConfig, "", "%s, and weft needs Hive 3 or later for that; %s", whyStaged, w.loadWorkaround(t))
		case parent == "":
			parent, err = client.ExternalFolder(ctx, database)
		}
		return err
	})
	if err == nil {
		parent, err = w.resolve(parent)
	}
	if err != nil {
		return nil, err
	}
	if isOnObjectStore(parent) {
		return nil, w.fatal(plugins.ReasonConfig, `"stagingPath" names a folder on HDFS; or load a table that is not transactional`,
			"%s. The rows must wait in a folder that can be renamed, and %s is on an object store", whyStaged, parent)
	}
	return w.stagingTable(t, parent)
}

const stagingHint = `"stagingPath" names another folder, which you may write and HiveServer2 may read`

// stagingTable returns a plain table in location whose files hold the values that t can hold.
func (w *writer) stagingTable(t *metastore.Table, location string) (*metastore.Table, error) {
	staging := *t
	staging.Kind, staging.Parameters = metastore.External, nil
	staging.Storage = orcStorage(location, t.Storage.Columns)
	p := tableProperties(t)
	for _, key := range []string{"skip.header.line.count", "skip.footer.line.count"} {
		if cmp.Or(p[key], "0") != "0" {
			return nil, w.fatal(plugins.ReasonConfig, "set the table's property to 0", "Hive would skip rows that it has inserted, because of %s", p.name(key))
		}
	}
	switch fileTypeOf(t) {
	case orc, parquet:
	case text: // Hive's INSERT would write a delimiter in a value as it is
		maps.DeleteFunc(p, func(key, _ string) bool { return isTableState(key) })
		s := &staging.Storage
		s.InputFormat, s.OutputFormat, s.Serializer, s.Parameters = t.Storage.InputFormat, t.Storage.OutputFormat, t.Storage.Serializer, p
	default:
		return nil, w.fatal(plugins.ReasonConfig, "", "it is transactional, and has the input format %s instead of ORC, Parquet or text; %s", t.Storage.InputFormat, w.loadWorkaround(t))
	}
	return &staging, nil
}

// isTableState says that a property describes a table, and not the format of its files.
func isTableState(key string) bool {
	return slices.ContainsFunc([]string{"transactional", "num", "rawDataSize", "totalSize", "COLUMN_STATS", "transient_", "last_modified", "bucketing_", "comment", "weft."},
		func(prefix string) bool { return strings.HasPrefix(key, prefix) })
}

// inFiles returns the columns of the run's files. Those of a staging table begin with the dynamic keys.
func (d *definition) inFiles() []metastore.Column {
	var keys []metastore.Column
	for i, key := range d.Keys {
		if d.IsStaged && d.Static[i] == "" {
			keys = append(keys, key)
		}
	}
	return append(keys, d.Columns...)
}

// refuseScripts refuses a text of preSql or postSql with several statements. After SET, Hive would take them for the value.
func (w *writer) refuseScripts() error {
	for _, text := range slices.Concat(w.config.PreSQL, w.config.PostSQL) {
		if hasSeveralStatements(text) {
			return w.fatal(plugins.ReasonConfig, `write them as a list: ["SET a=b", "TRUNCATE TABLE @table"]`,
				"a text of preSql or postSql has several statements, and Hive runs only one at a time: %.100q", text)
		}
	}
	return nil
}

// checkStaging says how the rows get into the table, and what would stop them.
func (w *writer) checkStaging(ctx context.Context) []plugins.Finding {
	c := w.config
	found := []plugins.Finding{{Severity: plugins.Note, Key: "commit",
		Text: fmt.Sprintf("%s is loaded through HiveServer2: %s. The rows wait in a folder in %s, and one INSERT commits them", w.fullName(), whyStaged, w.planned.Location)}}
	if c.sync != nil {
		found = append(found, plugins.Finding{Severity: plugins.Note, Reason: rowsync.NoteReplaces, Key: "writeMode",
			Text: "the sync replaces all rows, and drops the dynamic partitions that get none"})
	}
	if c.Compress != "" || c.ORC != nil || c.Parquet != nil {
		found = append(found, plugins.Finding{Severity: plugins.Warn, Key: "compress", Hint: "set the properties of the table",
			Text: "Hive writes the files of " + w.fullName() + ", so compress, orc and parquet have no effect"})
	}
	if _, err := w.previewCommit(ctx); err != nil {
		found = append(found, w.modeFinding(err))
	}
	for _, f := range w.folder.Check(ctx) {
		if f.Severity == plugins.Fail {
			f.Hint = stagingHint
		}
		found = append(found, f)
	}
	return found
}

// prepareStaging makes the folder and the checkpoint table. Hive then compiles the INSERT, so that a missing privilege
// stops the run before any row moves.
func (w *writer) prepareStaging(ctx context.Context) error {
	if err := w.folder.PrepareHandover(ctx); err != nil {
		return withHint(err, stagingHint)
	}
	err := w.inSession(ctx, whyStaged, func(s *hiveserver.Session) error {
		err := execAll(ctx, s, fmt.Sprintf("CREATE TABLE IF NOT EXISTS %s (inserted bigint) COMMENT %s STORED AS ORC TBLPROPERTIES ('transactional'='true', 'no_auto_compaction'='true')",
			w.quotedCheckpoint(), quoteText("checkpoint of run "+w.setup.Run+" of weft")))
		if err != nil {
			return err
		}
		statement, err := w.prepareInsert(ctx, s, 0, insertion{})
		if err != nil {
			return err
		}
		return execAll(ctx, s, "EXPLAIN "+statement)
	})
	if classed := (*plugins.Error)(nil); errors.As(err, &classed) && classed.Reason == plugins.ReasonPermission {
		return withHint(err, fmt.Sprintf("you must be able to create tables in %s and to insert into %s, and HiveServer2 must be able to read %s; %s",
			w.database, w.fullName(), w.planned.Location, stagingHint))
	}
	return err
}

func (w *writer) quotedCheckpoint() string {
	return quoteName(w.database) + "." + quoteName(w.stagingName())
}

// hasCheckpoint reports whether the run's checkpoint table exists.
func (w *writer) hasCheckpoint(ctx context.Context) (bool, error) {
	err := w.withMetastore(func(client *metastore.Client) error {
		_, err := client.Table(ctx, w.database, w.stagingName())
		return err
	})
	if errors.Is(err, metastore.ErrNotFound) {
		return false, nil
	}
	return err == nil, err
}

// planStaged returns the operations that load the partitions of a transactional table.
func (w *writer) planStaged(ctx context.Context, units []plugins.Manifest, loaded map[string]bool) ([]plugins.Op, error) {
	if err := w.refuseConflict(ctx, loaded); err != nil {
		return nil, err
	}
	if there, err := w.hasCheckpoint(ctx); err != nil {
		return nil, err
	} else if !there {
		return nil, w.fatalWith(plugins.ReasonGone, remedy.Hint("%s; %s starts again", remedy.NothingChanged, remedy.FromScratch.Of(w.setup.Run)), "the run's checkpoint table %s is gone", w.quotedCheckpoint())
	}
	what := insertion{Partitions: len(loaded)}
	units = slices.Clone(units)
	for i := range units {
		what.Rows += units[i].Counters.RowsWritten
		units[i].Files = slices.Clone(units[i].Files)
		for j := range units[i].Files {
			units[i].Files[j].Partition = "" // all go into one folder
		}
	}
	plan, err := w.folder.PlanPartitions(ctx, units, []filetarget.Partition{{Location: w.folder.TryFolder(0), IsLoaded: true}})
	if err != nil {
		return nil, err
	}
	ops := slices.Concat(plan.Gather, plan.Publish, plan.Clean)
	for i := range ops {
		ops[i].Output = ""
	}
	if w.config.sync != nil {
		begin, err := w.beginSyncOp(ctx, syncBeginning{Rows: what.Rows, Loaded: loaded})
		if err != nil {
			return nil, err
		}
		ops = append(ops, begin)
	}
	rebuild, err := w.planRebuild(ctx, nil)
	if err != nil {
		return nil, err
	}
	ops = append(ops, rebuild...)
	insert, err := w.insertOp(what)
	return append(ops, insert, plugins.Op{Do: doUnstage, Label: "remove the staging folder and the checkpoint table"}), err
}

// refuseConflict applies nonConflict to partitions of a transactional table, whose files may hold only deleted rows.
// It counts before the INSERT begins, so it does not keep out a run that commits at the same time.
func (w *writer) refuseConflict(ctx context.Context, loaded map[string]bool) error {
	var stored map[string]*metastore.Partition
	err := w.withUnalteredTable(ctx, func(client *metastore.Client, t *metastore.Table) (err error) {
		if w.config.mode == filetarget.NonConflict {
			stored, err = w.findPartitions(ctx, client, t, func(name string) bool { return loaded[name] })
		}
		return err
	})
	if err != nil || len(stored) == 0 {
		return err
	}
	return w.inSession(ctx, whyStaged, func(s *hiveserver.Session) error {
		for _, name := range slices.Sorted(maps.Keys(stored)) {
			if rows, err := w.countRows(ctx, s, w.planned.conditionOf(stored[name].Values), 1); err != nil {
				return err
			} else if rows > 0 {
				return w.fatalWith(plugins.ReasonExists, remedy.JobHint("%s", remedy.WriteMode), "%s has rows, and the job needs an empty target", cmp.Or(name, "it"))
			}
		}
		return nil
	})
}

// unstage removes all that the run has made beside the table.
func (w *writer) unstage(ctx context.Context) error {
	if err := w.folder.RemoveAll(ctx); err != nil {
		return err
	}
	if there, err := w.hasCheckpoint(ctx); !there {
		return err
	}
	return w.inSession(ctx, whyStaged, func(s *hiveserver.Session) error {
		return execAll(ctx, s, "DROP TABLE IF EXISTS "+w.quotedCheckpoint()+" PURGE")
	})
}
