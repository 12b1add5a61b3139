package plugins

import (
	"encoding/json"
	"fmt"
)

// Split is an independently readable piece of the source. Splits are made
// once per run and are part of the plan. Only a Divider adds more.
type Split struct {
	// ID numbers the splits of a run from 0; it is part of file names.
	ID int `json:"id"`
	// Label says which rows, for people: "id >= 10 and id < 20".
	Label string `json:"label"`
	// Rows is the estimated number of rows; -1 if unknown.
	Rows int64 `json:"rows"`
	// Data is the reader's own description, opaque to everybody else.
	Data json.RawMessage `json:"data,omitempty"`
}

// String names the split in messages.
func (s Split) String() string {
	if s.Label == "" {
		return fmt.Sprintf("split %d", s.ID)
	}
	return fmt.Sprintf("split %d (%s)", s.ID, s.Label)
}

// Attempt is one try to move one split, as its writer sees it.
type Attempt struct {
	// Run is the run id.
	Run string `json:"run"`
	// Generation is the fencing number of the ApplicationMaster that gave
	// the attempt out; from 1.
	Generation int64 `json:"generation"`
	// Split is what moves.
	Split Split `json:"split"`
	// Number counts the attempts of this split in this run; from 1.
	Number int `json:"number"`
	// Columns are the batch's columns: what the reader delivers.
	Columns []Column `json:"columns"`
	// Target are the columns to write, one for each of Columns, as
	// Mapper.Map fixed them in the plan.
	Target []Column `json:"target"`
	// Sequence is that of the first unit after Writer.Open. IsReopened says that this attempt has opened a writer before,
	// which may have written rows of that unit.
	Sequence   int  `json:"-"`
	IsReopened bool `json:"-"`
}

// Counters count the rows and bytes of a unit, a split or a run. Conservation
// law: RowsRead = RowsWritten + RowsDirty + RowsFiltered.
type Counters struct {
	// RowsRead counts the rows of the source. It is the sum of the next three.
	RowsRead int64 `json:"rows_read"`
	// RowsWritten counts the rows that the target has taken.
	RowsWritten int64 `json:"rows_written"`
	// RowsDirty counts the rows that could not be read, converted or written.
	RowsDirty int64 `json:"rows_dirty"`
	// RowsFiltered counts the rows that a filter has left out.
	RowsFiltered int64 `json:"rows_filtered"`
	// BytesRead and BytesWritten count the bytes.
	BytesRead    int64 `json:"bytes_read"`
	BytesWritten int64 `json:"bytes_written"`
}

// Add adds d to c.
func (c *Counters) Add(d Counters) {
	c.RowsRead += d.RowsRead
	c.RowsWritten += d.RowsWritten
	c.RowsDirty += d.RowsDirty
	c.RowsFiltered += d.RowsFiltered
	c.BytesRead += d.BytesRead
	c.BytesWritten += d.BytesWritten
}

// Conserved reports whether no row appeared or vanished.
func (c Counters) Conserved() bool {
	return c.RowsRead == c.RowsWritten+c.RowsDirty+c.RowsFiltered
}

// Unit is what the engine knows of the rows between two seals.
type Unit struct {
	// Sequence numbers the units of a split from 0.
	Sequence int `json:"sequence"`
	// Position is the reader's place after the unit's last row.
	Position Position `json:"position"`
	// Last says that the split ends with this unit.
	Last bool `json:"last"`
	// Counters of this unit; BytesWritten is the writer's to fill in.
	Counters Counters `json:"counters"`
	// Hash is the sum of HashRows over the rows written, modulo 2^64; 0 if verification is off.
	Hash uint64 `json:"hash"`
	// DirtyFile names the unit's closed file of dirty rows; empty without.
	DirtyFile string `json:"dirty_file,omitempty"`
	// Notes describe the unit's dirty rows and changed values; nil if it has none.
	Notes *Notes `json:"notes,omitempty"`
	// Snapshot is the token of the snapshot that its rows were read in; empty
	// without.
	Snapshot string `json:"snapshot,omitempty"`
	// KeyFile names the file with the keys of a sync's rows, and Sample has hashes of some rows. Both are the engine's own.
	KeyFile string `json:"key_file,omitempty"`
	Sample  string `json:"row_hashes,omitempty"`
	// View says which transactions of the source the rows have seen, if a sync by log needs that. It is the engine's own too.
	View string `json:"view,omitempty"`
}

// Notes are what the summary of a run says about the rows of a unit.
type Notes struct {
	// Dirty summarizes the dirty rows by reason.
	Dirty map[RowCode]DirtyNote `json:"dirty,omitempty"`
	// Adjusted counts the values that were changed to fit their column.
	Adjusted []Adjustment `json:"adjusted,omitempty"`
}

// DirtyNote counts the rows refused for one reason, and shows one of them in words.
type DirtyNote struct {
	Rows    int64  `json:"rows"`
	Example string `json:"example"`
}

// Add adds the notes of a unit that comes later: the first example of each reason stays.
func (n *Notes) Add(later *Notes) {
	if later == nil {
		return
	}
	n.Adjusted = AddAdjustments(n.Adjusted, later.Adjusted)
	for code, d := range later.Dirty {
		if n.Dirty == nil {
			n.Dirty = make(map[RowCode]DirtyNote)
		}
		sum := n.Dirty[code]
		if sum.Rows == 0 {
			sum.Example = d.Example
		}
		sum.Rows += d.Rows
		n.Dirty[code] = sum
	}
}

// File is one sealed file of a unit.
type File struct {
	// Path is where the file lies now, invisible to readers of the target.
	Path string `json:"path"`
	// Bytes is its size on disk.
	Bytes int64 `json:"bytes"`
	// Rows is the number of rows in it.
	Rows int64 `json:"rows"`
	// Partition names the part of a table that the file belongs to, such as
	// "dt=2026-03-01"; empty if the target has no partitions.
	Partition string `json:"partition,omitempty"`
	// Upload is set if the file is an open upload to an object store. Path is then its final location.
	Upload *Upload `json:"upload,omitempty"`
}

// Upload is a multipart upload whose parts are stored. Nobody can read it before the commit completes it.
type Upload struct {
	// ID is the store's id of the upload.
	ID string `json:"id"`
	// Parts are the entity tags of the parts, in their order.
	Parts []string `json:"parts,omitempty"`
	// Mark is stored with the object, and shows that it is the result of this upload.
	Mark string `json:"mark,omitempty"`
}

// Manifest describes a sealed unit: everything the commit, a successor of the
// ApplicationMaster and a verification need. Once accepted it is journalled.
type Manifest struct {
	Unit
	// Split, Number and Generation say whose unit it is.
	Split      int   `json:"split"`
	Number     int   `json:"attempt"`
	Generation int64 `json:"generation"`
	// Files are the sealed files, in the order of their rows; empty for a
	// target that is not made of files.
	Files []File `json:"files,omitempty"`
	// Store identifies the keyed store that took the rows, such as the UUID of an index.
	// It shows that a store was deleted and created again under the same name.
	Store string `json:"store,omitempty"`
}

// ManifestOf returns the manifest of unit u of attempt a, without files.
func ManifestOf(a Attempt, u Unit) Manifest {
	return Manifest{Unit: u, Split: a.Split.ID, Number: a.Number, Generation: a.Generation}
}
