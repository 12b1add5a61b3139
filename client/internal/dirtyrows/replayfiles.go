package dirtyrows

import (
	"bufio"
	"bytes"
	"context"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/dirty"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

// The file of a replay may exist. The user may have repaired its rows, and may have loaded them. So weft neither changes
// it nor adds rows to it. The dirty rows that it lacks go into rows-2.csv, those that both lack into rows-3.csv, and so on.

// dirtyRowID has the values of idColumns.
type dirtyRowID [4]string

// idColumns identify a dirty row, so a repair must leave them alone. The cause is not among them, because it may quote the value.
var idColumns = causeColumns[:len(dirtyRowID{})]

func idOfDirtyRow(r dirty.Row) dirtyRowID {
	return dirtyRowID{strconv.Itoa(r.Split), r.Position(), r.Column, string(r.Code)}
}

// replayFile is a .csv file of a replay. Only one that exists has counts.
type replayFile struct {
	name   string
	exists bool
	// lacks counts the rows for the next file.
	lacks int64
	// leftOut counts those that no file can take.
	leftOut Exported
}

func replayJobOf(file string) string { return strings.TrimSuffix(file, ".csv") + "-replay.json" }

// findReplayFiles returns the files that have all dirty rows together. Only the last one may be missing, and d.exported
// then has the rows of the others.
func (d *dirtyRun) findReplayFiles(ctx context.Context, first string) (files []replayFile, _ error) {
	for name := first; ; name = fmt.Sprintf("%s-%d.csv", strings.TrimSuffix(first, ".csv"), len(files)+1) {
		if info, err := os.Stat(name); errors.Is(err, fs.ErrNotExist) || err == nil && info.Size() == 0 {
			return append(files, replayFile{name: name}), nil
		}
		if err := d.refuseFileOfOtherTry(ctx, name); err != nil {
			return nil, err
		}
		f, err := d.compareWithFile(ctx, name)
		if files = append(files, f); err != nil || f.lacks == 0 {
			return files, err
		}
	}
}

// refuseFileOfOtherTry refuses an export whose job was not written for the current plan. A new plan has no checkpoint.NoteReplayed, and
// may have other dirty rows at the same positions.
func (d *dirtyRun) refuseFileOfOtherTry(ctx context.Context, name string) error {
	if _, err := os.Stat(replayJobOf(name)); err != nil {
		return nil
	}
	if wasReplayed, err := d.folder.Notebook().Has(ctx, checkpoint.NoteReplayed); err != nil || wasReplayed {
		return err
	}
	if ids, _, err := readDirtyRowIDs(name); err != nil || len(ids) == 0 {
		return err
	}
	return apierror.Usage("--replay", newReplayFileHint, "%s and its job are from an earlier try of the run, or from another run", name)
}

var newReplayFileHint = remedy.Hint("%s; --export NEW.csv writes all dirty rows to a new file. Delete those from it that you have loaded already",
	remedy.NothingChanged)

// compareWithFile counts the dirty rows that a file lacks, and adds the others to d.exported.
func (d *dirtyRun) compareWithFile(ctx context.Context, name string) (f replayFile, _ error) {
	inFile, unmatched, err := readDirtyRowIDs(name)
	if err != nil {
		return f, err
	}
	var counts Exported
	var matched []dirtyRowID
	isAmbiguous := false
	put := d.writeCSV(bufio.NewWriter(io.Discard), &counts, false)
	err = d.eachRow(ctx, func(r dirty.Row) error {
		before := counts.Rows
		if err := put(r); err != nil || counts.Rows == before {
			return err
		}
		id := idOfDirtyRow(r)
		if left, isKnown := inFile[id]; left == 0 {
			isAmbiguous = isAmbiguous || isKnown
			return nil
		}
		inFile[id]--
		matched, unmatched = append(matched, id), unmatched-1
		return nil
	})
	if err != nil {
		return f, err
	}
	f = replayFile{name: name, exists: true, lacks: counts.Rows - int64(len(matched)), leftOut: counts}
	f.leftOut.Rows, f.leftOut.Formulas = 0, 0
	switch {
	case inFile == nil && unmatched >= f.lacks:
		f.lacks = 0
	case f.lacks > 0 && (unmatched > 0 || isAmbiguous):
		return f, apierror.Usage("--replay", newReplayFileHint, "%s exists, and its rows are not the dirty rows of the run", name)
	}
	if d.exported == nil {
		d.exported = map[dirtyRowID]bool{}
	}
	for _, id := range matched {
		d.exported[id] = true
	}
	return f, nil
}

// readDirtyRowIDs counts the rows of a .csv file by their ids, and in all. ids is nil if the file lacks one of idColumns.
func readDirtyRowIDs(name string) (ids map[dirtyRowID]int, rows int64, _ error) {
	text, err := os.ReadFile(name)
	var records [][]string
	if err == nil {
		reader := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(text, []byte(byteOrderMark))))
		reader.FieldsPerRecord, reader.LazyQuotes = -1, true
		records, err = reader.ReadAll()
	}
	if err != nil {
		return nil, 0, apierror.Usage("--replay", newReplayFileHint, "read %s: %w", name, err)
	}
	if len(records) == 0 {
		return nil, 0, nil
	}
	header, records := records[0], records[1:]
	if slices.ContainsFunc(idColumns, func(column string) bool { return !slices.Contains(header, column) }) {
		return nil, int64(len(records)), nil
	}
	ids = map[dirtyRowID]int{}
	for _, record := range records {
		var id dirtyRowID
		for i, column := range idColumns {
			if at := slices.Index(header, column); at < len(record) {
				id[i] = record[at]
			}
		}
		ids[id]++
	}
	return ids, int64(len(records)), nil
}

// removeIfEmpty removes a file of 0 bytes, as an export without rows leaves it.
func removeIfEmpty(name string) error {
	if info, err := os.Stat(name); err == nil && info.Mode().IsRegular() && info.Size() == 0 {
		return os.Remove(name)
	}
	return nil
}

// dividedReplayError says that the dirty rows are in several files. It names all jobs, because a caller who runs only the
// first one would lose rows.
func dividedReplayError(written []*Replayed, lacks int64) error {
	var files, commands []string
	for _, out := range written {
		files, commands = append(files, out.File), append(commands, out.Command)
	}
	gaps := ""
	if clauses := written[len(written)-1].Gaps(); len(clauses) > 0 {
		gaps = ". Some rows are in no file: " + strings.Join(clauses, "; ")
	}
	return apierror.Usage("--replay", "repair the files, and run each job whose rows you want and have not loaded yet: "+strings.Join(commands, "; "),
		"%s was not changed, and lacks %s of the run; the rest is in %s%s", files[0], phrase.Plural(int(lacks), "dirty row"), strings.Join(files[1:], ", "), gaps)
}
