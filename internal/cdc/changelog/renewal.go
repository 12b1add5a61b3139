package changelog

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/internal/support/spill"
	"github.com/weft-hadoop/weft/internal/tablesync/rowkey"
	"github.com/weft-hadoop/weft/plugins"
)

// KeptPlan says which earlier rows a sync by log writes again, into a target that cannot change single rows.
type KeptPlan struct {
	// Version is the name of a plugins.Version, and Rows what its record counts.
	Version string `json:"version"`
	Rows    int64  `json:"rows"`
	// Key has the indexes of the written columns that identify a row. Without a key, all earlier rows stay.
	Key []int `json:"key"`
	// FirstSplit is the id of the first split of these rows. The earlier ones have the changes.
	FirstSplit int `json:"first_split"`
}

// Has reports whether a split has earlier rows. p may be nil.
func (p *KeptPlan) Has(split int) bool { return p != nil && split >= p.FirstSplit }

// KeptRowsError returns the error of a sync that cannot take over the rows of the last one. op may be empty.
func KeptRowsError(class plugins.Class, reason plugins.Reason, op string, cause error) error {
	return &plugins.Error{Class: class, Reason: reason, Op: op, Hint: "sync again: that reads the table from the source", Err: keptRowsCause{cause}}
}

type keptRowsCause struct{ error }

func (c keptRowsCause) Unwrap() error { return c.error }

// IsAboutKeptRows reports whether err has a KeptRowsError in its chain.
func IsAboutKeptRows(err error) bool { return errors.As(err, new(keptRowsCause)) }

// Renewal is the reader of such a sync. Its first split has the changed rows. The others have the rows of the version,
// without those whose keys the log has changed. These count as filtered.
//
// So the splits are independent: each slot needs only the changed keys, and no row is sorted or moved between slots.
type Renewal struct {
	o       RenewalOptions
	changes plugins.Reader
	kept    plugins.Reader // nil before its first split
	isKept  bool           // the open split has earlier rows

	changed *spill.Set // nil if the log changes no earlier row
	key     rowkey.Key
	text    []byte
	gone    []int
	spare   plugins.Vector
}

// RenewalOptions describe a Renewal.
type RenewalOptions struct {
	Plan KeptPlan
	// Columns describes the changes, and Target describes the earlier rows.
	Columns, Target []plugins.Column
	Zone            *time.Location
	// NewChanges makes a reader that has a ChangeReader. NewKept is plugins.Renewer.ReadVersion.
	NewChanges func() (plugins.Reader, error)
	NewKept    func(context.Context) (plugins.Reader, error)
	// KeepsDirtyRows lets a row keep its old version if the reader refuses its last change.
	KeepsDirtyRows bool
}

// KeptConverter is a result of NewKept whose rows have other types than RenewalOptions.Target. Read converts only their key.
type KeptConverter interface {
	// ConvertKept converts the other columns. It does not get the rows that changes replace.
	ConvertKept(b *plugins.Batch) error
}

// NewRenewal does no I/O.
func NewRenewal(o RenewalOptions) (plugins.Reader, error) {
	changes, err := o.NewChanges()
	if err != nil {
		return nil, err
	}
	r := &Renewal{o: o, changes: changes}
	for _, i := range o.Plan.Key {
		r.key = append(r.key, rowkey.KeyColumn{Index: i, Scale: timeDigits})
	}
	return r, nil
}

// timeDigits keeps all fractional seconds of a key.
const timeDigits = 6

// Unwrap returns the reader of the changes; see plugins.As.
func (r *Renewal) Unwrap() plugins.Reader { return r.changes }

// Open implements plugins.Reader.
func (r *Renewal) Open(ctx context.Context, split plugins.Split, from plugins.Position) (err error) {
	r.isKept = r.o.Plan.Has(split.ID)
	if !r.isKept {
		return r.changes.Open(ctx, split, from)
	}
	if r.kept == nil {
		if err := r.loadChangedKeys(ctx); err != nil {
			return err
		}
		if r.kept, err = r.o.NewKept(ctx); err != nil {
			return err
		}
	}
	return r.blameKept(r.kept.Open(ctx, split, from))
}

// blameKept leaves the failures as they are that would also keep a run from writing. A conversion has no other
// source for its rows.
func (r *Renewal) blameKept(err error) error {
	_, isConversion := r.kept.(KeptConverter)
	isOfSite := slices.Contains([]plugins.Reason{plugins.ReasonAuth, plugins.ReasonUnreachable}, plugins.ReasonOf(err))
	if err == nil || err == io.EOF || isOfSite || isConversion || errors.Is(err, context.Canceled) {
		return err
	}
	return KeptRowsError(plugins.ClassOf(err), plugins.ReasonOf(err), "read the rows of the last sync", err)
}

