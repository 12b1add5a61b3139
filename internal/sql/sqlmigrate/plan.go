package sqlmigrate

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// Plan says what a run does to its table, beside writing rows. Map makes it, and it is the Survey of the run's plan.
type Plan struct {
	Design *sqlddl.Table `json:"design"`
	// Creates says that the table was missing, Alters that it needs other columns.
	Creates       bool `json:"creates,omitempty"`
	Alters        bool `json:"alters,omitempty"`
	CreatesSchema bool `json:"creates_schema,omitempty"`
	// Vacates says that a partition which the source has detached still has the name of the missing table.
	Vacates bool `json:"vacates,omitempty"`
	// Known is what weft has made of the table before the run, and Made that after it. Both are nil in a table of the user.
	Known *sqlddl.Made `json:"known,omitempty"`
	Made  *sqlddl.Made `json:"mark,omitempty"`
	// Risks are those of Design.
	Risks sqlddl.Risks `json:"risks,omitzero"`
	// Migration is how an existing table follows its source. If a stored plan lacks it, the run plans it again.
	Migration *sqlddl.Migration `json:"migration,omitempty"`
	// ComparedKey is the key by which a sync compares the columns Written. It is empty for a new table, and for one without a key.
	ComparedKey []string         `json:"compared_key,omitempty"`
	Written     []plugins.Column `json:"written,omitempty"`
	// ComparesContents says that the server compares the whole rows of an existing table without a key.
	ComparesContents bool `json:"compares_contents,omitempty"`

	// IgnoresZeros says that 9.5 and 9.50 are equal in a decimal without a scale. The source is a former mirror of this
	// table, in which each number has got the zeros of a fixed scale.
	IgnoresZeros bool `json:"ignores_zeros,omitempty"`
	// CompletesOriginal says that such a table lacks a NOT NULL, a default or an index of its former mirror.
	CompletesOriginal bool `json:"completes_original,omitempty"`

	statements []string // for weft plan
	typesAt    int      // where CREATE TYPE belongs in statements: after CREATE SCHEMA
	hasIndexes bool     // this value has created the table with all of them
}

// Survey implements plugins.TargetRecorder.
func (m *Migrator) Survey(context.Context) (string, error) {
	if m.Plan == nil {
		return "", nil
	}
	text, err := json.Marshal(m.Plan)
	return string(text), err
}

// PlannedDDL implements plugins.TableCreator.
func (m *Migrator) PlannedDDL(context.Context) ([]string, error) {
	if m.Plan == nil {
		return nil, nil
	}
	return m.Plan.statements, nil
}

// LoadPlan returns the plan that Map has made, here or in another process; nil if the run leaves its table as it is.
func (m *Migrator) LoadPlan() (*Plan, error) {
	if m.Plan != nil || m.Setup.Survey == "" {
		return m.Plan, nil
	}
	p := &Plan{Design: &sqlddl.Table{}}
	if err := json.Unmarshal([]byte(m.Setup.Survey), p); err != nil {
		return nil, fmt.Errorf("read the planned design of %s: %w", m.Target, err)
	}
	p.Design.Name, m.Plan = m.Target, p
	m.KeepChoices(p.Made, m.Setup.Columns)
	return p, nil
}

// ChangesTable reports whether the run starts by changing the table, or its row of CreatedTable.
func (p *Plan) ChangesTable() bool {
	return p.Creates || p.Alters || p.Rebuilds() || !p.Known.Equal(p.Made)
}

// Rebuilds reports whether the commit builds the table anew. p may be nil.
func (p *Plan) Rebuilds() bool {
	return p != nil && p.Migration != nil && p.Migration.WhyRebuilt != ""
}

// LoadsAnew reports whether the staged rows are all that the table will have of its source.
func (p *Plan) LoadsAnew() bool { return p.Creates || p.Rebuilds() }

// followsIndexesAndKeys reports whether the indexes, keys and attributes of the table follow its source.
func (p *Plan) followsIndexesAndKeys() bool { return p.Migration != nil && p.Migration.FollowsParts }

// hasStep reports whether the migration does something to an old column.
func (p *Plan) hasStep(kind schemachange.Kind, column string) bool {
	return slices.ContainsFunc(p.Migration.Steps, func(s schemachange.Step) bool { return s.Kind == kind && s.Old.Name == column })
}

// HasInferredType reports whether an earlier run has guessed the type of a column from the texts of its source.
func (m *Migrator) HasInferredType(column string) bool {
	if m.Plan == nil || m.Plan.Made == nil || m.Plan.LoadsAnew() {
		return false
	}
	_, isMade := m.Plan.Made.Types[column]
	return isMade && !m.Plan.Made.IsDeclared && !m.Plan.Made.IsChosen(column)
}

// IfTargetExists returns the connection for queries of the target. If the plan has not found that table, each query asks the
// catalog first.
func (m *Migrator) IfTargetExists(c sqldb.Catalog) sqldb.Catalog {
	if p, err := m.LoadPlan(); err == nil && p != nil && p.Creates {
		return m.db.IfExists(c, m.Target)
	}
	return c
}

// ComparesContents reports whether the run changes single rows of an existing table without a key.
func (m *Migrator) ComparesContents() bool { return m.Plan != nil && m.Plan.ComparesContents }

// ContentColumns returns the columns that the job writes.
func (m *Migrator) ContentColumns(t *sqldb.Table) []sqldb.TargetColumn {
	return slices.DeleteFunc(slices.Clone(t.Columns), func(c sqldb.TargetColumn) bool {
		return c.Generated || !slices.ContainsFunc(m.Plan.Written, func(written plugins.Column) bool { return written.Name == c.Name })
	})
}

// ComparedKey returns the columns by which a sync compares rows; none if the run does not compare.
func (m *Migrator) ComparedKey() ([]string, error) {
	if !m.Config.Syncs() {
		return nil, nil
	}
	p, err := m.LoadPlan()
	if err != nil || p == nil {
		return nil, err
	}
	return p.ComparedKey, nil
}

// SyncKey returns the indexes of the columns by which a sync compares rows; none if it does not.
func (m *Migrator) SyncKey() []int {
	if m.Plan == nil || m.Plan.ComparedKey == nil {
		return nil
	}
	return sqldb.KeyOf([][]string{m.Plan.ComparedKey}, m.Plan.Written)
}

// IsOwn reports whether weft has created the table before the run. p may be nil.
func (p *Plan) IsOwn() bool { return p != nil && p.Known != nil }

// CreatesTable reports whether the table was missing when the run was planned. p may be nil.
func (p *Plan) CreatesTable() bool { return p != nil && p.Creates }
