package ledger

import (
	"context"
	"errors"
	"io/fs"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/upgrade"
)

// TableFolder is a Store near the files of a table. In Hadoop a star also matches hidden names, so its texts are at another
// depth than the rows. They are all in one folder, and a mark says in which:
//
//	<Dir>/.head/.v-000001                               the mark is an empty file
//	<Dir>/.<name>.v-000042
//
//	<Dir>/.head/.v-000001/.d/.d/.d/.<name>.v-000042     the mark is a folder
//
// A ledger may still have the layout of Folder. The mark then takes the place of the next revision of its head, so a writer of
// that layout fails from then on, and begins no second ledger. The first change lets package upgrade move the texts.
//
// A TableFolder is not safe for concurrent use.
type TableFolder struct {
	Folder
	// IsFlat chooses the first form for a new ledger.
	IsFlat bool

	// texts is the folder with all texts; "" until it is known.
	texts   string
	written writtenFile
}

const (
	headName = "head"
	// belowMark is deeper than the files of a table with four partition keys.
	belowMark = ".d/.d/.d"
)

// layout is what the folder of a ledger holds at one moment.
type layout struct {
	// newest is the highest number in the folder of the head.
	newest int64
	// texts is the folder that the mark names; "" if there is no mark.
	texts string
	// apart names the texts that have files in the layout of Folder. The head is the last one.
	apart []string
	// entries is the listing of the folder of the ledger.
	entries []fsys.Info
}

func isMark(e fsys.Info) bool { return e.Dir || e.Size == 0 }

func (f *TableFolder) filesIn(texts, name string) textFiles {
	return textFiles{dir: texts, names: fsys.Series("."+name) + revisions, written: &f.written}
}

// filesApart names the files that a text has in the layout of Folder.
func (f *TableFolder) filesApart(name string) textFiles {
	files := f.filesOf(name)
	files.skips = func(e fsys.Info) bool { return !upgrade.IsLedgerRevision(name, e) }
	return files
}

// readLayout also updates f.texts.
func (f *TableFolder) readLayout(ctx context.Context) (layout, error) {
	return f.readLayoutFrom(ctx, nil)
}

// readLayoutFrom is readLayout with the entries of f.Dir. It lists them if they are nil.
func (f *TableFolder) readLayoutFrom(ctx context.Context, entries []fsys.Info) (found layout, err error) {
	f.texts = ""
	if entries == nil {
		entries, err = f.list(ctx, f.Dir)
	}
	if len(entries) == 0 {
		return found, err
	}
	found.entries = entries
	head := f.filesOf(headName).dir
	if entries, err = f.list(ctx, head); err != nil {
		return found, err
	}
	found.newest = revisions.Newest(entries)
	for _, e := range entries {
		switch {
		case e.Name != revisions.Name(found.newest) || !isMark(e):
		case e.Dir:
			found.texts = path.Join(head, e.Name, belowMark)
		default:
			found.texts = f.Dir
		}
	}
	found.apart = upgrade.LedgerTextsApart(found.entries, entries)
	if len(found.apart) == 0 {
		f.texts = found.texts
	}
	return found, nil
}

// Get implements Store.
func (f *TableFolder) Get(ctx context.Context, name string) (string, int64, error) {
	return f.GetListed(ctx, name, nil)
}

// GetListed is Get for a caller that has just got the entries of the folder from Look. They may be nil.
func (f *TableFolder) GetListed(ctx context.Context, name string, entries []fsys.Info) (string, int64, error) {
	text, revision, err := f.get(ctx, name, entries)
	return text, revision, f.Explain(ctx, "read", err)
}

func (f *TableFolder) get(ctx context.Context, name string, entries []fsys.Info) (text string, revision int64, err error) {
	if f.texts != "" {
		text, revision, err = f.read(ctx, f.filesIn(f.texts, name))
		if revision > 0 || err != nil || name != headName { // without a head, somebody may have deleted the ledger
			return text, revision, err
		}
	}
	found, err := f.readLayoutFrom(ctx, entries)
	if err == nil && len(found.apart) > 0 { // a move writes the new file before it removes the old one
		if text, revision, err = f.read(ctx, f.filesApart(name)); err == nil {
			found, err = f.readLayout(ctx)
		}
	}
	if err != nil || found.texts == "" {
		return text, revision, err
	}
	files := f.filesIn(found.texts, name)
	if found.texts == f.Dir && len(found.apart) == 0 && files.names.Newest(found.entries) > 0 {
		files.listed = found.entries
	}
	if moved, newer, err := f.read(ctx, files); newer > 0 || err != nil {
		return moved, newer, err
	}
	if name == headName && revision == 0 && found.newest > 1 { // there was a head, so the caller finds it damaged
		return "", found.newest, nil
	}
	return text, revision, nil
}

// Put implements Store. The text must have one line.
func (f *TableFolder) Put(ctx context.Context, name, text string, revision int64) (err error) {
	texts := f.texts
	if texts == "" || revision == 0 {
		texts, err = f.prepare(ctx, revision > 0)
	}
	if err == nil {
		err = f.write(ctx, f.filesIn(texts, name), text, revision+1)
	}
	return f.Explain(ctx, "write", err)
}

// prepare returns the folder of the texts, which it creates and fills if needed.
func (f *TableFolder) prepare(ctx context.Context, hasExisted bool) (texts string, _ error) {
	found, err := f.readLayout(ctx)
	if err == nil && hasExisted && found.texts == "" && len(found.apart) == 0 {
		return "", ErrChanged
	}
	if err == nil && found.texts == "" {
		if err = f.mark(ctx, found.newest+1); err == nil {
			found, err = f.readLayout(ctx)
		}
	}
	if err != nil {
		return "", err
	}
	if found.texts == "" { // a writer of the other layout has taken that number
		return "", ErrChanged
	}
	if err := f.makeFolders(ctx, found.texts); err != nil {
		return "", err
	}
	return found.texts, upgrade.MoveLedgerTexts(ctx, f.FS, f.Dir, found.apart, func(name string) error {
		text, revision, err := f.read(ctx, f.filesApart(name))
		if revision > 0 && err == nil {
			err = f.write(ctx, f.filesIn(found.texts, name), text, revision)
		}
		if errors.Is(err, ErrChanged) { // another run has moved it
			return nil
		}
		return err
	})
}

// mark creates the mark with a number, unless that is taken.
func (f *TableFolder) mark(ctx context.Context, number int64) error {
	head := f.filesOf(headName).dir
	if err := f.makeFolders(ctx, head); err != nil {
		return err
	}
	name := path.Join(head, revisions.Name(number))
	var err error
	switch _, isStore := fsys.AsObjectStore(f.FS); {
	case f.IsFlat:
		err = fsys.WriteFileExclusive(ctx, f.FS, name, nil, sharedFilePerm)
	case isStore: // a store that cannot keep a ledger fails here, and gets no part of one
		err = fsys.WriteFileExclusive(ctx, f.FS, path.Join(name, belowMark, ".made"), nil, sharedFilePerm)
	default:
		err = f.FS.Mkdir(ctx, name, fs.ModePerm) // prepare sets its rights
	}
	if errors.Is(err, fs.ErrExist) {
		return nil
	}
	return err
}
