package iceberg

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/RoaringBitmap/roaring/v2/roaring64"
	"github.com/weft-hadoop/weft/internal/lake"
)

// A sync that changes rows also writes some old files again, without their deleted rows. So a table needs no other
// maintenance, and a row is rewritten only a few times in its life:
//
//	a file that has lost a fifth of its rows
//	several small files of a partition, none of which is much larger than the others together
//
// Folding is a snapshot of its own, after that of the changes. But a file that the changes themselves wear out is
// written again with them, in place of a delete file.
//
// Only the files of weft are folded. Those of others may be sorted, or have values that weft cannot hold.

const (
	// foldedShare is the inverse of the share of deleted rows at which a file is written again.
	foldedShare = 5
	// minFoldedFiles is how many small files are worth a merge.
	minFoldedFiles = 4
	// maxFoldedBytes keeps one sync short. The next ones do the rest.
	maxFoldedBytes = 1 << 30
)

// oldFile is a data file of the table, as the commit would leave it.
type oldFile struct {
	index       int // in comparison.files
	rows, bytes int64
}

const targetBytesProperty = "write.target-file-size-bytes"

// targetBytes is the size that the table wants its files to have.
func (m *metadata) targetBytes() int64 { return m.setting(targetBytesProperty, 256<<20) }

// copiesOnWrite reports whether the table asks for new data files in place of delete files.
func (m *metadata) copiesOnWrite() bool {
	return slices.ContainsFunc([]string{"delete", "update", "merge"}, func(verb string) bool {
		return strings.EqualFold(m.Properties["write."+verb+".mode"], "copy-on-write")
	})
}

// rowsLeft counts those of an old file after the commit.
func (c *comparison) rowsLeft(file int) int64 {
	f := c.files[file]
	return c.scan.Tasks[file].Rows - f.deletedRows - int64(f.changed.GetCardinality())
}

func (c *comparison) mayFold(file int) bool {
	d := c.design
	return d.isFileOfWeft(c.scan.Tasks[file].Path) && d.Properties[foldsProperty] != "false" && !d.allowsCompaction()
}

func (m *metadata) isFileOfWeft(location string) bool {
	return strings.HasPrefix(location, m.folder("data")+"/"+runFolderPrefix)
}

// mustCopy reports whether the table forbids a delete file for an old one.
func (c *comparison) mustCopy(file int) bool {
	return c.design.copiesOnWrite() && !c.files[file].changed.IsEmpty()
}

// isWorn reports whether an old file should be written again, whatever its size.
func (c *comparison) isWorn(file int) bool {
	rows := c.scan.Tasks[file].Rows
	return c.mustCopy(file) || c.mayFold(file) && (rows-c.rowsLeft(file))*foldedShare >= rows
}

// chooseFolded follows the comparison.
func (c *comparison) chooseFolded(ctx context.Context) error {
	d := c.design
	if d.isRebuilt() || c.changes.Inserted+c.changes.Updated+c.changes.Deleted == 0 {
		return nil
	}
	var chosen []oldFile
	small := map[partition][]oldFile{}
	for i := c.fresh; i < len(c.files); i++ {
		task, rows := c.scan.Tasks[i], c.rowsLeft(i)
		f := oldFile{i, rows, int64(float64(task.Bytes) * float64(rows) / float64(task.Rows))}
		if c.isWorn(i) {
			chosen = append(chosen, f)
		} else if c.mayFold(i) && f.bytes < d.targetBytes()/2 {
			small[task.partition] = append(small[task.partition], f)
		}
	}
	for _, files := range small {
		chosen = append(chosen, similarFiles(files)...)
	}
	left := int64(maxFoldedBytes)
	for _, old := range chosen {
		if left <= 0 && !c.mustCopy(old.index) {
			continue
		}
		left -= old.bytes
		if err := c.loadDeleted(ctx, old.index); err != nil {
			return err
		}
		f := &c.files[old.index]
		rows := roaring64.Flip(roaring64.Or(f.deleted, f.changed), 0, uint64(c.scan.Tasks[old.index].Rows))
		if !f.changed.IsEmpty() && c.isWorn(old.index) {
			f.copied = rows
		} else {
			f.folded = rows
		}
	}
	return nil
}

// similarFiles returns the most files of which the largest has at most twice the rows of the others; nil if they are few.
func similarFiles(files []oldFile) (chosen []oldFile) {
	slices.SortFunc(files, func(a, b oldFile) int { return cmp.Compare(a.rows, b.rows) })
	var rows int64
	for i, f := range files {
		if i+1 >= minFoldedFiles && f.rows <= 2*rows {
			chosen = files[:i+1]
		}
		rows += f.rows
	}
	return chosen
}

// foldingID is the id of the snapshot in which the run folds files.
func (w *writer) foldingID() int64 { return w.snapshotID() ^ 1<<61 }

// fold writes the rows of the folded files again. It returns nil if there is none. files must have the delete files that
// the table has after the changes.
func (c *comparison) fold(ctx context.Context, files []entry) (*stagedChange, error) {
	if !slices.ContainsFunc(c.files, func(f comparedFile) bool { return f.folded != nil }) {
		return nil, nil
	}
	sink, err := c.openRowSink(ctx)
	if err != nil {
		return nil, err
	}
	defer sink.Close()
	var removed []string
	for i, f := range c.files {
		if f.folded == nil {
			continue
		}
		removed = append(removed, c.scan.Tasks[i].Path)
		if err := c.copyRows(ctx, i, f.folded, sink); err != nil {
			return nil, err
		}
	}
	if err := sink.flush(ctx, true); err != nil {
		return nil, err
	}
	isFolded := setOf(removed)
	for _, e := range files {
		if e.Content == contentPositions && isFolded[e.referenced] {
			removed = append(removed, e.Path)
		}
	}
	staged, err := c.stage(ctx, sink.files.closed, removed)
	return &staged, err
}

// copyRows writes some rows of an old file into a new one. copied may be nil.
func (c *comparison) copyRows(ctx context.Context, file int, copied *roaring64.Bitmap, sink *rowSink) error {
	if copied == nil || copied.IsEmpty() {
		return nil
	}
	part := c.scan.Tasks[file]
	part.From, part.To = int64(copied.Minimum()), int64(copied.Maximum())+1
	return c.eachRow(ctx, c.scan, part, c.design.fields, func(in *lake.FileReader, row int) error {
		if !copied.Contains(in.Number(row)) {
			return nil
		}
		if err := in.Refusal(row); err != nil {
			return err
		}
		return sink.copyRow(ctx, in, row)
	})
}
