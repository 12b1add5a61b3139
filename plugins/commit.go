package plugins

import (
	"cmp"
	"context"
	"encoding/json"
	"iter"
	"time"
)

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
	// EnablesReread marks the operation after which a Rereader can read units that were uploads. A run that verifies
	// checksums reads them back before the next operation.
	EnablesReread bool `json:"enables_reread,omitempty"`
	// Changes is set in the operation that applies a sync.
	Changes *Changes `json:"changes,omitempty"`
	// Record is set by the engine if the target has SyncInfo.CommitsRecord: in that operation, or in the last one of a copy.
	Record *RecordChange `json:"record,omitempty"`
	// Identity is what Version.Load will return after the commit. A Renewer sets it beside Changes.
	Identity string `json:"identity,omitempty"`
	// Data is the plugin's own description.
	Data json.RawMessage `json:"data,omitempty"`
}

// Changes counts what a sync does to the rows of its target.
type Changes struct {
	// Inserted, Updated, Deleted and Unchanged count the rows of the target. A row that is only marked as deleted counts as deleted.
	Inserted  int64 `json:"inserted"`
	Updated   int64 `json:"updated"`
	Deleted   int64 `json:"deleted"`
	Unchanged int64 `json:"unchanged"`
}

// Plus returns the sum of two counts. nil stands for a run that is no sync.
func (c *Changes) Plus(d *Changes) *Changes {
	if c == nil || d == nil {
		return cmp.Or(c, d)
	}
	return &Changes{c.Inserted + d.Inserted, c.Updated + d.Updated, c.Deleted + d.Deleted, c.Unchanged + d.Unchanged}
}

// Guarantee is a level of delivery, as `weft plan` prints it.
type Guarantee string

// The levels.
const (
	// ExactlyOnce: after success the target holds each source row once,
	// whatever failed on the way.
	ExactlyOnce Guarantee = "exactly-once"
	// EffectivelyOnce: a row may be written twice, or its key may exist already. The result is
	// the same: one row for each key.
	EffectivelyOnce Guarantee = "effectively-once"
	// AtLeastOnce: rows of a unit that was under way when something failed
	// may be there twice.
	AtLeastOnce Guarantee = "at-least-once"
)

// NotebookUser is a Committer whose target cannot always tell which steps are done, such as a statement that
// commits by itself. The ApplicationMaster calls UseNotebook before any method of Committer.
type NotebookUser interface {
	UseNotebook(Notebook)
}

// Notebook holds notes: names that last as long as the run folder. All generations of a run share them, and a
// run that starts again has none. A name has only letters, digits, - and dots.
type Notebook interface {
	// Add stores a note durably. The error is fs.ErrExist if the note is there already.
	Add(ctx context.Context, name string) error
	// Has reports whether a note is there.
	Has(ctx context.Context, name string) (bool, error)
	// Remove removes a note, if it is there.
	Remove(ctx context.Context, name string) error
	// Path returns the empty file that is the note, for hints.
	Path(name string) string
}

// TargetRecorder is a writer that must remember the state of its target before the run, and
// cannot store it in the target.
type TargetRecorder interface {
	// Survey describes the target in a short text that only the plugin understands. It
	// is called while the plan is made, before Prepare, and changes nothing. The text is
	// part of the plan and comes back in Setup.Survey.
	Survey(ctx context.Context) (string, error)
}

// Cleaner is a Committer that keeps what its commit replaced in the target, such as the
// files that an overwrite moved away. `weft clean` calls it for old runs that have
// succeeded, on a value that was never opened. ops is the commit plan of the run: only
// the plugin that made it knows what it means.
type Cleaner interface {
	// Leftovers finds what the run keeps. It changes nothing.
	Leftovers(ctx context.Context, ops []Op) ([]Leftover, error)
	// Clean removes what Leftovers finds and nothing else. It may be repeated.
	Clean(ctx context.Context, ops []Op) error
}

// Leftover is one thing that a run keeps in its target.
type Leftover struct {
	// Path says where it is: a folder, a table.
	Path string
	// Files and Bytes are its size.
	Files int
	Bytes int64
	// Changed is when the newest part of it was changed.
	Changed time.Time
}

// ReplacedDiscarder is a writer whose sync moves the old files aside.
type ReplacedDiscarder interface {
	// DiscardReplaced removes those that a commit has replaced, unless somebody may need them. ops is the commit
	// plan, which has been applied. An error is only a warning, and weft clean tries again.
	DiscardReplaced(ctx context.Context, ops []Op) error
}

// StreamPlanner is a Committer that can plan without having all n units in memory, as a folder of files can.
type StreamPlanner interface {
	// PlanStream takes the place of Plan. The units have no order. The engine does not look through wrappers for it.
	PlanStream(ctx context.Context, units iter.Seq[Manifest], n int) ([]Op, error)
}
