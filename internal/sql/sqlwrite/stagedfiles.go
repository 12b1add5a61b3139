package sqlwrite

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// A file must arrive completely or not at all. So the slots write its rows to a staging table, and the commit moves them
// into the target in one transaction. The target computes its own defaults and fires its triggers then.
//
// The target may refuse a row that the staging table has taken, as for a key that it has already. The commit then changes
// nothing, and the master plans again with trials; see trial.go.

// FindStagingObstacle says why the rows of files cannot wait in a staging table; "" if they can. It follows Map. With
// mayProbe it creates and drops a table, because only that shows whether the account has all privileges.
func (w *Writer) FindStagingObstacle(ctx context.Context, mayProbe bool) (string, error) {
	switch c := w.Config; {
	case !c.ExactlyOnce:
		return "the job has no checkpoints", nil
	case len(c.PreSQL) > 0:
		return "the job has preSql", nil
	case c.Writes() != sqlconfig.Insert && (c.Writes() != sqlconfig.Upsert || c.KeepsOld()):
		return "the job neither inserts nor upserts whole rows", nil
	case w.System.Merger == nil || w.System.DDL == nil:
		return "weft cannot move rows between the tables of this database", nil
	}
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return "", err
	}
	obstacle, err := w.findObstacleInTarget(ctx, s, mayProbe)
	err = w.System.WrapError("try a staging table", err)
	if err != nil && !mayPassByItself(err) {
		return err.Error(), nil
	}
	if obstacle != "" || err != nil {
		return obstacle, err
	}
	return "", w.refuseUnprotectedStaging(ctx)
}

func mayPassByItself(err error) bool {
	class := plugins.ClassOf(err)
	return class == plugins.Transient || class == plugins.Lost
}

func (w *Writer) findObstacleInTarget(ctx context.Context, s sqldb.Session, mayProbe bool) (string, error) {
	if builder := w.System.KeyBuilder; builder != nil {
		if obstacle, err := builder.FindObstacle(ctx, s); obstacle != "" || err != nil {
			return obstacle, err
		}
	}
	_, probe := w.StagingTables() // an earlier try of this run may still need the other name
	place, err := w.DB.DDLOn(s).Locate(ctx, probe)
	if err != nil {
		return "", err
	}
	if place.Denied != nil {
		return "the account may not create tables", nil
	}
	if mayProbe && place.CreateSchema == "" {
		if err := w.DB.DropIfExists(ctx, s, probe); err != nil { // an account that may only create tables would leave one
			return "", err
		}
	}
	if w.Migrator.Plan.CreatesTable() {
		return "", nil
	}
	if obstacle, err := w.findObstacleInTable(ctx, s); obstacle != "" || err != nil || !mayProbe {
		return obstacle, err
	}
	return "", errors.Join(w.probeStaging(ctx, s, probe), w.DB.DropIfExists(ctx, s, probe))
}

// findObstacleInTable looks at a target that exists.
func (w *Writer) findObstacleInTable(ctx context.Context, s sqldb.Session) (string, error) {
	if w.System.ForeignKeys != nil {
		keys, err := w.System.ForeignKeys(ctx, s, sqlcatalog.KeysFrom(w.Target, sqlcatalog.WithSession))
		if err != nil {
			return "", err
		}
		// A trial would miss the parents that are still staged. A run with many tables may have to suspend keys.
		if len(keys.Checked().Where(sqlcatalog.ForeignKey.RefersToItself)) > 0 || w.Setup.Table != "" && len(keys.Checked()) > 0 {
			return "the rows refer to other rows of this run by a foreign key", nil
		}
	}
	trigger, err := w.System.FindTrigger(ctx, s, w.Target)
	if err != nil {
		return "", err
	}
	if trigger != "" && w.System.FileStager == nil {
		return "the table has the trigger " + trigger, nil
	}
	if refuse := w.System.Merger.Refuse; refuse != nil && (trigger != "" || w.Config.Writes() == sqlconfig.Upsert) {
		return "", refuse(ctx, s, w.Target)
	}
	return "", nil
}

