package sqlmigrate

import (
	"context"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// OpSequences is the operation of a commit plan that lets the sequences of an existing table follow its rows.
const OpSequences = "counters"

// SequenceOps returns OpSequences if the table has something for it to do.
func (m *Migrator) SequenceOps(ctx context.Context) ([]plugins.Op, error) {
	if !m.MayCreate() {
		return nil, nil
	}
	s, err := m.db.Connect(ctx)
	if err != nil {
		return nil, err
	}
	work, err := m.sequenceWorkOfRun(ctx, s, m.SourceSequences())
	if err != nil || len(work.Statements)+len(work.Warnings) == 0 {
		return nil, m.db.WarnOfSequences(err)
	}
	return []plugins.Op{{Do: OpSequences, Label: "set the counters of " + m.Target.String() + " above its rows"}}, nil
}

// MoveSequences does OpSequences.
func (m *Migrator) MoveSequences(ctx context.Context, s sqldb.Catalog) error {
	return m.MoveSequencesTo(ctx, s, m.SourceSequences())
}

// MoveSequencesTo sets the sequences of the table beyond its rows, and at least to those in source.
func (m *Migrator) MoveSequencesTo(ctx context.Context, s sqldb.Catalog, source []sqlconn.Counter) error {
	work, err := m.sequenceWorkOfRun(ctx, s, source)
	if err != nil {
		return m.db.WarnOfSequences(err)
	}
	return m.db.ApplySequences(ctx, s, work)
}

// sequenceWorkOfRun finds what the sequences of the table need after the rows of the run.
func (m *Migrator) sequenceWorkOfRun(ctx context.Context, s sqldb.Catalog, source []sqlconn.Counter) (sqldb.SequenceWork, error) {
	p, err := m.LoadPlan()
	hasNewSequences := p.CreatesTable() && !p.IsExact() // an exact table may share a sequence
	if err != nil || hasNewSequences {
		return sqldb.SequenceWork{}, err
	}
	return m.db.PlanSequences(ctx, s, source, p != nil && p.Made != nil)
}
