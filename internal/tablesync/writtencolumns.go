package tablesync

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// WrittenColumns says with which job and which columns the rows of a target were written. Unlike Position.Fingerprint, it
// can tell a new column from a changed one. It has only digests, so it reveals no name.
type WrittenColumns struct {
	// Job is a digest of the filter, the transforms and the key.
	Job string `json:"job"`
	// Columns has a word "NAME:TYPE" for each column, in which both parts are digests.
	Columns string `json:"columns"`
}

// NewWrittenColumns describes the columns of a plan. fingerprint is a digest of the job without its columns.
func NewWrittenColumns(fingerprint string, columns []plugins.Column, key []int) *WrittenColumns {
	var words, keyNames []string
	for _, c := range columns {
		words = append(words, nameDigest(c)+":"+typeDigest(c))
	}
	for _, i := range key {
		keyNames = append(keyNames, columns[i].Name)
	}
	job := sha256.Sum256(fmt.Appendf(nil, "%s %q", fingerprint, keyNames))
	return &WrittenColumns{Job: fmt.Sprintf("%.12x", job), Columns: strings.Join(words, " ")}
}

func nameDigest(c plugins.Column) string { return fmt.Sprintf("%.5x", sha256.Sum256([]byte(c.Name))) }

// typeDigest leaves out the limits of a type, because they change no value that fits.
func typeDigest(c plugins.Column) string {
	c.Name, c.SourceType, c.Length, c.Precision, c.Nullable = "", "", 0, 0, false
	text, _ := json.Marshal(c.AsText()) // the plan has it as JSON too
	return fmt.Sprintf("%.3x", sha256.Sum256(text))
}

// AddedSince returns the indexes of the new columns. It returns false if the rows of an earlier run may have other values
// in the remaining columns. A column that has gone while another one has come may have been renamed. earlier may be nil.
func (w *WrittenColumns) AddedSince(earlier *WrittenColumns) (added []int, ok bool) {
	if earlier == nil || earlier.Job != w.Job {
		return nil, false
	}
	before, now := strings.Fields(earlier.Columns), strings.Fields(w.Columns)
	for i, word := range now {
		if !slices.Contains(before, word) { // a column with another type counts as gone and new
			added = append(added, i)
		}
	}
	hasLost := len(now)-len(added) < len(before)
	return added, !hasLost || added == nil
}
