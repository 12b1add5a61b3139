package plugins

import (
	"context"
	"encoding/json"
)

// Writer writes one attempt at a time. A value is used for many attempts, one
// after the other: Open, Write and Seal in turn, Open again; at last Close.
type Writer interface {
	// Open prepares to write the attempt's rows. held is the newest unit of this split that the target
	// has recorded (a database's checkpoint row), or nil. If it is newer than the journal, the attempt
	// continues after it.
	Open(ctx context.Context, a Attempt) (held *Manifest, err error)
	// Write writes the batch's rows. It may buffer them, but must not keep b or its memory. It
	// may replace values in b with those that it really writes (conversion, a replacement
	// policy). The engine hashes b after Write. A *RowErrors lists refused rows by index, with
	// their original values if Write changed them. All other rows are then written.
	Write(ctx context.Context, b *Batch) error
	// Seal makes every row written since the last seal survive this process
	// and describes them; the next Write starts a new unit. A unit without
	// rows is legal. For a file writer Seal closes files; for a database it
	// is the COMMIT of rows and checkpoint row together.
	Seal(ctx context.Context, u Unit) (Manifest, error)
	// Close frees everything. Unsealed rows never become visible. It may be called at any time,
	// twice, and without Open.
	Close() error
}

// UnitSizer is a writer that reports the size of the current unit, in bytes of the target. The
// engine uses it to decide when to seal. For other writers it uses the bytes read.
type UnitSizer interface {
	UnitBytes() int64
}

// BulkWriter is a writer that waits for its server at the end of each batch. The engine gives it
// larger batches in long splits, if it wants them.
type BulkWriter interface {
	WantsLargeBatches() bool
}

// Mapper chooses one target column for each source column, in the same order. Other writers
// get the source's columns unchanged. Findings report lossy or impossible conversions.
type Mapper interface {
	Map(ctx context.Context, source []Column) (target []Column, findings []Finding, err error)
}

// Committer is the part of a writer that acts once per run, before the first split and after
// the last. It also fences earlier generations. The ApplicationMaster calls it on a Writer
// that it never opens.
//
// The five methods are the steps of one protocol, so they form one interface.
type Committer interface {
	// Prepare makes what all attempts need (preSql, staging folder or table)
	// and may be repeated.
	Prepare(ctx context.Context) error
	// Fence makes the writes of earlier generations fail, except those of the adopted attempts.
	// Every generation calls it before it assigns work, even if the commit and its cleanup are
	// already done.
	Fence(ctx context.Context, generation int64, adopted []Attempt) error
	// Plan lists the operations that make the output of the accepted units
	// visible. It changes nothing. The list is written ahead, whole.
	Plan(ctx context.Context, units []Manifest) ([]Op, error)
	// Apply runs one operation of the plan. It may be repeated, also by a successor, and must
	// detect that the operation is already done.
	Apply(ctx context.Context, op Op) error
	// Abort removes what attempts of this run left. It is legal only while
	// no commit plan exists.
	Abort(ctx context.Context) error
}

// Op is one idempotent operation of a commit plan: data, so that it can be
// written ahead and repeated by a successor.
type Op struct {
	// Do names the operation, such as "rename".
	Do string `json:"do"`
	// Label describes it for users: "rename a/part-0 to b/part-0".
	Label string `json:"label"`
	// Output names the folder or table that the operation makes visible, for the run's summary.
	// It is empty for other operations.
	Output string `json:"output,omitempty"`
	// IsLong marks a statement whose time grows with the data. It gets a day, and a signal does not wait for it.
	IsLong bool `json:"long,omitempty"`
	// Data is the plugin's own description.
	Data json.RawMessage `json:"data,omitempty"`
}
