package clickhouse

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/commitstatus"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

const stagingPrefix = "weft_stage_"

// ownTable names a table of the run: that of a unit, its fence, or the one that collects all rows.
func (w *writer) ownTable(suffix string) string {
	if w.design.SortsStaging {
		return fmt.Sprintf("%s%014x_%s", w.stagingOfSyncs(), w.setup.Planned.UnixMicro(), suffix)
	}
	sum := sha256.Sum256(fmt.Appendln(nil, w.Table, w.setup.Run, w.setup.Planned.UnixMicro()))
	return fmt.Sprintf("%s%x_%s", stagingPrefix, sum[:8], suffix)
}

// stagingOfSyncs begins the names of the tables of all syncs into the job's table, or into its part. The time of their plan follows.
func (w *writer) stagingOfSyncs() string {
	return fmt.Sprintf("%ssync_%.8x_", stagingPrefix, sha256.Sum256([]byte(w.Table+w.config.part.Partition())))
}

// dropEarlierStaging removes what failed syncs have left. This one takes the table from them, so none can be resumed.
func (w *writer) dropEarlierStaging(ctx context.Context) error {
	isEarlier := func(name string) bool { return strings.HasPrefix(name, w.stagingOfSyncs()) && name < w.ownTable("") }
	if !w.design.SortsStaging || w.state.lacksStaging(isEarlier) {
		return nil
	}
	return w.dropWhere(ctx, fmt.Sprintf("startsWith(name, %s) AND name < %s", literal(w.stagingOfSyncs()), literal(w.ownTable(""))))
}

func (w *writer) createLike(ctx context.Context, name string) error {
	if err := w.exec(ctx, "CREATE TABLE IF NOT EXISTS %s AS %s", name, identifier(w.model())); err != nil {
		return err
	}
	if w.addsVersions() && w.design.RemovesOld { // an expired row must still replace its old versions
		return w.removeTTL(ctx, name)
	}
	return nil
}

// UseNotebook implements plugins.NotebookUser.
func (w *writer) UseNotebook(n plugins.Notebook) { w.notebook = n }

// once does a step that may be repeated, unless the run has gone beyond it.
func (w *writer) once(ctx context.Context, note string, step func() error) error {
	if isDone, err := w.notebook.Has(ctx, note); isDone || err != nil {
		return err
	}
	if err := step(); err != nil {
		return err
	}
	return w.notebook.Add(ctx, note)
}

