package filetarget

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"path"
	"sync"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
)

// convertedName is the folder of the copies. It belongs to no run, so that any run can go on with them.
const convertedName = ".weft.converted"

// ErrOutsideOfTable refuses to convert a file that other tables or programs may use.
var ErrOutsideOfTable = errors.New("the file is outside the folder of its table")

// Rewrite replaces files of a Table by converted copies. Several goroutines may use it.
type Rewrite struct {
	table Table
	dir   string
	mu    sync.Mutex // guards the ownership
}

// Conversion makes a copy of a file that has the same rows in another form.
type Conversion struct {
	File filesource.File
	// Goal describes that form. A copy with another goal is not used.
	Goal string
	// Write writes the copy, and Check reads it back.
	Write func(io.Writer) error
	Check func(converted filesource.File) error
}

// BeginRewrite owns the table until Close, as an overwrite does.
func (t Table) BeginRewrite(ctx context.Context) (*Rewrite, error) {
	settings := t.Settings
	settings.Mode = Overwrite
	own := Table{New(settings)}
	if err := own.openFS(ctx); err != nil {
		return nil, err
	}
	if err := fsys.MkdirAllShared(ctx, own.fs, own.at.Name, dirPerm); err != nil { // Hive's SET LOCATION does not create the folder
		return nil, filesource.Classed(own.at.String(), err)
	}
	if err := own.Own(ctx); err != nil {
		return nil, err
	}
	return &Rewrite{table: own, dir: path.Join(own.at.Name, convertedName)}, nil
}

// Close ends the ownership.
func (r *Rewrite) Close(ctx context.Context) error { return r.table.Close(ctx) }

// copyName changes with the file and with the goal.
func (r *Rewrite) copyName(c Conversion) string {
	sum := sha256.Sum256(fmt.Appendln(nil, c.File.Path(), c.File.Size, c.File.ModTime, c.Goal))
	return path.Join(r.dir, fmt.Sprintf("%x", sum[:16]))
}

// Convert makes the copy, unless it is there. It changes nothing that is visible.
func (r *Rewrite) Convert(ctx context.Context, c Conversion) error {
	t := r.table
	name, err := t.nameOf(ctx, c.File.Path())
	if err != nil {
		return err
	}
	if !fsys.Within(name, t.at.Name) {
		return ErrOutsideOfTable
	}
	if isThere, err := fsys.Exists(ctx, t.fs, r.copyName(c)); isThere || err != nil {
		return err
	}
	old, err := t.fs.Stat(ctx, name)
	if err != nil {
		return err
	}
	if err := mayWrite(ctx, t.fs, path.Dir(name)); err != nil {
		return err
	}
	if err := fsys.MkdirAll(ctx, t.fs, r.dir, 0o700); err != nil { // a partition may be more private than its table
		return err
	}
	temporary, file, err := fsys.CreateTemp(ctx, t.fs, r.copyName(c), old.Perm)
	if err != nil {
		return err
	}
	if err = errors.Join(c.Write(file), file.Sync(), file.Close()); err == nil {
		err = r.accept(ctx, c, temporary, old)
	}
	if err != nil {
		return errors.Join(err, ignoreMissing(t.fs.Remove(ctx, temporary)))
	}
	return nil
}

// accept checks a written copy, and gives it its name and the permissions of the old file.
func (r *Rewrite) accept(ctx context.Context, c Conversion, temporary string, old fsys.Info) error {
	t := r.table
	info, err := t.fs.Stat(ctx, temporary)
	if err != nil {
		return err
	}
	err = c.Check(filesource.File{Folder: t.location(r.dir) + "/", Name: path.Base(temporary), Size: info.Size, ModTime: info.ModTime.UnixMilli()})
	if err == nil && info.Perm != old.Perm {
		err = fsys.Chmod(ctx, t.fs, temporary, old.Perm)
	}
	if err != nil {
		return err
	}
	return t.fs.Rename(ctx, temporary, r.copyName(c))
}

// Replace is Convert, and puts the copy in the place of its file.
func (r *Rewrite) Replace(ctx context.Context, c Conversion) error {
	if err := r.Convert(ctx, c); err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	t := r.table
	name, err := t.nameOf(ctx, c.File.Path())
	if err != nil {
		return err
	}
	if err := t.checkOwner(ctx); err != nil {
		return err
	}
	now, err := t.fs.Stat(ctx, name)
	if err != nil || now.Size != c.File.Size || now.ModTime.UnixMilli() != c.File.ModTime { // Hive has overwritten it
		return ignoreMissing(err)
	}
	checksums := path.Join(path.Dir(name), "."+path.Base(name)+".crc") // Hadoop writes them on a local disk
	if err := t.fs.Remove(ctx, checksums); ignoreMissing(err) != nil {
		return err
	}
	return t.fs.Rename(ctx, r.copyName(c), name)
}

// RemoveCopies removes those that have replaced no file.
func (r *Rewrite) RemoveCopies(ctx context.Context) error {
	return filesource.Classed("remove "+r.dir, r.table.fs.RemoveAll(ctx, r.dir))
}
