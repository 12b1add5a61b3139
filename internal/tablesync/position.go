package tablesync

import (
	"cmp"
	"context"
	"encoding/json"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/audit"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/decide"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// Position says how far a target has the changes of its source. It is only a shortcut: without a valid one, a sync compares.
type Position struct {
	// WhyInvalid says why the position must not be used.
	WhyInvalid string `json:"doubt,omitempty"`
	// IsInvalidByDirtyRows says that the reason is dirty rows, which the target lacks.
	IsInvalidByDirtyRows bool `json:"doubt_dirty,omitempty"`
	// Fingerprint is a digest of all that the position belongs to in the source and the job.
	Fingerprint string `json:"basis,omitempty"`
	// Newest has the largest value of the column in each source table, from before its rows were read; "" if it had none.
	Newest []string `json:"newest,omitempty"`
	// Log is set in place of Newest in a sync by log.
	Log LogCursor `json:"log,omitzero"`
	// Definition, Storage and Dependencies are digests of the source's table at that point of the log. If one changes,
	// the log may lack rows. Dependencies is empty if it is unknown.
	Definition   string `json:"definition,omitempty"`
	Storage      string `json:"storage,omitempty"`
	Dependencies string `json:"dependencies,omitempty"`
	// Partitioning lists the partitions of the table at the same point, if a stream can follow the maintenance of its partitions.
	Partitioning *cdc.Partitioning `json:"partitioning,omitempty"`
	// Snapshot names the transactions that the last comparison of a table without a key has seen; "" if it is unknown.
	Snapshot changelog.Snapshot `json:"view,omitempty"`
	// Compared is when the last sync that read all rows was planned.
	Compared time.Time `json:"compared,omitzero"`
	// StaleColumns names the columns that only the target has, for the runs in which the table is idle.
	StaleColumns []string `json:"stale,omitempty"`
	// Replays says that the source is a changelog.Replayer. An invalid position then keeps Log.At, so that lost changes are
	// noticed. Dirty rows leave it valid, because nobody can correct them in the source.
	Replays bool `json:"replays,omitempty"`
	// Inferred is what such a source has found out about its columns. It serves when its log has become empty.
	Inferred json.RawMessage `json:"inferred,omitempty"`

	// Schema describes the source table, and Written the columns that the last run has written. Together they can prove
	// that an ALTER has kept all values. Both are zero if they are unknown.
	Schema  changelog.StoredSchema `json:"schema,omitempty"`
	Written *WrittenColumns        `json:"written,omitempty"`
	// DirtyRows is nil unless a sync by log has left out rows that it must try again.
	DirtyRows *DirtyRows `json:"dirty,omitempty"`

	// LacksRows says that a table without a key has had dirty rows since its last comparison.
	LacksRows bool `json:"lacks_rows,omitempty"`
	// IsHandedOver says that a cut-over has stored the position for the way back. It has no Fingerprint, and holds for each
	// job that takes all rows as they are.
	IsHandedOver bool `json:"handed_over,omitempty"`

	// Audit is a copy from the record, in the result of Target.Position.
	Audit audit.State `json:"-"`
	// Former is the stored position, if the result of Target.Position is invalid.
	Former *Position `json:"-"`

	// missing is set in place of a position that the target has never had.
	missing decide.Reason
	// isSourceUnknown says that the record names no source. Its stale columns are unknown too.
	isSourceUnknown bool
}

// invalidated returns what is left of a position that must not be used. p may be nil.
func (p *Position) invalidated(why string) *Position {
	if p == nil || !p.Replays {
		return &Position{WhyInvalid: why}
	}
	return &Position{WhyInvalid: why, Replays: true, Inferred: p.Inferred, Log: LogCursor{At: p.Log.At}}
}

// LogCursor is the part of a Position that many tables share, so that one statement can move them all.
type LogCursor struct {
	// At is a cdc.Position.
	At string `json:"at"`
	// Job is a digest of the job. It is set when a whole run of that job has succeeded. The table needs no run while
	// it is the same, and the log has no change.
	Job string `json:"job"`
	// Seen is set with Job. It is a position after all that this run has read from the source, also with queries.
	Seen string `json:"seen,omitempty"`
	// IsExact says that a stream has left the tables exactly as they were at At, apart from the rows that it has looked up.
	IsExact bool `json:"exact,omitempty"`
	// Stream is the name of the StreamCursor while a stream has the table.
	Stream string `json:"stream,omitempty"`
}

// Position returns the stored position. It needs no plan.
func (t Target) Position(ctx context.Context) (Position, error) {
	if renewer, ok := t.renewer(); ok {
		base, err := findBase(ctx, renewer)
		return base.position, err
	}
	r, err := t.load(ctx)
	if err != nil {
		return Position{}, err
	}
	return t.positionIn(ctx, r)
}

func (t Target) positionIn(ctx context.Context, r loadedRecord) (Position, error) {
	if r.Position == nil {
		return missingPosition(decide.ReasonNoPosition), nil
	}
	if why, err := t.whyInvalid(ctx, r); why != "" || err != nil {
		left := r.Position.invalidated(why)
		left.Log.Stream, left.Audit = r.Position.Log.Stream, r.auditState()
		left.Former = pick.If(r.IsUnfinished, nil, r.Position)
		return *left, err
	}
	p := *r.Position
	p.isSourceUnknown, p.Audit = r.Source == nil, r.auditState()
	if r.IsUnfinished { // the table is not idle, because that run must be given up
		p.Log = LogCursor{At: p.Log.At}
	}
	return p, nil
}

func (t Target) whyInvalid(ctx context.Context, r loadedRecord) (string, error) {
	switch {
	case r.Position.WhyInvalid != "":
		return r.Position.WhyInvalid, nil
	case r.stored.IsEdited:
		return "another writer has changed the table", nil
	case t.info().CommitsRecord: // its rows cannot change without the record
		return "", nil
	}
	if identity, err := t.identity(ctx); identity != r.Identity || err != nil {
		return "the target was altered or created again", err
	}
	if hasRows, err := t.hasRows(ctx); !hasRows && !r.IsEmpty || err != nil {
		return "the target is empty", err
	}
	return "", nil
}

// RecordPlace names the list that has the record, and its entry there. Most targets are their own list. It does no I/O.
func (t Target) RecordPlace() (list, entry string) {
	if lister := t.writer.RecordLister; lister != nil {
		return lister.RecordPlace()
	}
	return t.info().Name, t.info().Name
}

// DescribeSource stores the present description of a source table whose rows have not changed. It changes nothing unless the
// position is still at the given one. It also stores Dependencies that were unknown.
func (t Target) DescribeSource(ctx context.Context, at string, part *changelog.Part) error {
	return t.updateIf(ctx, func(c LogCursor) bool { return c.At == at }, func(p *Position) {
		p.Dependencies = cmp.Or(p.Dependencies, part.Dependencies)
		p.Schema = part.Schema
	})
}

func (t Target) updateIf(ctx context.Context, isWanted func(LogCursor) bool, edit func(*Position)) error {
	return t.update(ctx, func(r *loadedRecord) error {
		if r.Position != nil && isWanted(r.Position.Log) && !r.stored.IsEdited {
			edit(r.Position)
		}
		return nil
	})
}

// invalidate lets the next sync compare the table.
func (t Target) invalidate(ctx context.Context, why string) error {
	return t.update(ctx, func(r *loadedRecord) error {
		if r.Position != nil {
			r.Position = r.Position.invalidated(why)
		}
		return nil
	})
}