// runStatements runs those of the job. One whose outcome is unknown is not repeated, because it may add rows.
func (w *writer) runStatements(ctx context.Context, key string, statements []string) error {
	for i, statement := range statements {
		begun, done := fmt.Sprintf("%s-%d-begun", key, i), fmt.Sprintf("%s-%d-done", key, i)
		err := w.once(ctx, done, func() error {
			if err := w.notebook.Add(ctx, begun); errors.Is(err, fs.ErrExist) {
				hint := fmt.Sprintf("to run it again, delete %s; to skip it, create the empty file %s. Then resume", w.notebook.Path(begun), w.notebook.Path(done))
				return fault.Fatal(plugins.ReasonUnfinished, hint, "statement %d of %s has failed or was interrupted", i+1, key)
			} else if err != nil {
				return err
			}
			text, settings := w.userStatement(statement)
			w.state = nil
			_, err := w.whole(ctx, text, settings)
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// Prepare implements plugins.Committer.
func (w *writer) Prepare(ctx context.Context) error {
	statements := slices.Concat(w.design.Statements, w.design.Rebuild.altersOf(w.model()))
	if w.hasFence() {
		statements = append(statements, fmt.Sprintf("CREATE TABLE IF NOT EXISTS %s (generation Int64, adopted String) ENGINE = MergeTree ORDER BY generation", w.ownTable("fence")))
	} else if !w.isStaged() && w.config.WriteMode == modeOverwrite {
		statements = append(statements, "TRUNCATE TABLE "+identifier(w.Table))
	}
	return w.once(ctx, "prepared", func() error {
		if w.addsVersions() {
			if err := w.keepState(ctx); err != nil {
				return err
			}
		}
		if err := w.dropEarlierStaging(ctx); err != nil {
			return err
		}
		if err := w.define(ctx, statements); err != nil {
			return err
		}
		if err := w.storeMade(ctx); err != nil {
			return err
		}
		return w.runStatements(ctx, "preSql", w.config.PreSQL)
	})
}

// define runs the statements that make the tables ready for rows.
func (w *writer) define(ctx context.Context, statements []string) error {
	runAll := func() (err error) {
		for i := 0; i < len(statements) && err == nil; i++ {
			err = w.exec(ctx, "%s", statements[i])
		}
		return err
	}
	if w.design.Rebuild == nil {
		return w.changeWithViews(ctx, runAll)
	}
	if err := w.createModel(ctx); err != nil {
		return err
	}
	if err := w.checkViews(ctx); err != nil {
		return errors.Join(err, w.dropOwn(ctx, w.model()))
	}
	return runAll()
}

func attemptName(a plugins.Attempt) string {
	return fmt.Sprintf("(%d %d %d)", a.Generation, a.Split.ID, a.Number)
}

// hasFence reports whether a table tells the slots of an earlier generation to stop. No commit takes their units, so a run
// that adds versions does without it. The next sync drops what such a slot has staged.
func (w *writer) hasFence() bool { return w.isStaged() && !w.addsVersions() }

// Fence implements plugins.Committer.
func (w *writer) Fence(ctx context.Context, generation int64, adopted []plugins.Attempt) error {
	if !w.hasFence() {
		return nil
	}
	if t, err := w.findTable(ctx, w.ownTable("fence")); t == nil {
		return err
	}
	return w.exec(ctx, "INSERT INTO %s SELECT %d, %s", w.ownTable("fence"), generation, literal(join(adopted, attemptName)))
}

func (w *writer) checkFence(ctx context.Context) error {
	if !w.hasFence() {
		return nil
	}
	newest, err := w.askList(ctx, "SELECT generation, adopted FROM %s ORDER BY generation DESC LIMIT 1", w.ownTable("fence"))
	if len(newest) == 2 && integer(newest[0]) > w.attempt.Generation && !strings.Contains(newest[1], attemptName(w.attempt)) {
		return fault.Fatal(plugins.ReasonFenced, "", "generation %s has taken the run over", newest[0])
	}
	return err
}

// audit also notices the rows that a server has lost in a power cut, because it does not sync its inserts.
func (w *writer) audit(ctx context.Context, units []plugins.Manifest) error {
	if t, err := w.existingTable(ctx, w.Table, plugins.ReasonGone); err != nil {
		return err
	} else if err := w.auditFeeds(ctx, t); err != nil {
		return err
	}
	for _, unit := range units {
		if unit.Store == "" || isFile(unit.Store) {
			continue
		}
		n, err := w.askNumber(ctx, "SELECT count() FROM %s", unit.Store)
		if plugins.ReasonOf(err) == plugins.ReasonNotFound || err == nil && w.design.KeepsAllRows && n != unit.Counters.RowsWritten {
			return fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "the staging table %s has %d of its %d rows", unit.Store, n, unit.Counters.RowsWritten)
		} else if err != nil {
			return err
		}
	}
	return nil
}

// Plan implements plugins.Committer.
func (w *writer) Plan(ctx context.Context, units []plugins.Manifest) (_ []plugins.Op, err error) {
	defer func() { err = w.explainFailure(ctx, err) }()
	if err := w.audit(ctx, units); err != nil {
		return nil, err
	}
	if err := w.checkReplaced(ctx); err != nil {
		return nil, err
	}
	var tables []string
	var rows int64
	for _, unit := range units {
		if rows += unit.Counters.RowsWritten; unit.Store != "" {
			tables = append(tables, unit.Store)
		}
	}
	op := plugins.Op{Do: "move", Label: "complete the load of " + w.subject(), Output: w.subject(), IsLong: true}
	if w.addsVersions() {
		op.Do = rowsync.OpSync
		if op.Changes, tables, err = w.planChanges(ctx, units, rows); err != nil {
			return nil, err
		}
	} else if w.appendsLogged() {
		op.Do, op.Changes = rowsync.OpSync, &plugins.Changes{Inserted: rows}
	} else if w.config.syncs() {
		old, err := w.askNumber(ctx, "SELECT count() FROM %s", w.currentRows(w.design.WasVersioned))
		if err != nil {
			return nil, err
		}
		op.Changes = &plugins.Changes{Inserted: rows, Deleted: old}
	}
	op.Data, err = json.Marshal(tables)
	return []plugins.Op{op}, err
}

// Apply implements plugins.Committer.
func (w *writer) Apply(ctx context.Context, op plugins.Op) error {
	var tables []string
	if err := json.Unmarshal(op.Data, &tables); err != nil {
		return err
	}
	publish := func() error { return w.publish(ctx, tables) }
	if w.addsVersions() {
		publish = func() error { return w.explainFailure(ctx, w.addVersions(ctx, *op.Changes, tables)) }
	}
	if w.isStaged() {
		if err := w.once(ctx, noteMoved, publish); err != nil {
			return err
		}
		if isInline := slices.ContainsFunc(tables, isFile); !isInline {
			if err := w.Abort(ctx); err != nil {
				return err
			}
		}
	}
	return w.runStatements(ctx, "postSql", w.config.PostSQL)
}

// noteMoved says that the staged rows are in the target.
const noteMoved = "moved"

var _ commitstatus.Reporter = (*writer)(nil)

// CommitStatus implements commitstatus.Reporter.
func (w *writer) CommitStatus(ctx context.Context) (commitstatus.Status, error) {
	isMoved, err := w.notebook.Has(ctx, noteMoved)
	isPublished := isMoved || !w.isStaged()
	return commitstatus.Status{IsPublished: isPublished, IsStaged: !isPublished}, err
}

// publish may be repeated.
func (w *writer) publish(ctx context.Context, tables []string) error {
	if w.config.WriteMode == modeAppend {
		if err := w.markCommit(ctx); err != nil {
			return err
		}
		if err := w.publishFeeds(ctx, tables); err != nil {
			return err
		}
		return w.move(ctx, tables, w.Table)
	}
	if w.appendsLogged() {
		if err := w.sync.Confirm(ctx); err != nil {
			return err
		}
		return w.move(ctx, tables, w.Table)
	}
	all := w.ownTable("all")
	if err := w.once(ctx, "collector-created", func() error { return w.createLike(ctx, all) }); err != nil {
		return err
	}
	if err := w.move(ctx, tables, all); err != nil {
		return err
	}
	if w.design.Carry != nil {
		joined := w.ownTable("joined")
		if err := w.once(ctx, "joined", func() error { return w.carryValues(ctx, all, joined) }); err != nil {
			return err
		}
		all = joined
	}
	if w.config.syncs() {
		if err := w.sync.Confirm(ctx); err != nil {
			return err
		}
	}
	if w.config.replacesPart() {
		return w.replacePart(ctx, all)
	}
	if w.design.exchangedID() != "" {
		if _, err := w.ownPartitions(ctx, all); err != nil { // it must not be gone
			return err
		}
		return w.changeWithViews(ctx, func() error { return w.exchange(ctx, all) })
	}
	if err := w.publishFeeds(ctx, tables); err != nil {
		return err
	}
	return w.replacePartitions(ctx, all, identifier(w.Table), func() ([]string, error) { return w.partitions(ctx, w.Table) })
}

// replacePartitions gives a target the partitions of the table all. Then it drops the other partitions that listOld returns.
func (w *writer) replacePartitions(ctx context.Context, all, target string, listOld func() ([]string, error)) error {
	loaded, err := w.ownPartitions(ctx, all)
	if err != nil {
		return err
	}
	for _, id := range loaded {
		if err := w.exec(ctx, "ALTER TABLE %s REPLACE PARTITION ID %s FROM %s.%s", target, literal(id), identifier(w.Database), all); err != nil {
			return err
		}
	}
	stored, err := listOld()
	for _, id := range stored {
		if _, isLoaded := slices.BinarySearch(loaded, id); !isLoaded && err == nil {
			err = w.exec(ctx, "ALTER TABLE %s DROP PARTITION ID %s", target, literal(id))
		}
	}
	return err
}

// ownPartitions does not take a dropped table for an empty one.
func (w *writer) ownPartitions(ctx context.Context, table string) ([]string, error) {
	ids, err := w.partitions(ctx, table)
	if err == nil && len(ids) == 0 {
		_, err = w.existingTable(ctx, table, plugins.ReasonGone)
	}
	return ids, err
}

func (w *writer) move(ctx context.Context, tables []string, into string) error {
	return w.moveTo(ctx, tables, tableName{w.Database, into})
}

func (w *writer) moveTo(ctx context.Context, tables []string, into tableName) error {
	for _, table := range tables {
		ids, err := w.ownPartitions(ctx, table)
		for i := 0; i < len(ids) && err == nil; i++ {
			err = w.exec(ctx, "ALTER TABLE %s MOVE PARTITION ID %s TO TABLE %s", table, literal(ids[i]), into.quoted())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// dropLimit is the setting by which the server refuses to drop a table of more than 50 GB.
const dropLimit = "max_table_size_to_drop"

// Abort implements plugins.Committer. It drops the tables of the run.
func (w *writer) Abort(ctx context.Context) error {
	return w.dropWhere(ctx, "name LIKE "+literal(w.ownTable("%")))
}

// dropWhere drops the staging tables whose names pass a condition. A view goes before its tables.
func (w *writer) dropWhere(ctx context.Context, condition string) error {
	tables, err := w.askList(ctx, "SELECT name FROM system.tables WHERE database = %s AND %s ORDER BY engine != 'MaterializedView'", literal(w.Database), condition)
	for i := 0; i < len(tables) && err == nil; i++ {
		err = w.dropOwn(ctx, tables[i])
	}
	return err
}

// dropOwn drops a table of the run, whatever its size.
func (w *writer) dropOwn(ctx context.Context, name string) error {
	settings := url.Values{}
	if w.known[dropLimit] != "" {
		settings.Set(dropLimit, "0")
	}
	return w.send(ctx, []byte("DROP TABLE IF EXISTS "+identifier(name)), settings)
}
