package sqlmigrate

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// creator plans and runs the DDL of a Migrator's table, on one session.
//
// Each step looks into the catalog, and then does what the design still needs. So it can be repeated by the next
// master, and it notices what another run has done meanwhile.
type creator struct {
	*Migrator
	sqldb.DDL
}

// connectCreator connects if needed, and returns the creator on that connection.
func (m *Migrator) connectCreator(ctx context.Context) (creator, error) {
	conn, err := m.db.Connect(ctx)
	if err != nil {
		return creator{}, err
	}
	return m.creatorOn(conn), nil
}

func (m *Migrator) creatorOn(conn sqldb.Catalog) creator {
	return creator{Migrator: m, DDL: m.db.DDLOn(conn)}
}

// earlyIndexes returns the indexes that a table gets before its rows. For a small table that is faster. A unique index
// always comes later, so that the size of a table does not decide what becomes of duplicates.
func (cr creator) earlyIndexes(design *sqlddl.Table) []plugins.Index {
	if _, ok := cr.Dialect.(sqlddl.IndexCreator); !cr.Setup.IsSmall || !ok && !cr.Dialect.Traits().Transactional {
		return nil
	}
	return slices.DeleteFunc(slices.Clone(design.Indexes), func(index plugins.Index) bool { return index.Unique || index.Method != "" })
}

// createStatements returns those that create a design, with some of its indexes.
func (cr creator) createStatements(design *sqlddl.Table, indexes []plugins.Index) []string {
	t := *design
	if t.ForeignKeys = nil; cr.Dialect.Traits().ForeignKeysInCreate {
		t.ForeignKeys = cr.expectedForeignKeys(design)
	}
	if creator, ok := cr.Dialect.(sqlddl.IndexCreator); ok {
		return creator.CreateWithIndexes(&t, indexes)
	}
	if len(indexes) == 0 {
		return cr.Dialect.Create(&t)
	}
	return append(cr.Dialect.Create(&t), cr.Dialect.AddIndexes(&t, indexes)...)
}

// createTable first assumes that all is as the plan has found it, which saves a look into the catalog.
func (cr creator) createTable(ctx context.Context, p *Plan) error {
	isFirst := !p.CreatesSchema
	err := cr.RepeatAfterConflict(ctx, func() error {
		if p.Vacates {
			if err := cr.vacate(ctx); err != nil {
				return err
			}
		}
		if !isFirst {
			return cr.createIfMissing(ctx, p)
		}
		isFirst = false
		if err := cr.createTypes(ctx, p.Design); err != nil {
			return err
		}
		early := cr.earlyIndexes(p.Design)
		err := cr.CreatedList().SetAfter(ctx, cr.createStatements(p.Design, early), p.Made)
		p.hasIndexes = err == nil && len(early) == len(p.Design.Indexes) && len(p.Risks.Wider) == 0 // a wider column needs other indexes
		return err
	})
	if err != nil {
		return err
	}
	return cr.RepeatAfterConflict(ctx, func() error { return cr.adjustBeforeRows(ctx, p) })
}

func (cr creator) createIfMissing(ctx context.Context, p *Plan) error {
	var place sqlddl.Place
	err := cr.db.CreateInTurn(ctx, cr.OwnTable(""), func() (err error) { // a table without a name stands for the schema
		if place, err = cr.Dialect.Locate(ctx, cr.Conn.Query, cr.Target); err == nil && place.CreateSchema != "" {
			_, err = cr.Conn.Exec(ctx, place.CreateSchema)
		}
		return err
	})
	if err == nil && place.IsTaken { // the server names the key of table a "a_pkey", and the source may have such a table
		_, err = cr.renameHolder(ctx, cr.Target.Name, false)
	}
	if err == nil {
		err = cr.createTypes(ctx, p.Design)
	}
	if err != nil {
		return err
	}
	statements := cr.createStatements(p.Design, nil)
	if place.Identity != "" {
		row, _ := cr.CreatedList().Read(ctx) // SetAfter reports an error
		if err := cr.checkCreated(ctx, cr.WithRelaxationsOfRun(&sqlddl.Made{Design: p.Design}, row).Design); err != nil {
			return err
		}
		if statements = statements[1:]; cr.Dialect.Traits().Transactional { // otherwise the comments may be missing
			statements = nil
		}
	}
	return cr.CreatedList().SetAfter(ctx, statements, p.Made)
}

