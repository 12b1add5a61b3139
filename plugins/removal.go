package plugins

import "context"

// Remover is a writer whose settings may remove rows that are in its target. An incremental job
// must read such rows again, and a run without rows warns of the removal.
type Remover interface {
	// Removes returns the zero Removal if the run only adds or changes rows. It does no I/O.
	Removes() Removal
	// CountRemoved returns how many rows or files the run would remove now. It may stop counting at
	// most. It returns -1 if it cannot tell, and changes nothing.
	CountRemoved(ctx context.Context, most int64) (int64, error)
}

// Removal says which existing rows a run removes.
type Removal struct {
	Extent Extent `json:"extent,omitempty"`
	// Key is the setting that causes it, such as "writeMode".
	Key string `json:"key,omitempty"`
	// Statements are the SQL statements that remove the rows, if there are any.
	Statements string `json:"statements,omitempty"`
	// Condition selects the rows of RemovesSome in the target, in SQL. It is empty if it is unknown.
	Condition string `json:"condition,omitempty"`
	// OnlyOld says that Condition has only upper bounds, such as day < '2026-01-01'.
	OnlyOld bool `json:"only_old,omitempty"`
}

// Extent says how much of its target a run removes. It is empty if the run removes nothing.
type Extent string

// The extents.
const (
	// RemovesAll: all rows of the table, index, folder or static partition.
	RemovesAll Extent = "all"
	// RemovesSome: the rows that statements select.
	RemovesSome Extent = "some"
	// RemovesPartitions: the partitions that get rows, which File.Partition names.
	RemovesPartitions Extent = "partitions"
	// RemovesOthers: the target keeps its rows, but takes the place of other targets behind an alias.
	RemovesOthers Extent = "others"
	// MayRemove: the job calls a procedure, whose effect is unknown.
	MayRemove Extent = "unknown"
)

// RemovalOf returns the Removal of any writer.
func RemovalOf(w Writer) Removal {
	if r, ok := As[Remover](w); ok {
		return r.Removes()
	}
	return Removal{}
}
