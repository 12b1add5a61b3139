package filesource

import (
	"cmp"
	"encoding/json"
	"fmt"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/plugins"
)

// Splitter makes the splits of a source. A split is a list of files and of pieces of files.
//
// Files of a splittable format are cut anywhere. A piece owns the rows that begin after Start
// and not after End, and the row at 0 (org.apache.hadoop.mapred.LineRecordReader): every row
// has one owner, wherever files are cut.
//
//	        Start              End
//	..... line | rest of line a | line b ..|.. line c | line d
//	             not owned        owned      owned      not owned (if c begins at End, or before)
type Splitter struct {
	// Traits are those of the format.
	Traits fileformat.Traits
	// Codec detects the compression of a file by its content. It is called before a file is cut,
	// because compressed files must stay whole.
	Codec func(File) (string, error)
	// CanBeCut, if not nil, reports whether a large file can be cut, although not all of its format can.
	CanBeCut func(File) (bool, error)
	// MinPieceBytes is the minimum size of a piece; 0 for the default.
	MinPieceBytes int64

	target int64
	list   FileList
	splits []plugins.Split
}

// minPieceBytes is the default minimum. A smaller piece costs more to open than to read.
const minPieceBytes = 1 << 20

// MaxFiles limits the files of a split, so that no process holds the whole list of a large source.
const MaxFiles = 50_000

// maxNameBytes limits the names in a split. A task must fit into a message of 8 MiB.
const maxNameBytes = 1 << 20

// fillsSplit reports whether a split can list no more files.
func (l *FileList) fillsSplit() bool { return l.Count >= MaxFiles || l.nameBytes >= maxNameBytes }

// Split makes about want splits of files, and leaves files empty.
func (s *Splitter) Split(files *FileList, want int) ([]plugins.Split, error) {
	want = max(want, 1)
	if !s.Traits.Splittable {
		pieces, err := s.cutLargeFiles(files, want)
		if err != nil {
			return nil, err
		}
		return groups(pieces, want)
	}
	s.MinPieceBytes = cmp.Or(s.MinPieceBytes, minPieceBytes)
	s.target = max((files.Bytes+int64(want)-1)/int64(want), s.MinPieceBytes)
	for f := range files.Drain() {
		if f.Codec == "" && f.Size > s.target-s.list.Bytes { // it will be cut
			var err error
			if f.Codec, err = s.Codec(f); err != nil {
				return nil, err
			}
		}
		if err := s.add(f); err != nil {
			return nil, err
		}
	}
	err := s.end()
	return s.splits, err
}

func (s *Splitter) add(f File) error {
	if f.Codec != "" {
		f.End = 0
		return s.addPiece(f)
	}
	for f.Start < f.Size {
		f.End = min(f.Size, f.Start+s.target-s.list.Bytes)
		if f.Size-f.End < s.target/10 {
			f.End = f.Size // avoid a tiny last piece, as FileInputFormat's SPLIT_SLOP does
		}
		if err := s.addPiece(f); err != nil {
			return err
		}
		f.Start = f.End
	}
	return nil
}

func (s *Splitter) addPiece(f File) error {
	if f.Size == 0 {
		return nil
	}
	s.list.Add(f)
	if s.list.Bytes < s.target && !s.list.fillsSplit() {
		return nil
	}
	return s.end()
}

// end makes a split of the pieces gathered.
func (s *Splitter) end() error {
	if s.list.Count == 0 {
		return nil
	}
	split, err := splitOf(&s.list)
	split.ID = len(s.splits)
	s.splits, s.list = append(s.splits, split), FileList{}
	return err
}

// splitOf returns the split of a list, without an id.
func splitOf(list *FileList) (split plugins.Split, err error) {
	for first := range list.All() {
		split.Label = fmt.Sprintf("%s from %d, %d bytes", first.Path(), first.Start, list.Bytes)
		if list.Count > 1 {
			split.Label = fmt.Sprintf("%d pieces of files from %s on, %d bytes", list.Count, first.Path(), list.Bytes)
		}
		break
	}
	split.Rows = -1
	split.Data, err = json.Marshal(list)
	return split, err
}

const (
	// minLargePieceBytes is the default minimum for CanBeCut. A reader may have to search far for the first row of such a piece.
	minLargePieceBytes = 16 << 20
	// A slot gets several pieces only if each has fullPieceBytes, because each makes at least one file. The engine wants
	// splitsPerSlot.
	fullPieceBytes = 128 << 20
	splitsPerSlot  = 4
)

// cutLargeFiles replaces the files that are larger than a split by their pieces.
func (s *Splitter) cutLargeFiles(files *FileList, want int) (*FileList, error) {
	if s.CanBeCut == nil || want == 1 {
		return files, nil
	}
	target := max(files.Bytes/int64(want), s.MinPieceBytes, 1)
	if s.MinPieceBytes == 0 {
		slots := int64(max(want/splitsPerSlot, 1))
		perSlot := min(max(files.Bytes/slots/fullPieceBytes, 1), splitsPerSlot)
		target = max(files.Bytes/(slots*perSlot), minLargePieceBytes)
	}
	pieces := new(FileList)
	for f := range files.Drain() {
		count := (f.Size + target/2) / target
		if count > 1 && f.Codec == "" {
			canBeCut, err := s.CanBeCut(f)
			if err != nil {
				return nil, err
			}
			for ; canBeCut && count > 1; count-- {
				f.End = f.Start + (f.Size-f.Start)/count
				pieces.Add(f)
				f.Start, f.End = f.End, f.Size
			}
		}
		pieces.Add(f)
	}
	return pieces, nil
}

// groups makes splits of about the same size, and cuts no file.
func groups(files *FileList, want int) ([]plugins.Split, error) {
	var list []plugins.Split
	var run FileList
	label := ""
	left := files.Bytes
	end := func() error {
		data, err := json.Marshal(&run)
		if run.Count > 1 {
			label = fmt.Sprintf("%s and %d more", label, run.Count-1)
		}
		list = append(list, plugins.Split{ID: len(list), Label: label, Rows: -1, Data: data})
		left, want, run = left-run.Bytes, want-1, FileList{}
		return err
	}
	for f := range files.Drain() {
		isFull := want > 1 && run.Bytes+f.bytes()/2 > left/int64(want)
		if run.Count > 0 && (isFull || run.fillsSplit()) {
			if err := end(); err != nil {
				return nil, err
			}
		}
		if run.Count == 0 {
			label = f.Path()
			if !f.IsWhole() {
				label += fmt.Sprintf(" from %d", f.Start)
			}
		}
		run.Add(f)
	}
	err := end()
	return list, err
}