// checkCreated accepts a table that has appeared since the plan, if it is the designed one. Then an earlier master or
// another run has created it.
func (cr creator) checkCreated(ctx context.Context, design *sqlddl.Table) error {
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil {
		return err
	}
	sameColumn := func(a, b sqlddl.Column) bool {
		return a.Name == b.Name && (a.NotNull == b.NotNull || b.Identity != nil)
	}
	if slices.EqualFunc(have.Columns, design.Columns, sameColumn) && slices.Equal(have.Key, design.Key) && sqlddl.Holds(cr.Dialect, have, design) {
		return nil
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged,
		Err: errors.New("somebody else has created it with other columns since the run was planned")}).
		WithAdvice(remedy.Hint("nothing was written; %s", remedy.NewRun))
}

// The operations of a commit plan for a table that weft has created.
const (
	OpComplete    = "complete"
	OpStoreDesign = "mark"
)

// laterStatements returns what follows the load into a table, for weft plan.
func (cr creator) laterStatements(p *Plan, have *sqlddl.Table) (list []string) {
	design := p.Design
	if p.Creates && cr.addsAskedKey(p) {
		list = cr.askedKeyStatements(p, have)
	}
	if indexes := sqlddl.MissingIndexes(design, have); len(indexes) > 0 {
		list = append(list, cr.Dialect.AddIndexes(design, indexes)...)
	}
	for _, r := range have.MissingRules(cr.Dialect.Traits(), p.rules()) {
		list = append(list, cr.Dialect.(sqlddl.RuleKeeper).AddRule(design, r)...)
	}
	list = append(list, cr.Dialect.AfterLoad(sqlddl.Counters(design, have), 0)...)
	keys := slices.DeleteFunc(cr.expectedForeignKeys(design), func(k plugins.ForeignKey) bool { return !have.Lacks(k) })
	if len(keys) > 0 && !cr.Dialect.Traits().ForeignKeysInCreate {
		list = append(list, cr.Dialect.AddForeignKeys(design, keys)...)
	}
	return list
}

// TableOps returns the operations that complete a table of weft's: one before postSql, and one after it. Each may be nil.
func (m *Migrator) TableOps(ctx context.Context, units []plugins.Manifest) (complete, mark []plugins.Op, err error) {
	p, err := m.LoadPlan()
	if err == nil && p != nil && p.CompletesOriginal {
		return []plugins.Op{{Do: OpComplete, Label: "complete the columns and indexes of " + m.Target.String(), IsLong: true, Data: []byte(`{}`)}}, nil, nil
	}
	if err != nil || p == nil || p.Made == nil {
		return nil, nil, err
	}
	cr, err := m.connectCreator(ctx)
	if err != nil {
		return nil, nil, err
	}
	rows := sqldb.RowsWritten(units)
	if !p.Creates && !m.Config.ReplacesTable() || p.ComparedKey != nil {
		rows = 0 // the server keeps the statistics of a table in use
	}
	if t := p.Design; p.followsIndexesAndKeys() && p.ChangesTable() || len(p.rules()) > 0 || p.IsExact() || t.KeyName != "" || m.addsAskedKey(p) ||
		len(t.Indexes) > 0 && !p.hasIndexes || len(t.ForeignKeys) > 0 && m.Setup.Table == "" || len(cr.Dialect.AfterLoad(t, rows)) > 0 {
		complete = []plugins.Op{{Do: OpComplete, Label: "complete the indexes, counters and statistics of " + m.Target.String(), IsLong: true,
			Data: fmt.Appendf(nil, `{"rows":%d}`, rows)}}
	}
	if complete != nil || m.IsStaged() || len(m.Config.PreSQL)+len(m.Config.PostSQL) > 0 {
		mark = []plugins.Op{{Do: OpStoreDesign, Label: "note that weft has created " + m.Target.String()}}
	}
	return complete, mark, nil
}