// pauser returns nil unless the reader of the open split can pause. A writer may wait for its lock, as in SQLite.
func (r *Renewal) pauser() plugins.Pauser {
	open := r.changes
	if r.isKept {
		open = r.kept
	}
	pauser, _ := plugins.As[plugins.Pauser](open)
	return pauser
}

// Patience implements plugins.Pauser.
func (r *Renewal) Patience() time.Duration {
	if pauser := r.pauser(); pauser != nil {
		return pauser.Patience()
	}
	return 0
}

// Pause implements plugins.Pauser.
func (r *Renewal) Pause(ctx context.Context) error {
	if pauser := r.pauser(); pauser != nil {
		return pauser.Pause(ctx)
	}
	return nil
}

// loadChangedKeys converts the keys as the writer has converted those of the earlier rows.
func (r *Renewal) loadChangedKeys(ctx context.Context) (err error) {
	reader, err := r.o.NewChanges()
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, reader.Close()) }()
	changes, _ := plugins.As[*ChangeReader](reader) // NewChanges promises one
	if changes.plan.Changes == 0 || changes.plan.IsAppend() {
		return nil
	}
	if r.o.KeepsDirtyRows {
		if err := readChanges(ctx, reader, r.o.Columns); err != nil {
			return err
		}
	}
	var written []plugins.Column
	var key rowkey.Key
	for n, i := range r.o.Plan.Key {
		written = append(written, r.o.Target[i])
		key = append(key, rowkey.KeyColumn{Index: n, Scale: timeDigits})
	}
	convert, err := special.NewBatchConverter(changes.KeyColumns(), written, plugins.Setup{Zone: r.o.Zone})
	if err != nil {
		return err
	}
	r.closeChangedKeys()
	if r.changed, err = spill.NewSet(2 * changes.plan.Changes); err != nil { // an update may have two keys
		return err
	}
	var refused plugins.Refusals
	return changes.ChangedKeys(ctx, func(keys *plugins.Batch) error {
		refused.Reset(keys.Rows)
		convert.Convert(keys, &refused)
		for row := range keys.Rows {
			if refused.Has(row) { // no earlier row can have this key
				continue
			}
			r.text = key.Append(r.text[:0], keys, row)
			if err := r.changed.Add(r.text); err != nil {
				return err
			}
		}
		return nil
	})
}

// Read implements plugins.Reader.
func (r *Renewal) Read(ctx context.Context, b *plugins.Batch) error {
	if !r.isKept {
		return r.changes.Read(ctx, b)
	}
	if err := r.kept.Read(ctx, b); err != nil {
		return r.blameKept(err)
	}
	if len(b.Refused) > 0 {
		return r.blameKept(&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonMismatch, Err: fmt.Errorf("a row is dirty (%s)", b.Refused[0].Code)})
	}
	if err := r.removeChanged(b); err != nil {
		return err
	}
	if converter, ok := r.kept.(KeptConverter); ok {
		return converter.ConvertKept(b)
	}
	return nil
}

// readChanges lets the ChangeReader in a reader find out which changes it refuses.
func readChanges(ctx context.Context, reader plugins.Reader, columns []plugins.Column) error {
	err := reader.Open(ctx, plugins.Split{Data: []byte("{}")}, "")
	for b := plugins.NewBatch(columns); err == nil; b.Reset(columns) {
		err = reader.Read(ctx, b)
	}
	if err == io.EOF {
		return nil
	}
	return err
}

func (r *Renewal) removeChanged(b *plugins.Batch) error {
	if r.changed == nil {
		return nil
	}
	r.gone = r.gone[:0]
	for row := range b.Rows {
		r.text = r.key.Append(r.text[:0], b, row)
		if isChanged, err := r.changed.Has(r.text); err != nil {
			return fmt.Errorf("look a key up among the changed ones: %w", err)
		} else if isChanged {
			r.gone = append(r.gone, row)
		}
	}
	r.removeGone(b)
	return nil
}

// removeGone copies the ranges between the changed rows.
func (r *Renewal) removeGone(b *plugins.Batch) {
	if len(r.gone) == 0 {
		return
	}
	for i := range b.Columns {
		v := &b.Columns[i]
		if v.Text {
			r.spare.ResetText(v.Kind)
		} else {
			r.spare.Reset(v.Kind)
		}
		from := 0
		for _, row := range r.gone {
			r.spare.AppendRange(v, from, row)
			from = row + 1
		}
		r.spare.AppendRange(v, from, b.Rows)
		*v, r.spare = r.spare, *v
	}
	b.Rows -= len(r.gone)
	b.Filtered += int64(len(r.gone))
}

func (r *Renewal) closeChangedKeys() {
	if r.changed != nil {
		_ = r.changed.Close() // its file has no name
	}
	r.changed = nil
}

// Close implements plugins.Reader.
func (r *Renewal) Close() error {
	r.closeChangedKeys()
	err := r.changes.Close()
	if r.kept != nil {
		err = errors.Join(err, r.kept.Close())
	}
	r.kept = nil
	return err
}
