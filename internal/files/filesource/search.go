package filesource

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// ErrNoFiles is wrapped by the error for a path that selects nothing.
var ErrNoFiles = errors.New("no files are there")

// Search finds the files that the paths of a job mean.
type Search struct {
	Source *Source
	Paths  []string
	// Rule says what a path means.
	Rule PathRule
	// Accept, if not nil, says whether a file of this name counts.
	Accept func(name string) bool
	// Codec, if not nil, tells from its name how a file is compressed.
	Codec func(name string) (string, error)
	// Screens leaves out unfinished uploads, and refuses the folders of tables that are more than
	// their files.
	Screens bool
	// Inspect refuses files that the reader cannot read. Only Inspected and Check need it.
	Inspect func(context.Context, *FileList) error
}

// Selection has the setting of readers that turns Search.Screens off.
type Selection struct {
	AllFiles bool `json:"allFiles" level:"advanced" doc:"Also reads unfinished uploads (.part, .tmp), and the files of ACID, Delta, Hudi and Iceberg tables."`
}

// PathRule defines which files a path selects.
type PathRule interface {
	// find calls found for each file that a path selects, in name order. exists is false if the path
	// matches nothing.
	find(ctx context.Context, store fsys.FS, pattern string, found foundFile) (exists bool, err error)
	// covers reports whether pattern would select a file with this name.
	covers(pattern, name string) bool
}

type foundFile func(name string, info fsys.Info) error

// rule returns Rule, with the markers of the source if it has any.
func (s Search) rule() PathRule {
	if s.Source.Markers == (Markers{}) {
		return s.Rule
	}
	return markedPaths{Rule: s.Rule, Markers: s.Source.Markers, LeftOut: func(name string) { s.Source.unmarked = append(s.Source.unmarked, name) }}
}

// Inspected lists the files and inspects them.
func (s Search) Inspected(ctx context.Context) (*FileList, error) {
	files, err := s.Files(ctx)
	if err != nil {
		return nil, err
	}
	return files, s.Inspect(ctx, files)
}

// Check reports how many files a run would read, and which it would leave out.
func (s Search) Check(ctx context.Context, ifEmpty plugins.Severity) []plugins.Finding {
	files, err := s.Inspected(ctx)
	if err != nil {
		failure := plugins.FindingOf("path", err)
		if errors.As(err, new(lateError)) {
			failure.Subject, failure.Detail = SubjectFiles, failure.Text
		}
		return []plugins.Finding{failure}
	}
	found := plugins.Finding{Severity: plugins.OK, Key: "path", Text: fmt.Sprintf("%d files of %d bytes", files.Count, files.Bytes)}
	if files.Count == 0 {
		found.Severity = ifEmpty
	}
	return append([]plugins.Finding{found}, s.Source.LeftOut()...)
}

// Files lists the files, in the order of the paths.
func (s Search) Files(ctx context.Context) (*FileList, error) {
	s.Source.unmarked, s.Source.uploads, s.Source.work, s.Source.hidden, s.Source.folderKeys = nil, nil, nil, nil, nil
	s.Source.folders, s.Source.awaited, s.Source.rejected = nil, nil, ""
	list := &FileList{}
	var seen FileSet                                                                                       // nil if no file can be found twice
	if len(s.Paths) > 1 || strings.Contains(s.Paths[0], "{") || strings.Contains(s.Paths[0], anyFolders) { // they may overlap
		seen = FileSet{}
	}
	var young youngFiles
	opener, err := s.Source.Opener()
	if err != nil {
		return nil, err
	}
	for _, location := range s.Paths {
		op := "list " + location
		p, err := opener.Resolve(location)
		if err != nil {
			return nil, Fatal(plugins.ReasonConfig, op, "", err)
		}
		store, name, err := opener.Open(ctx, p.String())
		if err != nil {
			return nil, ClassedSource(op, err)
		}
		root := strings.TrimSuffix(p.String(), p.Name) // scheme and authority
		if err := refuseHiddenFolder(ctx, store, location, name); err != nil {
			return nil, ClassedSource(op, err)
		}
		err = s.find(ctx, store, root, name, func(f File) {
			if isChosen := s.Source.isChosen; isChosen != nil && !isChosen(f.Path()) {
				return
			}
			if seen == nil || seen.Add(f.Path()) {
				list.Add(f)
				young.add(f.FileVersion())
			}
		})
		if err = ClassedSource(op, err); plugins.ReasonOf(err) == plugins.ReasonNotFound {
			return nil, lateError{err, name}
		} else if err != nil {
			return nil, err
		}
	}
	if err := s.awaitNeighbours(ctx, list); err != nil {
		return nil, err
	}
	return list, young.wait(ctx)
}

// awaitNeighbours notes the uploads that will have the folder and the extension of a listed file, if the source watches folders.
func (s Search) awaitNeighbours(ctx context.Context, list *FileList) error {
	if !s.Source.watchesFolders || !s.Screens {
		return nil
	}
	isSeen := map[string]bool{}
	for f := range list.All() {
		extension := path.Ext(f.Name)
		if isSeen[f.Folder+extension] {
			continue
		}
		isSeen[f.Folder+extension] = true
		store, name, err := s.Source.find(ctx, f)
		if err != nil {
			return Classed("list "+f.Folder, err)
		}
		entries, err := store.List(ctx, path.Dir(name))
		if err != nil {
			return ClassedSource("list "+f.Folder, err)
		}
		for _, upload := range firstUploads(path.Dir(name), entries) {
			if path.Ext(finalName(path.Base(upload))) == extension && !slices.Contains(s.Source.awaited, upload) {
				s.Source.awaited = append(s.Source.awaited, upload)
			}
		}
	}
	return nil
}

