package cdc

// TableState is what the catalog says about a table. weft stores the digests with the position, and compares the table
// when one has changed. Each field may stay empty.
type TableState struct {
	// Unlogged says why the log never has all changes of the table, for example because it is a view.
	Unlogged string `json:"unlogged,omitempty"`
	// Remedy is the SQL or the step after which the log has all changes of an Unlogged table.
	Remedy string `json:"remedy,omitempty"`
	// Unordered says why two rows may have one key within a transaction, as with a deferrable constraint.
	Unordered string `json:"unordered,omitempty"`
	// Definition is a digest of the columns and keys.
	Definition string `json:"definition,omitempty"`
	// Storage is a digest that changes when rows may have changed without any trace in the log.
	Storage string `json:"storage,omitempty"`
	// Dependencies is a digest of other objects whose change can alter rows without a trace, such as the types of the columns.
	Dependencies string `json:"dependencies,omitempty"`
	// Facts are the parts of these digests that matter to a history, by names such as "column id".
	Facts map[string]Fact `json:"facts,omitempty"`
	// UniqueKeys has an id for each unique key, which changes if the key is dropped and created again. It is nil if the log
	// itself shows that.
	UniqueKeys []string `json:"unique_keys,omitempty"`
	// Identity names the columns that Change.Before has; nil for all.
	Identity []string `json:"identity,omitempty"`
	// Partitioning is nil unless a sync can follow the partitions that are added and dropped.
	Partitioning *Partitioning `json:"partitioning,omitempty"`
	// Cascades are the foreign keys by which a delete in another inspected table changes this one without a trace in the log.
	Cascades []Cascade `json:"-"`
}

// Fact is one part of a table whose change the log does not show as rows, such as a column or a partition.
type Fact struct {
	Digest string `json:"digest"`
	// Version changes with each ALTER of a column. That may have rewritten the table, which a TRUNCATE would hide.
	// It is empty if it is unknown.
	Version string `json:"version,omitempty"`
	// IsBlank says that adding this part has given no row a value.
	IsBlank bool `json:"blank,omitempty"`
	// IsFile says that TRUNCATE changes Digest.
	IsFile bool `json:"file,omitempty"`
}

// Cascade is a foreign key by which the source deletes or changes the rows of a child, without logging them.
type Cascade struct {
	Parent Table `json:"parent"`
	// Columns are in the child, and References in the parent.
	Columns    []string `json:"columns"`
	References []string `json:"references"`
	// SetsNull says that the child keeps its rows, with NULL in Columns.
	SetsNull bool `json:"sets_null,omitempty"`
}
