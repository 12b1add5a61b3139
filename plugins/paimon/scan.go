package paimon

import (
	"cmp"
	"context"
	"errors"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// scan is the Data of a split.
type scan struct {
	Root   string  `json:"root"`
	Schema *schema `json:"schema"`
	// Fields are indexes into those of the schema.
	Fields []int  `json:"fields"`
	Tasks  []task `json:"tasks"`
}

// task is either the rows From to To-1 of one file, or all keys of some files that must be merged.
type task struct {
	Files    []dataFile `json:"files"`
	IsMerged bool       `json:"merged,omitempty"`
	From     int64      `json:"from,omitempty"`
	To       int64      `json:"to"`
}

// tasks returns what Paimon's batch queries read of some partitions.
func (v *view) tasks(isWanted scope) (tasks []task, _ error) {
	vectors, err := v.vectors()
	if err != nil {
		return nil, err
	}
	// These tables merge the versions of a key when they compact level 0, and hide that level until then.
	isCompacted := v.hasKey() && (v.isOn(vectorsOption) || strings.EqualFold(v.option("merge-engine", ""), "first-row"))
	buckets := v.filesIn(isWanted)
	for _, p := range sortedPlaces(buckets) {
		isHidden := func(e entry) bool { return e.Bucket < 0 || isCompacted && e.File.Level == 0 }
		files, err := v.dataFiles(slices.DeleteFunc(buckets[p], isHidden))
		if err != nil {
			return nil, err
		}
		for i, f := range files {
			files[i].Vector = vectors[f.entry.File.Name]
		}
		groups := slices.Collect(slices.Chunk(files, 1))
		if v.hasKey() && (!isCompacted || slices.ContainsFunc(files, func(f dataFile) bool { return f.HasDeletes })) {
			groups = sections(files)
		}
		for _, group := range groups {
			t := task{Files: group, IsMerged: len(group) > 1 || group[0].HasDeletes}
			for _, f := range group {
				t.To += f.Rows
			}
			tasks = append(tasks, t)
		}
	}
	if slices.ContainsFunc(tasks, func(t task) bool { return t.IsMerged }) {
		return tasks, v.checkMerging()
	}
	return tasks, nil
}

func (v *view) checkMerging() error {
	const hint = "let Paimon compact the table fully: CALL sys.compact. weft reads it while no keys need to be merged"
	for _, f := range pick.At(v.Fields, v.key.columns) {
		if c := f.Type.declared(); hasClock(c.Kind) && c.Scale > 6 {
			return fault.Fatal(plugins.ReasonSchema, hint, "the key %q of %s has nanoseconds, which weft cannot compare", f.Name, v.subject())
		}
	}
	return v.check(v.subject(), hint, limitsOfMerging...)
}

// vectors returns the deletion vectors by the names of their data files.
func (v *view) vectors() (map[string]*vectorPlace, error) {
	vectors := map[string]*vectorPlace{}
	for _, e := range v.index {
		if e.Type != indexOfVectors || e.Vectors == nil {
			continue
		}
		location, err := v.pathOfIndex(e)
		if err != nil {
			return nil, err
		}
		for _, r := range *e.Vectors {
			vectors[r.File] = &vectorPlace{Path: location, Offset: int64(r.Offset), Rows: *cmp.Or(r.Rows, new(int64(-1)))}
		}
	}
	return vectors, nil
}

// leastRowsInPiece keeps small files whole.
const leastRowsInPiece = 100_000

// cutTasks returns about want lists with equal numbers of rows. Only a file of Avro cannot begin at any row.
func cutTasks(tasks []task, want int) (lists [][]task) {
	var total, rows int64
	for _, t := range tasks {
		total += t.To
	}
	share := total/int64(max(want, 1)) + 1
	for _, t := range tasks {
		pieces := int64(1)
		if !t.IsMerged && path.Ext(t.Files[0].Path) != ".avro" {
			pieces = max(1, t.To/max(share, leastRowsInPiece))
		}
		for i := range pieces {
			piece := t
			piece.From, piece.To = t.To*i/pieces, t.To*(i+1)/pieces
			if rows >= share*int64(len(lists)) {
				lists = append(lists, nil)
			}
			lists[len(lists)-1] = append(lists[len(lists)-1], piece)
			rows += piece.To - piece.From
		}
	}
	return lists
}

// errEnough ends a count.
var errEnough = errors.New("enough rows")

// countRows counts the rows of some partitions, and may stop at most. It leaves out those with a value in the field mark,
// which may be -1.
func (v *view) countRows(ctx context.Context, isWanted scope, mark int, most int64) (rows int64, _ error) {
	tasks, err := v.tasks(isWanted)
	if err != nil {
		return 0, err
	}
	hasMarks := mark >= 0 && v.hasKey()
	s, err := newSource(v.table, v.layout, pick.If(hasMarks, []int{mark}, nil), v.hasKey())
	if err != nil {
		return 0, err
	}
	for _, t := range tasks {
		if rows >= most {
			break
		}
		if !t.IsMerged && !hasMarks {
			deleted, err := s.deletedRows(ctx, t.Files[0])
			if err != nil {
				return 0, err
			}
			rows += t.To - int64(deleted.GetCardinality())
			continue
		}
		m := s.newMerger(t.Files)
		m.skipsDeletes = true
		err := m.each(ctx, func(c *cursor) error {
			if !hasMarks || c.Chunk.Columns[0].IsNull(c.row) {
				rows++
			}
			return pick.If(rows >= most, errEnough, nil)
		})
		if err != nil && !errors.Is(err, errEnough) {
			return 0, err
		}
	}
	return rows, nil
}