// lateError is the error of a search whose files, folder or markers are not there.
type lateError struct {
	error
	pattern string // as the job has it, without the server
}

func (e lateError) Unwrap() error { return e.error }

// IsLate tells job.ObstacleOf that the files may still come.
func (lateError) IsLate() bool { return true }

// MissingFile gives job.FactsOf the pattern that selects nothing. It is empty if the files are there, but not finished.
func (e lateError) MissingFile() string {
	if errors.Is(e.error, ErrNoFiles) || errors.Is(e.error, fs.ErrNotExist) {
		return e.pattern
	}
	return ""
}

// SubjectFiles is the Subject of the finding that Search.Check makes of a lateError.
const SubjectFiles = "files of the source"

// refuseHiddenFolder fails if a location names a folder on an object store, and an empty object is there. MinIO then lists nothing
// below that name.
func refuseHiddenFolder(ctx context.Context, store fsys.FS, location, name string) error {
	if _, isStore := fsys.AsObjectStore(store); !isStore || !strings.HasSuffix(location, "/") {
		return nil
	}
	if info, err := store.Stat(ctx, name); err != nil || info.Dir || info.Size > 0 { // the search reports an error
		return nil
	}
	return Fatal(plugins.ReasonConfig, "list "+location, "delete that object", errors.New("an empty object has the name of the folder, and may hide its files"))
}

// find calls add for the files of one path. root is the scheme and authority of store.
func (s Search) find(ctx context.Context, store fsys.FS, root, pattern string, add func(File)) error {
	if lister, ok := store.(fsys.TreeLister); ok {
		store = &listedTree{FS: store, lister: lister}
	}
	tables := &tableWatch{FS: store, kinds: map[string]string{}}
	if s.Screens {
		store = tables
	}
	added, readsHidden, upload := false, false, ""
	s.Source.lastFolder = ""
	exists, err := s.rule().find(ctx, store, pattern, func(name string, info fsys.Info) error {
		f, accepted, err := s.file(root, name, info)
		if !accepted {
			return err
		}
		if s.Screens && isUpload(pattern, name) {
			upload, s.Source.uploads = name, append(s.Source.uploads, name)
			return nil
		}
		if err := CheckUTF8("read the source", f.Path()); err != nil {
			return err
		}
		add(f)
		s.Source.noteFolders(pattern, name)
		readsHidden = readsHidden || Hidden(f.Name) || strings.Contains(strings.TrimPrefix(name, pattern), "/_")
		if added = true; !s.Screens {
			return nil
		}
		return tables.refuse(ctx, pattern, name)
	})
	for _, name := range tables.hiddenData {
		if !readsHidden && selectsIfVisible(s.Rule, pattern, name) {
			s.Source.hidden = append(s.Source.hidden, name)
		}
	}
	s.noteAwaited(pattern, tables.uploads)
	switch op := "list " + root + pattern; {
	case err != nil:
		return err
	case !exists:
		return Fatal(plugins.ReasonNotFound, op, "", ErrNoFiles)
	case !added && upload != "":
		return Fatal(plugins.ReasonNotFound, op, uploadHint, errors.New("only unfinished uploads are there, such as "+upload))
	}
	return nil
}

// noteAwaited keeps the uploads that a pattern will select once they have their final names.
func (s Search) noteAwaited(pattern string, uploads []string) {
	for _, name := range uploads {
		dir, base := path.Split(name)
		final := finalName(base)
		isSelected := s.Rule.covers(pattern, dir+final) && (s.Accept == nil || s.Accept(final))
		if isSelected && isUpload(pattern, name) && !slices.Contains(s.Source.awaited, name) {
			s.Source.awaited = append(s.Source.awaited, name)
		}
	}
}

func (s Search) file(root, name string, info fsys.Info) (f File, accepted bool, err error) {
	folder, base := path.Split(name)
	isIndex := strings.HasSuffix(base, ".lzo.index") // Hadoop's LzoIndexer lists the blocks of a file there
	if isIndex {
		return f, false, nil
	}
	if s.Accept != nil && !s.Accept(base) {
		s.Source.rejected = name
		return f, false, nil
	}
	if info.Unreadable != "" {
		return f, false, Fatal(plugins.ReasonConfig, "read "+root+name, "or choose a path that leaves the file out", errors.New(info.Unreadable))
	}
	f = File{Folder: root + folder, Name: base, Size: info.Size, ModTime: info.ModTime.UnixMilli()}
	if s.Codec != nil {
		if f.Codec, err = s.Codec(base); err != nil {
			return f, false, Fatal(plugins.ReasonConfig, "", "", err)
		}
	}
	return f, true, nil
}

// Reads reports whether the paths would select a file at location.
func (s Search) Reads(location string) (bool, error) {
	opener, err := s.Source.Opener()
	if err != nil {
		return false, err
	}
	file, err := fsys.Parse(location)
	if err != nil || s.Accept != nil && !s.Accept(path.Base(file.Name)) {
		return false, err
	}
	for _, pattern := range s.Paths {
		p, err := opener.Resolve(pattern)
		if err != nil {
			return false, Fatal(plugins.ReasonConfig, "open source", "", err)
		}
		if p.Scheme == file.Scheme && p.Authority == file.Authority && s.rule().covers(p.Name, file.Name) {
			return true, nil
		}
	}
	return false, nil
}
