package filesource

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"iter"
	"path"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/upgrade"
)

// File is a file that a split reads, or a piece of one.
type File struct {
	// Folder is the full location of the folder that it is in, with the last slash; Name
	// is its name there.
	Folder, Name string
	// Size and ModTime (milliseconds since 1970) tell whether the file is still the one
	// that was planned.
	Size, ModTime int64
	// Start and End are the byte range of the piece. End is 0 for a compressed file.
	Start, End int64
	// Codec is how the whole file is compressed, "gzip"; empty for not at all.
	Codec string
}

// Path is the full location of the file.
func (f File) Path() string { return f.Folder + f.Name }

// IsWhole reports whether the piece is all of the file.
func (f File) IsWhole() bool { return f.Start == 0 && (f.End >= f.Size || f.End == 0) }

// Piece is the file as a decoder sees it.
func (f File) Piece() fileformat.Piece {
	p := fileformat.Piece{Path: f.Path(), Codec: f.Codec}
	if f.Codec == "" && !f.IsWhole() {
		p.Start, p.End = f.Start, f.End
	}
	return p
}

// FileVersion is the state in which the file was planned.
func (f File) FileVersion() FileVersion { return FileVersion{Bytes: f.Size, ModTime: f.ModTime} }

// FileList holds the files of a source or of a split in little memory, for jobs that read
// millions: one text for each folder, in which a file is
//
//	<size>,<modification time>,<rest>,<name>/
//
// with numbers in base 36. The rest is empty for a whole plain file, a codec, or
// <start>-<end>. It is also the form in which a plan keeps them; see ParseFiles.
type FileList struct {
	folders []*fileFolder
	// Count is the number of files, Bytes the size of their pieces.
	Count int
	Bytes int64

	nameBytes int   // of all folders and files
	from      int64 // see filesJSON
}

type fileFolder struct {
	path  string
	files strings.Builder
}

// Add adds a file after the others.
func (l *FileList) Add(f File) {
	last := len(l.folders) - 1
	if last < 0 || l.folders[last].path != f.Folder {
		l.folders = append(l.folders, &fileFolder{path: f.Folder})
		l.nameBytes += len(f.Folder)
		last++
	}
	l.nameBytes += len(f.Name)
	l.Count++
	l.Bytes += f.bytes()
	rest := f.Codec
	if f.Codec == "" && !f.IsWhole() {
		rest = strconv.FormatInt(f.Start, 36) + "-" + strconv.FormatInt(f.End, 36)
	}
	b := &l.folders[last].files
	var number [16]byte
	b.Write(append(strconv.AppendInt(number[:0], f.Size, 36), ','))
	b.Write(append(strconv.AppendInt(number[:0], f.ModTime, 36), ','))
	b.WriteString(rest)
	b.WriteByte(',')
	b.WriteString(f.Name)
	b.WriteByte('/')
}

// All returns the files in their order.
func (l *FileList) All() iter.Seq[File] {
	return func(yield func(File) bool) {
		for _, folder := range l.folders {
			for text := folder.files.String(); text != ""; {
				f, rest, err := cutFile(folder.path, text)
				if err != nil || !yield(f) { // Add wrote it
					return
				}
				text = rest
			}
		}
	}
}

// Sample returns this many files, or up to twice as many. Local files cost less to open.
const (
	sampled      = 16
	sampledLocal = 256
)

// Sample returns files from all parts of the list, and one for each extension of names. A reader looks at
// them before a run begins, so that a source that it cannot read is refused before any row moves.
func (l *FileList) Sample() iter.Seq[File] {
	return func(yield func(File) bool) {
		i, extensions := 0, map[string]bool{}
		for f := range l.All() {
			every := l.Count / sampled
			if strings.HasPrefix(f.Folder, "file:") {
				every = l.Count / sampledLocal
			}
			isNew := len(extensions) < sampled && !extensions[path.Ext(f.Name)]
			if isNew {
				extensions[path.Ext(f.Name)] = true
			}
			if (isNew || i%max(1, every) == 0) && !yield(f) {
				return
			}
			i++
		}
	}
}

