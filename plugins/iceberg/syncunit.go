package iceberg

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"uuid"

	"github.com/RoaringBitmap/roaring/v2/roaring64"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A slot compares each unit of a full sync with the old files whose key bounds it meets. It keeps only the rows that the
// table must get, and notes which old rows it has found. If all units were compared with the snapshot that is still
// current, the master only adds these notes up. Otherwise it compares all rows itself, and reads the dropped ones from the
// old files in which they were found.

// maxOldRowsPerRow keeps the cost linear when the rows come in no order, so that each unit meets all files.
const maxOldRowsPerRow, oldRowsWorthReading = 8, 2_000_000

// unitFindings is the content of the file that a compared unit leaves in the folder of the run.
type unitFindings struct {
	// Changes counts no inserted rows.
	Changes plugins.Changes `json:"changes"`
	// Rewritten counts the rows that the unit has written in place of old ones. DroppedSum adds the hashes of those that it has not.
	Rewritten  int64       `json:"rewritten"`
	DroppedSum uint64      `json:"dropped_sum,string"`
	Files      []foundRows `json:"files"`
}

// foundRows are rows of an old file, as Roaring bitmaps. Equal ones stay, and Replaced ones must go.
type foundRows struct {
	Path     string `json:"path"`
	Equal    []byte `json:"equal"`
	Replaced []byte `json:"replaced"`
}

// compareUnit returns the files that take the place of those of a unit, and the name of its findings. That is empty if the
// unit is left to the master.
func (w *writer) compareUnit(ctx context.Context, fresh []entry) (needed []entry, findings string, _ error) {
	d := w.design
	base := d.snapshot(w.survey.Snapshot)
	if !w.config.syncs() || w.sync.Reads != plugins.ReadsAllRows || d.key == nil || d.isRebuilt() || base == nil {
		return fresh, "", nil
	}
	c, _, err := w.newComparison(ctx, fresh, base)
	if err != nil {
		return nil, "", err
	}
	defer c.rows.Close()
	c.deletions.IsOff = true
	c.wantOnlyDelivered()
	if err := c.addFresh(ctx); err != nil || !c.isWorthComparing() {
		return fresh, "", err
	}
	if err := c.compareOld(ctx); err != nil {
		return nil, "", err
	}
	found, err := c.findings()
	if err != nil {
		return nil, "", err
	}
	if needed, err = c.writeChangedRows(ctx, fresh); err != nil {
		return nil, "", err
	}
	for _, e := range fresh {
		if !slices.ContainsFunc(needed, func(n entry) bool { return n.Path == e.Path }) && err == nil {
			err = w.RemoveAll(ctx, e.Path)
		}
	}
	if err != nil {
		return nil, "", err
	}
	findings = uuid.NewV4().String() + ".json"
	return needed, findings, w.WriteFile(ctx, w.runFolder(d.metadata)+"/"+findings, []byte(jsonOf(found)))
}

func (c *comparison) isWorthComparing() bool {
	var freshRows, oldRows int64
	for i, task := range c.scan.Tasks {
		if i < c.fresh {
			freshRows += task.Rows
		} else if !c.isSkipped(task) {
			oldRows += task.Rows
		}
	}
	return oldRows <= max(maxOldRowsPerRow*freshRows, oldRowsWorthReading)
}

// findings also moves the equal rows out of the old files that the commit would fold, so that this is done in the slots.
func (c *comparison) findings() (found unitFindings, err error) {
	found = unitFindings{Changes: c.changes, Rewritten: c.changes.Updated}
	found.Changes.Inserted = 0
	for i := c.fresh; i < len(c.files); i++ {
		f := &c.files[i]
		if f.changed.IsEmpty() && f.equal.IsEmpty() {
			continue
		}
		equal, replaced := f.equal, f.changed
		if !f.changed.IsEmpty() && c.isWorn(i) {
			found.Rewritten += int64(equal.GetCardinality())
			f.copied = equal
			equal, replaced = roaring64.New(), roaring64.Or(equal, replaced)
		} else {
			found.DroppedSum += f.equalSum
		}
		rows := foundRows{Path: c.scan.Tasks[i].Path}
		if rows.Equal, err = bytesOf(equal); err != nil {
			return found, err
		}
		if rows.Replaced, err = bytesOf(replaced); err != nil {
			return found, err
		}
		found.Files = append(found.Files, rows)
	}
	return found, nil
}

func bytesOf(rows *roaring64.Bitmap) ([]byte, error) {
	rows.RunOptimize()
	return rows.ToBytes()
}

// slotFindings are those of all units of a run.
type slotFindings struct {
	unitFindings
	// isComplete says that each unit was compared, and that no old row was found twice.
	isComplete bool
	// equal and replaced have the rows of each old file. borrowed has the equal ones of each unit apart, because a key
	// that two units have must be seen twice.
	equal, replaced map[string]*roaring64.Bitmap
	borrowed        []borrowedRows
}

type borrowedRows struct {
	path string
	rows *roaring64.Bitmap
}