// probeStaging creates a table in the way of the staging table, and uses it without a row.
func (w *Writer) probeStaging(ctx context.Context, s sqldb.Session, probe sqlconn.Table) error {
	if err := w.createFileStaging(ctx, s, probe, nil); err != nil {
		return err
	}
	t, err := s.DescribeTable(ctx, probe)
	if err != nil {
		return err
	}
	columns := w.QuotedColumns(t.WritableNames())
	_, err = w.DB.CopyAndCount(ctx, s, "INSERT", w.Quoted(probe), w.Quoted(probe), columns)
	return err
}

// StageFiles follows New if the plan of the run says so.
func (w *Writer) StageFiles(triesRows bool) {
	w.StagesFiles = true
	w.triesRows = triesRows || w.Config.SkipExisting // only the target knows which rows exist
}

// takesPlaceOfTarget reports whether the staging table of files can become the table that the run has created.
func (w *Writer) takesPlaceOfTarget() (bool, error) {
	p, err := w.Migrator.LoadPlan()
	stager := w.System.FileStager
	return p.CreatesTable() && p.Design.Partitioning == "" && stager != nil && stager.Rename != nil, err
}

// createFileStaging creates a table for the rows of files. planned has the columns of the job; nil stands for all.
func (w *Writer) createFileStaging(ctx context.Context, s sqldb.Session, staging sqlconn.Table, planned []plugins.Column) error {
	isRenamed, err := w.takesPlaceOfTarget()
	if err != nil {
		return err
	}
	if isRenamed || w.System.FileStager == nil {
		return w.System.CreateStaging(ctx, s, w.Target, staging)
	}
	t, err := s.DescribeTable(ctx, w.Target)
	if err != nil {
		return err
	}
	trigger, err := w.System.FindTrigger(ctx, s, w.Target)
	if err != nil {
		return err
	}
	request := sqldb.FileStaging{Target: t, Staging: staging, HasTrigger: trigger != ""}
	for _, c := range t.Columns {
		if planned == nil || slices.ContainsFunc(planned, func(p plugins.Column) bool { return sqldb.ColumnIndex([]sqldb.TargetColumn{c}, p.Name) == 0 }) {
			request.Written = append(request.Written, c.Name)
		}
	}
	return w.System.FileStager.Create(ctx, s, request)
}

// publishFiles is the swap of a run that stages files. It may be repeated. Its error wraps sqldb.ErrRowsRefused if the
// target has certainly got no row, and would refuse them again.
func (w *Writer) publishFiles(ctx context.Context, s sqldb.Session) error {
	var ofRows error
	publish := func() error {
		row, err := w.DB.OwnRow(ctx, s)
		if err != nil || row.RunRecord().Origin.Applied {
			return err
		}
		if _, err := w.deleteFileRows(ctx, s, w.replacedFiles); err != nil {
			return err
		}
		isRenamed, err := w.renameStaging(ctx, s)
		if err == nil && !isRenamed {
			err = w.moveStagedRows(ctx, s)
			ofRows = err
		}
		if err != nil {
			return err
		}
		return w.DB.MarkApplied(ctx, s)
	}
	err := sqldb.DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error {
		ofRows = nil
		return sqldb.OnAllRows(s, func() error { return sqldb.WithTransaction(ctx, s, publish) })
	})
	if err == nil {
		return w.DB.DropIfExists(ctx, s, w.LoadTable())
	}
	if row, isRowError := w.System.RefusedRow(err); isRowError { // the server's message may have values
		return refusedRowsError(fmt.Errorf("%w (%s)", sqldb.ErrRowsRefused, row.Code))
	}
	if ofRows == nil || s.Broken() || w.System.IsLockConflict(err) || mayPassByItself(w.System.WrapError("", err)) || ctx.Err() != nil {
		return err
	}
	return refusedRowsError(fmt.Errorf("%w: %w", sqldb.ErrRowsRefused, ofRows))
}

