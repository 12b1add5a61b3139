package plugins

import "context"

// Migration says how far a run may change an existing table, so that it follows its source.
type Migration struct {
	// HasAllRows says that the source can deliver all rows again. A topic, an increment and a history cannot. Only then
	// may a writer that syncs or replaces its rows build the table anew.
	HasAllRows bool
	// Rebuild asks for that. It hands a table of the user to weft, and accepts the loss of what cannot be kept.
	Rebuild bool
	// Prune asks to drop the columns that weft has made, and that the source has lost.
	Prune bool
	// Table is the name by which --rebuild selects this table, for hints.
	Table string
	// CanConvert says that the source lacks rows, but that the run could read those of the table and write them again. It
	// is then planned a second time, with HasAllRows, if a column needs a type to which the table cannot change in place.
	CanConvert bool
}

// SchemaChanges say how a run changes the definition of an existing table.
type SchemaChanges struct {
	// Steps describe the changes, as in `column "a" is new`.
	Steps []string `json:"steps,omitempty"`
	// AddedColumns names the columns that these steps add. Only the planner reads it.
	AddedColumns []string `json:"-"`
	// OldNames has the added columns that seem to be renamed ones, each with the old names that it may have had. Only
	// the planner reads it.
	OldNames map[string][]string `json:"-"`
	// KeepsOldNames says that the old rows of the target lose the values of a column if that is renamed there. Only the
	// planner reads it.
	KeepsOldNames bool `json:"-"`
	// IsRebuilt says that the run builds the table anew.
	IsRebuilt bool `json:"rebuilt,omitempty"`
	// StaleColumns stay, although the source has lost them.
	StaleColumns []string `json:"stale_columns,omitempty"`
	// BetterTypes names the columns that keep the type of an earlier weft, although a new target would get another.
	BetterTypes []BetterType `json:"better_types,omitempty"`
	// ChosenTypes are the columns whose types the user has chosen, also in a new table. Only the planner reads it.
	ChosenTypes []ChosenType `json:"-"`
	// IsOwners says that weft has not made the table. NarrowColumns then names the columns of the source that Map would
	// widen in it, if they had Column.HasGrown. Only the planner reads these two.
	IsOwners      bool     `json:"-"`
	NarrowColumns []string `json:"-"`
}

// BetterType is a column that keeps its type until the user asks for a better one.
type BetterType struct {
	// Column is the name of the column. Type is its present type, and Better the type that a new target would get.
	Column string `json:"column"`
	Type   string `json:"type"`
	Better string `json:"better"`
	// Hint says how to get the better type.
	Hint string `json:"hint"`
	// Advice has the remedies of Hint as data.
	Advice Advice `json:"advice,omitzero"`
}

// ChosenType is a column whose type the user has chosen.
type ChosenType struct {
	SourceColumn string `json:"source_column"`
	Column       string `json:"column"`
	// Hint names the choice, and says how to end it. A run that fails shows it if the column has refused values.
	Hint string `json:"hint"`
	// Advice has the remedies of Hint as data.
	Advice Advice `json:"advice,omitzero"`
}

// TableKeeper is a SyncTarget that can find and drop other tables of its schema. The engine calls it on an unopened
// writer without a plan, for the tables that have vanished from the source.
type TableKeeper interface {
	// KeptPlace names the schema, and the writer's own table in it. It does no I/O.
	KeptPlace() (schema, table string)
	// KeptTables lists the existing tables of that schema that weft has created. It leaves out those that skip matches.
	KeptTables(ctx context.Context, skip func(table string) bool) ([]KeptTable, error)
	// RetireTable removes what weft has made that lets a table hold others back, such as its foreign keys. It may be repeated.
	RetireTable(ctx context.Context, table string) error
	// DropTable drops a table with its record. It may be repeated.
	DropTable(ctx context.Context, table string) error
}

// KeptTable is a table that weft has created. Record is its SyncRecord.Text.
type KeptTable struct{ Name, Record string }

// AbsenceProver is a reader whose server can tell a dropped table from one that the account may not see.
type AbsenceProver interface {
	// IsAbsent reports whether the reader's database certainly lacks a table, which need not be the reader's own.
	IsAbsent(ctx context.Context, schema, table string) (bool, error)
}