func (w *writer) loadFindings(ctx context.Context, units []plugins.Manifest) (*slotFindings, error) {
	all := &slotFindings{isComplete: true, equal: map[string]*roaring64.Bitmap{}, replaced: map[string]*roaring64.Bitmap{}}
	for _, unit := range units {
		name := storeOf(unit).findings
		if name == "" {
			all.isComplete = all.isComplete && len(unit.Files) == 0
			continue
		}
		location := w.runFolder(w.design.metadata) + "/" + name
		text, err := w.ReadFile(ctx, location)
		if err != nil {
			return nil, err
		}
		if err := all.add(text); err != nil {
			return nil, fault.Fatal(plugins.ReasonGone, remedy.Hint("%s", remedy.NewRun), "%s is damaged: %v", location, err)
		}
	}
	all.isComplete = all.isComplete && len(all.equal) > 0 && w.design.Current == w.survey.Snapshot
	return all, nil
}

func (all *slotFindings) add(text []byte) error {
	var unit unitFindings
	if err := json.Unmarshal(text, &unit); err != nil {
		return err
	}
	all.Changes = *all.Changes.Plus(&unit.Changes)
	all.Rewritten += unit.Rewritten
	all.DroppedSum += unit.DroppedSum
	for _, f := range unit.Files {
		equal, replaced := roaring64.New(), roaring64.New()
		if err := errors.Join(equal.UnmarshalBinary(f.Equal), replaced.UnmarshalBinary(f.Replaced)); err != nil {
			return err
		}
		if all.equal[f.Path] == nil {
			all.equal[f.Path], all.replaced[f.Path] = roaring64.New(), roaring64.New()
		}
		if roaring64.Or(equal, replaced).Intersects(roaring64.Or(all.equal[f.Path], all.replaced[f.Path])) {
			all.isComplete = false
		}
		all.equal[f.Path].Or(equal)
		all.replaced[f.Path].Or(replaced)
		if !equal.IsEmpty() {
			all.borrowed = append(all.borrowed, borrowedRows{f.Path, equal})
		}
	}
	return nil
}

// borrowedFiles returns the old file of each of borrowed.
func (w *writer) borrowedFiles(ctx context.Context, found *slotFindings) (files []entry, _ error) {
	if len(found.borrowed) == 0 {
		return nil, nil
	}
	old, err := w.liveFiles(ctx, w.design.metadata, w.design.snapshot(w.survey.Snapshot))
	if err != nil {
		return nil, err
	}
	byPath := make(map[string]entry, len(old))
	for _, e := range old {
		byPath[e.Path] = e
	}
	for _, b := range found.borrowed {
		e, isKnown := byPath[b.path]
		if !isKnown {
			return nil, fault.Fatal(plugins.ReasonChanged, "this run has changed nothing; start a new one", "the snapshot of %s with which the run has compared its rows has expired", w.subject())
		}
		files = append(files, e)
	}
	return files, nil
}

// addUpFindings follows addFresh, in place of compareOld. It reads only old rows that no unit has found.
func (c *comparison) addUpFindings(ctx context.Context, found *slotFindings) error {
	for i := c.fresh; i < len(c.files); i++ {
		f, task := &c.files[i], c.scan.Tasks[i]
		if err := c.loadDeleted(ctx, i); err != nil {
			return err
		}
		c.oldRows += task.Rows - f.deletedRows
		f.ignored = f.deleted.Clone()
		if equal, replaced := found.equal[task.Path], found.replaced[task.Path]; equal != nil {
			f.ignored.Or(roaring64.Or(equal, replaced))
			f.changed.Or(replaced)
		}
		left := roaring64.Flip(f.ignored, 0, uint64(task.Rows))
		switch {
		case left.IsEmpty():
		case c.mark >= 0 || c.deletions.IsOff || c.deletions.Except != nil:
			if err := c.addFile(ctx, i); err != nil {
				return err
			}
		default:
			f.changed.Or(left)
			c.changes.Deleted += int64(left.GetCardinality())
		}
	}
	err := c.rows.Each(c.decide)
	c.changes = *c.changes.Plus(&found.Changes)
	c.hasRepeatedKeys = c.hasRepeatedKeys || found.Changes.Deleted > 0 // a slot deletes only the second row of a key
	c.changes.Inserted -= found.Rewritten
	c.freshSum += found.DroppedSum
	return err
}

// unitStore is the Store of a unit.
type unitStore struct {
	basis string
	// manifest lists its files, and findings is the name of a unitFindings. Each may be empty.
	manifest, findings string
}

func (s unitStore) String() string {
	return strings.TrimSuffix(fmt.Sprintf("%s %s\n%s", s.basis, s.manifest, s.findings), "\n")
}

func storeOf(unit plugins.Manifest) (s unitStore) {
	text, findings, _ := strings.Cut(unit.Store, "\n")
	s.basis, s.manifest, _ = strings.Cut(text, " ")
	s.findings = findings
	return s
}
