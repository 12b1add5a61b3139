package ledger

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// format is the version of the head. Raise it for a change that an older weft would misread.
const format = 1

// The limits of the head. Older loads move into the archive, so the work of a load does not grow with their number.
const (
	maxEnded      = 30
	maxUnfinished = 100
	maxHeadBytes  = 512 << 10
	// MaxSavedBytes limits Load.Saved.
	MaxSavedBytes = 192 << 10
)

// Ledger has the loads of one table, or of one folder with its partitions.
type Ledger struct {
	Store Store
	// Table is Home.Table.
	Table string
}

// Head has the recent loads of a ledger.
type Head struct {
	Format int `json:"format"`
	// ID is random. It tells this ledger from one that was lost. It is empty until the first change.
	ID string `json:"id,omitempty"`
	// Number counts the changes. It orders them without a clock.
	Number int64 `json:"number"`
	// Loads are in the order of their last changes.
	Loads []Load `json:"loads"`
	// Archived counts the loads that have left the head.
	Archived int64 `json:"archived,omitempty"`
	// HasCopies says that some load was no sync of a whole table. Without the ledger, its run id could load its rows a second
	// time, or its part would have no record.
	HasCopies bool `json:"copies,omitempty"`
	// Memories begin with that of the job which has loaded last.
	Memories []Memory `json:"memories,omitempty"`
	// Answers begin with the newest.
	Answers []Answer `json:"answers,omitempty"`
	// Questions are those that wait for an answer, the newest first.
	Questions []OpenQuestion `json:"questions,omitempty"`
	// Refreshed is when Ledger.Refresh has last written all texts. IsIncomplete says that it has missed one.
	Refreshed    time.Time `json:"refreshed,omitzero"`
	IsIncomplete bool      `json:"incomplete,omitempty"`

	revision int64
}

// NamePrefix begins the name of each text of the ledger in its Store.
func (l Ledger) NamePrefix() string {
	if l.Table == "" {
		return ""
	}
	return Digest(l.Table) + "-"
}

// HeadName is the name of the head in the Store.
func (l Ledger) HeadName() string { return l.NamePrefix() + headName }

// Read returns the head, which is empty for a target without loads.
func (l Ledger) Read(ctx context.Context) (*Head, error) {
	h := &Head{Format: format}
	revision, err := Get(ctx, l.Store, l.HeadName(), h)
	if err != nil {
		return nil, err
	}
	if h.Format > format {
		return nil, fault.Fatal(plugins.ReasonConfig, "use the version of weft that has loaded the target last",
			"the ledger in %s has format %d, and this weft knows %d", l.Store.Place(), h.Format, format)
	}
	h.revision = revision
	return h, nil
}

// Write replaces the head that Read has returned. It returns ErrChanged if another run was faster.
func (l Ledger) Write(ctx context.Context, h *Head) error {
	h.ID = cmp.Or(h.ID, rand.Text()[:12])
	if err := l.archive(ctx, h.takeOldLoads(), h); err != nil {
		return err
	}
	return Put(ctx, l.Store, l.HeadName(), h, h.revision)
}

// Update calls change with the newest head until the result is stored. It stores nothing unless change has raised Head.Number.
func (l Ledger) Update(ctx context.Context, change func(*Head) error) error {
	for {
		h, err := l.Read(ctx)
		if err != nil {
			return err
		}
		before := h.Number
		if err := change(h); err != nil || h.Number == before {
			return err
		}
		if err := l.Write(ctx, h); !errors.Is(err, ErrChanged) {
			return err
		}
	}
}

// UntilStored repeats a change for as long as it returns ErrChanged.
func UntilStored(change func() error) error {
	for {
		if err := change(); !errors.Is(err, ErrChanged) {
			return err
		}
	}
}

// Get reads a value that Put has stored. It leaves the value as it is if there is none.
func Get(ctx context.Context, s Store, name string, value any) (revision int64, _ error) {
	text, revision, err := s.Get(ctx, name)
	if err != nil {
		return 0, err
	}
	err = Unpack(text, value)
	if text == "" && revision > 0 {
		err = errors.New("it is empty")
	}
	if err != nil {
		return 0, fault.Fatal(plugins.ReasonChanged, "restore it from a backup. Or delete it, after which a repeated run id loads its rows again",
			"the entry %s of the ledger in %s is damaged: %v", name, s.Place(), err)
	}
	return revision, nil
}

// Put stores a value by compare-and-set.
func Put(ctx context.Context, s Store, name string, value any, revision int64) error {
	text, err := Pack(value)
	if err != nil {
		return err
	}
	return s.Put(ctx, name, text, revision)
}

// Put makes a load the newest entry. It replaces the entry of the same ID, unless that has committed.
func (h *Head) Put(load Load, now time.Time) {
	h.Number++
	h.HasCopies = h.HasCopies || load.Mode != Sync || load.Part != ""
	if load.State == Committed {
		h.closeQuestions(func(q OpenQuestion) bool { return q.Series == load.Series && q.Part == load.Part })
	}
	load.Number = h.Number
	load.Changed = now.UTC()
	isReplaced := func(old Load) bool { return old.ID == load.ID && old.State != Committed }
	h.Loads = append(slices.DeleteFunc(slices.Clone(h.Loads), isReplaced), load)
}

// takeOldLoads removes the loads that are beyond the limits of the head, and returns them in their order.
func (h *Head) takeOldLoads() (old []Load) {
	const entryBytes, scopeBytes = 400, 24
	sizeOf := func(l Load) int { return entryBytes + len(l.Saved) + len(l.Selection) + scopeBytes*len(l.Overwrites) }
	var bytes, unfinished int
	for _, l := range h.Loads {
		bytes += sizeOf(l)
		if l.IsUnfinished() {
			unfinished++
		}
	}
	take := func(isUnfinished bool, count, limit int) {
		h.Loads = slices.DeleteFunc(h.Loads, func(l Load) bool {
			hasRoom := count <= limit && bytes <= maxHeadBytes
			if hasRoom || l.IsUnfinished() != isUnfinished || l.Number == h.Number {
				return false
			}
			count--
			bytes -= sizeOf(l)
			old = append(old, l)
			return true
		})
	}
	take(false, len(h.Loads)-unfinished, maxEnded)
	take(true, unfinished, maxUnfinished)
	h.Archived += int64(len(old))
	return old
}

// Newest returns the newest entry with an ID; nil if there is none.
func Newest(loads []Load, id string) (newest *Load) {
	for i, l := range loads {
		if l.ID == id && (newest == nil || l.Number > newest.Number) {
			newest = &loads[i]
		}
	}
	return newest
}