func refusedRowsError(err error) error {
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMismatch, Err: err,
		Hint: "the table has no row of these files. Look for rows that a deferred constraint or a trigger refuses only together, and repeat the command"}
}

// renameStaging puts the staging table in the place of the table that the run has created, if that is still as it was.
func (w *Writer) renameStaging(ctx context.Context, s sqldb.Session) (bool, error) {
	if may, err := w.takesPlaceOfTarget(); !may || err != nil {
		return false, err
	}
	staging, replaced := w.StagingTables()
	if isRenamed, err := w.System.FileStager.Rename(ctx, s, w.Target, staging, replaced); !isRenamed || err != nil {
		return false, err
	}
	return true, w.DB.DDLOn(s).CreatedList().SetAfter(ctx, nil, w.Migrator.Plan.Made) // a later run knows weft's table by its identity
}

// moveStagedRows gives the target the columns that the job writes.
func (w *Writer) moveStagedRows(ctx context.Context, s sqldb.Session) error {
	t, err := s.DescribeTable(ctx, w.Target)
	if err != nil {
		return err
	}
	var columns []string
	for _, written := range w.Setup.Target {
		if c, _ := t.Column(written.Name); written.SourceType != sqldb.NotWritten && !c.Generated {
			columns = append(columns, w.System.Quote(written.Name))
		}
	}
	trigger, err := w.System.FindTrigger(ctx, s, w.Target)
	if err != nil {
		return err
	}
	verb := "INSERT"
	if strict := w.System.Merger.StrictInsert; strict != "" && trigger == "" { // it would overrule the statements of a trigger too
		verb = strict
	}
	into, from := w.Quoted(w.Target), w.Quoted(w.LoadTable())
	if w.Config.Writes() == sqlconfig.Upsert {
		return w.upsertStagedRows(ctx, s, t, verb, columns)
	}
	staged, err := sqldb.QueryNumber(ctx, s, "SELECT COUNT(*) FROM "+from)
	if err != nil {
		return err
	}
	own, all, err := w.System.CountChanges(ctx, s, func() (int64, error) { return w.DB.CopyAndCount(ctx, s, verb, into, from, columns) })
	isPassedOn := own == 0 && all >= staged
	if err == nil && own < staged && !isPassedOn {
		return sqldb.ErrRowSkipped
	}
	return err
}

// upsertStagedRows updates the rows whose keys the target has, and inserts the others. The staging table has each key once.
func (w *Writer) upsertStagedRows(ctx context.Context, s sqldb.Session, t *sqldb.Table, verb string, columns []string) error {
	var key []string
	for _, i := range w.findUpsertKey(t, w.Setup.Target) {
		key = append(key, w.System.Quote(w.Setup.Target[i].Name))
	}
	if key == nil {
		return errors.New("the job writes no unique key of the table")
	}
	identity, err := w.DB.IdentityColumn(ctx, s)
	if err != nil {
		return err
	}
	into, from := w.Quoted(w.Target), w.Quoted(w.LoadTable())
	sameKey := sqldb.JoinEach("t.%[1]s = s.%[1]s", key, " AND ")
	values := slices.DeleteFunc(slices.Clone(columns), func(name string) bool { return name == identity || slices.Contains(key, name) })
	if len(values) > 0 {
		if _, err := s.Exec(ctx, w.System.Merger.Update(into, from, sameKey, values)); err != nil {
			return err
		}
	}
	_, err = w.DB.CopyAndCount(ctx, s, verb, into, from+" s WHERE NOT "+sqldb.Exists(into+" t", sameKey), columns)
	return err
}

// isApplied reports whether the commit has moved the staged rows. The staging table may still be there.
func (w *Writer) isApplied(ctx context.Context, s sqldb.Session) (bool, error) {
	row, err := w.DB.RunRowIfAny(ctx, s)
	return row != nil && row.RunRecord().Origin.Applied, err
}