// applyTableOp does an operation of TableOps.
func (cr creator) applyTableOp(ctx context.Context, do string, rows int64) error {
	p, err := cr.LoadPlan()
	if err != nil || p == nil {
		return err
	}
	if do == OpStoreDesign {
		return cr.RepeatAfterConflict(ctx, func() error { return cr.CreatedList().SetAfter(ctx, nil, p.Made) })
	}
	if p.CompletesOriginal {
		return cr.completeOriginal(ctx, p.Design)
	}
	if p.followsIndexesAndKeys() && p.ChangesTable() {
		if err := cr.tightenTable(ctx, p.Known.Design, p.Design); err != nil {
			return err
		}
	}
	if cr.addsAskedKey(p) {
		if err := cr.RepeatAfterConflict(ctx, func() error { return cr.addAskedKey(ctx, p) }); err != nil {
			return err
		}
	}
	design, err := cr.withoutViolatedIndexes(ctx, p.Design)
	if err != nil {
		return err
	}
	if err := cr.RepeatAfterConflict(ctx, func() error { return cr.completeTable(ctx, p, design, rows) }); err != nil || cr.Setup.Table != "" {
		return err
	}
	return cr.addForeignKeys(ctx, p.Design, cr.expectedForeignKeys(p.Design))
}

// completeTable adds the missing indexes and rules of a design, sets the sequences and collects statistics.
func (cr creator) completeTable(ctx context.Context, p *Plan, design *sqlddl.Table, rows int64) error {
	have, err := cr.Inspect(ctx, cr.Target)
	if err != nil {
		return err
	}
	if missing := sqlddl.MissingIndexes(design, have); len(missing) > 0 {
		err = sqldb.ExecEach(ctx, cr.Conn, cr.Dialect.AddIndexes(design, missing))
	}
	if err != nil && cr.Dialect.IsNameTaken(err) {
		err = cr.addIndexesSingly(ctx, design)
	}
	if err == nil {
		err = cr.addRules(ctx, have, p.rules())
	}
	if err == nil {
		err = cr.nameKey(ctx, design.KeyName)
	}
	if err == nil && !p.IsExact() { // the adjustments name the indexes of an exact table
		err = cr.restoreNames(ctx, design, have)
	}
	if err == nil {
		err = cr.adjustAfterRows(ctx, p)
	}
	if err == nil && p.IsExact() { // a column may have got its sequence just now
		have, err = cr.Inspect(ctx, cr.Target)
	}
	if err != nil {
		return err
	}
	return cr.db.SetSequences(ctx, cr.Conn, cr.Dialect.AfterLoad(sqlddl.Counters(design, have), rows)...)
}

// addIndexesSingly finds a name for each index whose own is taken.
func (cr creator) addIndexesSingly(ctx context.Context, design *sqlddl.Table) error {
	for taken := ""; ; {
		have, err := cr.Inspect(ctx, cr.Target) // another run may have taken the name for this very index
		if err != nil {
			return err
		}
		missing := sqlddl.MissingIndexes(design, have)
		if len(missing) == 0 {
			return nil
		}
		index := missing[0]
		isSecondTry := index.Name == taken
		if isSecondTry {
			if index.Name, err = cr.findFreeName(ctx, taken); err != nil {
				return err
			}
		}
		err = sqldb.ExecEach(ctx, cr.Conn, cr.Dialect.AddIndexes(design, []plugins.Index{index}))
		if err != nil && (isSecondTry || !cr.Dialect.IsNameTaken(err)) {
			return err
		}
		if err != nil {
			taken = index.Name
		}
	}
}

// ApplyOp does an operation of TableOps. rows is the number of loaded rows that it has in its data.
func (m *Migrator) ApplyOp(ctx context.Context, s sqldb.Session, do string, rows int64) error {
	apply := func() error { return m.creatorOn(s).applyTableOp(ctx, do, rows) }
	if do == OpStoreDesign {
		return apply()
	}
	if err := m.adoptRelaxations(ctx); err != nil {
		return err
	}
	return m.relaxing(ctx, m.blameMissingIndex, apply)
}