// Drain is like All, but empties the list and frees each folder after its last file.
func (l *FileList) Drain() iter.Seq[File] {
	return func(yield func(File) bool) {
		for len(l.folders) > 0 {
			folder := FileList{folders: l.folders[:1]}
			for f := range folder.All() {
				if !yield(f) {
					return
				}
			}
			l.folders[0] = nil
			l.folders = l.folders[1:]
		}
		*l = FileList{}
	}
}

// cutFile reads the file at the front of a folder's text.
func cutFile(folder, text string) (f File, rest string, err error) {
	entry, rest, _ := strings.Cut(text, "/")
	fields := [4]string{}
	for i := range 3 {
		fields[i], entry, _ = strings.Cut(entry, ",")
	}
	f = File{Folder: folder, Name: entry}
	var errs [4]error
	f.Size, errs[0] = strconv.ParseInt(fields[0], 36, 64)
	f.ModTime, errs[1] = strconv.ParseInt(fields[1], 36, 64)
	switch start, end, isPiece := strings.Cut(fields[2], "-"); {
	case isPiece:
		f.Start, errs[2] = strconv.ParseInt(start, 36, 64)
		f.End, errs[3] = strconv.ParseInt(end, 36, 64)
	case fields[2] == "":
		f.End = f.Size
	default:
		f.Codec = fields[2]
	}
	for _, err := range errs {
		if err != nil {
			return f, rest, fmt.Errorf("files of %s: %w", folder, err)
		}
	}
	return f, rest, nil
}

// filesJSON is a list of files in a plan.
type filesJSON struct {
	Folders []folderJSON `json:"folders,omitempty"`
	// From is the offset of the first row in the first file, if the split is the part of a divided one.
	From int64 `json:"from,omitempty"`
}

type folderJSON struct {
	Path  string `json:"path"`
	Files string `json:"files"`
}

// MarshalJSON implements json.Marshaler.
func (l *FileList) MarshalJSON() ([]byte, error) {
	data := filesJSON{Folders: make([]folderJSON, len(l.folders)), From: l.from}
	for i, folder := range l.folders {
		data.Folders[i] = folderJSON{Path: folder.path, Files: folder.files.String()}
	}
	return json.Marshal(data)
}

// ParseFiles returns the files that the data of a split names.
func ParseFiles(data json.RawMessage) ([]File, error) {
	list, _, err := parseSplit(data)
	return list, err
}

// BytesOf returns the size of the pieces that the data of a split names.
func BytesOf(data json.RawMessage) (bytes int64, err error) {
	list, err := ParseFiles(data)
	for _, f := range list {
		bytes += f.bytes()
	}
	return bytes, err
}

// parseSplit also returns the offset at which the first file begins.
func parseSplit(data json.RawMessage) (list []File, from int64, _ error) {
	if pieces, isConverted, err := upgrade.FilePiecesOfSplit(data); isConverted {
		for _, p := range pieces {
			folder, name := path.Split(p.Path)
			list = append(list, File{Folder: folder, Name: name, Size: p.Size, ModTime: p.ModTime, Start: p.Start, End: p.End, Codec: p.Codec})
		}
		return list, 0, err
	}
	var all filesJSON
	if err := json.Unmarshal(data, &all); err != nil {
		return nil, 0, err
	}
	for _, folder := range all.Folders {
		for text := folder.Files; text != ""; {
			f, rest, err := cutFile(folder.Path, text)
			if err != nil {
				return nil, 0, err
			}
			list, text = append(list, f), rest
		}
	}
	return list, all.From, nil
}

// FileSet detects duplicate files. It stores 16 bytes for each.
type FileSet map[[16]byte]struct{}

func hashOfLocation(location string) [16]byte {
	h := fnv.New128a()
	_, _ = h.Write([]byte(location)) // it never fails
	return [16]byte(h.Sum(nil))
}

// Has reports whether the location of a file was added.
func (s FileSet) Has(location string) bool {
	_, isKnown := s[hashOfLocation(location)]
	return isKnown
}

// Add adds the location of a file and reports whether it is new.
func (s FileSet) Add(location string) bool {
	key := hashOfLocation(location)
	if _, known := s[key]; known {
		return false
	}
	s[key] = struct{}{}
	return true
}
