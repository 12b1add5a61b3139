package tablesync

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

// A user can allow mass deletes in one table for good. The record of the table has that permission. A guard reads it when
// it is about to refuse, so a running stream needs no notice. Changing it touches neither the position nor the claim.
//
// In a series of days, the record of the newest day has the permission, and each commit passes it on.

// recordStore loads and swaps one record.
type recordStore interface {
	LoadRecord(ctx context.Context) (plugins.SyncRecord, error)
	SwapRecord(ctx context.Context, change plugins.RecordChange) error
}

// dayStore is the recordStore of one day of a series.
type dayStore struct {
	load func(context.Context, string) (plugins.SyncRecord, error)
	swap func(context.Context, string, plugins.RecordChange) error
	name string
}

func (d dayStore) LoadRecord(ctx context.Context) (plugins.SyncRecord, error) {
	return d.load(ctx, d.name)
}

func (d dayStore) SwapRecord(ctx context.Context, change plugins.RecordChange) error {
	return d.swap(ctx, d.name, change)
}

// permissionStore returns the place of the record that has the permission.
func (t Target) permissionStore(ctx context.Context) (recordStore, error) {
	series, err := t.seriesOf(ctx)
	if err != nil {
		return nil, err
	}
	for day, err := range series.Days(ctx) {
		store := dayStore{load: series.LoadRecord, swap: series.SwapRecord, name: day.Name}
		var r loadedRecord
		if err == nil {
			r, err = loadFrom(ctx, store)
		}
		if r.exists || err != nil {
			return store, err
		}
	}
	return t.plugin, nil
}

// MassDeletes is what the record of a table says about its guard.
type MassDeletes struct {
	AreAllowed bool
	// HasRecord is false before the first sync. A permission must not create the record, because that would let a sync
	// overwrite rows of any origin.
	HasRecord bool
}

// MassDeletes reads the permission. It needs no plan.
func (t Target) MassDeletes(ctx context.Context) (MassDeletes, error) {
	store, err := t.permissionStore(ctx)
	if err != nil {
		return MassDeletes{}, err
	}
	r, err := loadFrom(ctx, store)
	return MassDeletes{AreAllowed: r.AllowsMassDeletes, HasRecord: r.exists}, err
}

// swapTime is how long another run may take from reading a record to writing it.
const swapTime = 250 * time.Millisecond

// AllowMassDeletes gives the permission, or takes it back. It needs no plan.
func (t Target) AllowMassDeletes(ctx context.Context, isAllowed bool) error {
	for range maxSwaps {
		store, err := t.permissionStore(ctx)
		if err != nil {
			return err
		}
		wasStored := false
		err = updateIn(ctx, store, func(r *loadedRecord) error {
			if !r.exists {
				return fault.Fatal(plugins.ReasonGone, "sync it first", "%s has no record of a sync", t.info().Name)
			}
			wasStored, r.allowsMassDeletes = r.allowsMassDeletes == isAllowed, isAllowed
			return nil
		})
		list := t.writer.RecordLister
		if changer := t.writer.RecordChanger; changer != nil && list != nil && errors.Is(err, plugins.ErrRecordChanged) {
			_, entry := list.RecordPlace()
			return changer.ChangeRecords(ctx, permissionEdit(entry, isAllowed))
		}
		if list != nil || wasStored || err != nil {
			return err
		}
		// Most other targets cannot compare and swap in one step. So a run may overwrite the record that it has just read.
		if err := retry.Sleep(ctx, swapTime); err != nil {
			return err
		}
	}
	return plugins.ErrRecordChanged
}

// permissionEdit changes a record under its lock. A busy follower may replace the record between each read and its swap.
func permissionEdit(entry string, isAllowed bool) changelog.RecordEdit {
	return changelog.RecordEdit{Entries: []string{entry}, Change: func(text string) string {
		r, err := parseRecord(plugins.SyncRecord{Text: text})
		if err != nil || !r.exists {
			return text
		}
		r.allowsMassDeletes = isAllowed
		return r.text()
	}}
}

// load returns the record that a run changes. The record of a day gets the permission of its series.
func (r *Run) load(ctx context.Context) (loadedRecord, error) {
	now, err := r.Target.load(ctx)
	if err != nil || r.plan.Selection == nil {
		return now, err
	}
	found, err := r.MassDeletes(ctx)
	now.allowsMassDeletes = found.AreAllowed
	return now, err
}

// RefuseMassDelete returns the reason for which a table leaves its stream; nil if its record allows mass deletes. oldRows
// is its size before the changes.
func RefuseMassDelete(ctx context.Context, cursor StreamCursor, entry string, oldRows int64) error {
	var r loadedRecord
	switch c := cursor.(type) {
	case *listedCursor:
		text, err := c.list.Get(ctx, entry)
		if err != nil {
			return err
		}
		if r, err = parseRecord(plugins.SyncRecord{Text: text}); err != nil {
			return err
		}
	case *ownCursor:
		err := c.update(ctx, func(now *loadedRecord) error {
			r = *now
			return nil
		})
		if err != nil {
			return err
		}
		if !r.AllowsMassDeletes { // a keyed store has the new rows already, and they must not make the deletes look small
			c.oldRows = oldRows
		}
	}
	if r.AllowsMassDeletes {
		return nil
	}
	return errors.New("the log deletes most of its rows")
}

var (
	// shellWord matches one word as job.ShellWord writes it.
	shellWord = lazyregexp.New(`(?:[^ '\\]|\\.|'[^']*')+`)
	plainName = lazyregexp.New(`^\w+$`)
	// targetFlag matches the flags of weft sync that weft mass-delete takes too, because they may decide where the target is.
	targetFlag = lazyregexp.New(`^'?--(as|partition|format|single-file|key|query|reader|writer|setting|name)\b(=|$)`)
	// groupingFlag matches the flags with which --table may select other tables than the one with that name in the summary.
	groupingFlag = lazyregexp.New(`^'?--(schema|merge)\b`)
)

// allowCommand returns the command line that allows mass deletes in the table of a job.
func allowCommand(spec *job.Spec) remedy.Remedy {
	const verb = "mass-delete allow"
	var table []string
	if spec.Table != nil {
		table = []string{"--table", job.ShellWord(spec.Table.Name)}
	}
	arguments, isBuilt := strings.CutPrefix(spec.Arguments, job.SyncArgument)
	words := shellWord().FindAllString(arguments, -1)
	if !isBuilt || len(words) < 2 || spec.Table != nil && !plainName().MatchString(spec.Table.Name) {
		return spec.Remedy(verb, table...)
	}
	command := []string{verb, words[0], words[1]}
	for i := 2; i < len(words); i++ {
		switch {
		case groupingFlag().MatchString(words[i]):
			return spec.Remedy(verb, table...)
		case targetFlag().MatchString(words[i]):
			command = append(command, words[i])
		case words[i] == "-p" && i+1 < len(words):
			command = append(command, words[i:i+2]...)
		}
	}
	return remedy.Command(append(command, table...)...)
}
