package sqlmigrate

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// Migrator creates the target table, or lets it follow its source. It is not safe for concurrent use.
type Migrator struct {
	*sqldb.Job
	db *sqldb.Database
	// Plan is nil if the table stays as it is. In a process that has not planned the table, it is nil until LoadPlan.
	Plan *Plan
}

// NewMigrator returns the migrator of a database's table. It does no I/O.
func NewMigrator(db *sqldb.Database) *Migrator { return &Migrator{Job: db.Job, db: db} }

// Prepare creates or changes the table, as the plan says. readsOnlyChanges says that the run is a sync by a column or
// by a log.
func (m *Migrator) Prepare(ctx context.Context, readsOnlyChanges bool) error {
	p, err := m.LoadPlan()
	if err == nil && m.MayCreate() && !p.IsOwn() && !p.CreatesTable() {
		err = m.forgetReplacedTable(ctx)
	}
	if err != nil || p == nil {
		return err
	}
	if hasPending(p.Known) {
		if err := m.adoptRelaxations(ctx); err != nil {
			return err
		}
	}
	if p.ChangesTable() {
		if err := m.changeTable(ctx, p); err != nil {
			return err
		}
	}
	return m.DDLError("change table "+m.Target.String(), m.liftNotValid(ctx, p, readsOnlyChanges))
}

func (m *Migrator) forgetReplacedTable(ctx context.Context) error {
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return err
	}
	return cr.CreatedList().ForgetReplaced(ctx)
}

func (m *Migrator) changeTable(ctx context.Context, p *Plan) error {
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return err
	}
	m.db.TakeOverRun(ctx, m.db.Session()) // a replaced master may hang in the same step
	if p.Creates {
		return m.DDLError("create table "+m.Target.String(), cr.createTable(ctx, p))
	}
	// Without the lock, a run could narrow a column that another has just widened.
	lock := m.db.SchemaChangeTag()
	defer m.System.Untag(ctx, cr.Conn, lock)
	if err := sqldb.DefaultBackoff().Do(ctx, func(error) bool { return true }, func() error {
		if m.System.Tag(ctx, cr.Conn, lock); m.System.IsTagged(ctx, cr.Conn, lock) {
			return &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonTimeout, Op: "change table " + m.Target.String(), Err: errors.New("another run is changing it")}
		}
		return nil
	}); err != nil {
		return err
	}
	return m.DDLError("change table "+m.Target.String(), cr.RepeatAfterConflict(ctx, func() error {
		if err := cr.createTypes(ctx, p.Design); err != nil {
			return err
		}
		return m.loosenTable(ctx, cr, p)
	}))
}
