package sqlwrite

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

var _ rowsync.LogTarget = (*Writer)(nil)

// isLogged reports whether the run gets the rows that the log of its source has changed.
func (w *Writer) isLogged() bool { return w.isRecent() && w.plan.Position.Next.Log.At != "" }

// SyncKey implements rowsync.LogTarget.
func (m *Mapper) SyncKey() []int {
	if m.plan == nil || m.plan.ComparedKey == nil {
		return nil
	}
	return keyOf([][]string{m.plan.ComparedKey}, m.plan.Written)
}

// UseChangedKeys implements rowsync.LogTarget.
func (w *Writer) UseChangedKeys(keys rowsync.ChangedKeys) { w.changedKeys = keys }

// PositionPlace implements rowsync.LogTarget.
func (w *Writer) PositionPlace() (list, entry string) {
	r := w.endpoint.Resources(w.Config.Session)[0]
	return fmt.Sprint(r.Servers, r.Database, r.Schemas), w.Target.Name
}

// MoveLogMarks implements rowsync.LogTarget.
func (w *Writer) MoveLogMarks(ctx context.Context, entries []string, from, to rowsync.LogMark) error {
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	before, _ := json.Marshal(from) // strings always marshal
	after, _ := json.Marshal(to)    // so do these
	for names := range slices.Chunk(entries, keysPerStatement) {
		values := []any{string(before), string(after)}
		for _, name := range names {
			values = append(values, name)
		}
		statement := "UPDATE {} SET {position} = REPLACE({position}, ?, ?) WHERE {name} IN (?" + strings.Repeat(", ?", len(names)-1) + ")"
		err := DefaultBackoff().Do(ctx, w.System.IsLockConflict, func() error {
			_, err := s.Exec(ctx, w.inOwnTable(SyncedTable, statement), values...)
			return err
		})
		if err != nil {
			return w.System.WrapError("store the positions in "+SyncedTable, err)
		}
	}
	return nil
}

// AddDependencies implements rowsync.LogTarget.
func (w *Writer) AddDependencies(ctx context.Context, at rowsync.LogMark, dependencies string) error {
	s, err := w.Connect(ctx)
	if err != nil {
		return err
	}
	text, _, err := w.creatorOn(s).readPosition(ctx)
	var stored storedPosition
	if err != nil || json.Unmarshal([]byte(text), &stored) != nil || !stored.AddDependencies(at, dependencies) {
		return err
	}
	err = w.setPosition(ctx, s, "{name} = ? AND {position} = ?", stored.text(), w.Target.Name, text)
	return w.System.WrapError("store the position in "+SyncedTable, err)
}

// eachChanged is targetRows.each for the keys that the log has changed. r reads the columns of the key. A server may also
// find other keys, such as those in another case, so visit gets the normalized ones that were asked for.
func (w *Writer) eachChanged(ctx context.Context, r *targetRows, visit func(b *plugins.Batch, asked map[string]bool) error) error {
	var from, to []plugins.Column
	for _, i := range w.SyncKey() {
		from, to = append(from, w.Setup.Columns[i]), append(to, w.plan.Written[i])
	}
	convert, err := plugins.NewBatchConverter(from, to, w.Setup.Zone)
	if err != nil {
		return err
	}
	var refused plugins.Refusals // the target cannot have such a key
	var key []byte
	asked, normalized := map[string]bool{}, map[string]string{}
	return w.changedKeys(ctx, func(b *plugins.Batch) error {
		refused.Reset(b.Rows)
		convert.Convert(b, &refused)
		var all []string
		clear(normalized)
		for row, settled, stored := 0, r.Settled(b), r.padded(b, to); row < b.Rows; row++ {
			if refused.Has(row) {
				continue
			}
			key = r.key.Append(key[:0], stored, row)
			text := string(key)
			if all, key = append(all, text), r.key.Append(key[:0], settled, row); string(key) != text {
				normalized[text] = string(key)
			}
		}
		for keys, condition := range r.conditionsFor(all) {
			clear(asked)
			for _, key := range keys {
				asked[cmp.Or(normalized[key], key)] = true
			}
			if err := r.each(ctx, condition, func(b *plugins.Batch) error { return visit(b, asked) }); err != nil {
				return err
			}
		}
		return nil
	})
}

// padded returns keys with the padding by which each server finds them: a BINARY has all its zeros, and a CHAR no spaces.
func (r *targetRows) padded(b *plugins.Batch, columns []plugins.Column) *plugins.Batch {
	view := &plugins.Batch{Rows: b.Rows, Columns: slices.Clone(b.Columns)}
	for c, form := range r.forms {
		if form != WithoutSpacePadding && form != WithoutZeroPadding {
			continue
		}
		from, to := &b.Columns[c], plugins.Vector{}
		to.Reset(from.Kind)
		for row := range b.Rows {
			if from.IsNull(row) {
				to.AppendNull()
				continue
			}
			end := len(to.Data) + columns[c].Length
			for to.Data = form.append(to.Data, from, row); form == WithoutZeroPadding && len(to.Data) < end; {
				to.Data = append(to.Data, 0)
			}
			to.EndValue()
		}
		view.Columns[c] = to
	}
	return view
}

// checkLoggedDeletes refuses a mass delete. It counts the rows of a large table only as far as it must.
func (w *Writer) checkLoggedDeletes(ctx context.Context, s Session, d *difference) error {
	if !w.Config.Sync.MayRefuseDeletes(d.Deleted) {
		return nil
	}
	some := w.System.Limit("SELECT 1 AS one FROM "+w.quoted(w.Target)+" WHERE "+d.target.isLive, int(2*d.Deleted))
	rows, err := queryNumber(ctx, s, "SELECT COUNT(*) FROM ("+some+") counted")
	if err != nil {
		return err
	}
	return w.Config.Sync.CheckDeletes("table "+w.Target.String(), d.Deleted, rows)
}

// compareNextTime follows a failure to apply the log. The same changes would fail again, as in a target that was edited.
func (w *Writer) compareNextTime(ctx context.Context, s Session, failure error) error {
	if failure == nil || !w.isLogged() || ctx.Err() != nil || plugins.ClassOf(w.System.WrapError("", failure)) == plugins.Transient {
		return failure
	}
	doubt := storedPosition{Position: rowsync.Position{Doubt: "the last sync could not apply the changes of the log"}}
	if err := w.setPosition(ctx, s, "{name} = ? AND {position} = ?", doubt.text(), w.Target.Name, w.takenPosition()); err != nil {
		return errors.Join(failure, err)
	}
	return failure
}
