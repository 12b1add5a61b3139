package filetarget

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A receiver may wait for a file of a fixed name, or for a file even if there are no rows. Attempts
// write their files as always. Before the commit is planned, the missing file is composed in the folder
// of the run. From then on it is a sealed file like any other.

// Single gives the output of a run one file with a fixed name.
type Single struct {
	// Name is the whole name; empty for the usual names. The mode applies only to this name. Append
	// refuses it if it exists.
	Name string
	// OwnsFolder makes each mode apply to all files.
	OwnsFolder bool
	// CheckReplaced, unless it is nil, fails if the existing file of that name must not be replaced.
	CheckReplaced func(location string, file io.ReaderAt, size int64) error

	// The rest is for ChunJun's ftpFileName.

	// Channels, if above 1, is the number of files. They are named as a_0_0.csv and a_1_0.csv for a.csv.
	Channels int
	// ClearsFolder makes Overwrite apply to all files.
	ClearsFolder bool
	// Evades makes Append choose another name if the name exists: a_<Evasion>.csv, or with the hash of
	// the run.
	Evades  bool
	Evasion string
}

// Compose writes one file with the rows of the parts, which are sealed files. Without parts it writes a
// file without rows. It closes each part that it opens.
type Compose func(ctx context.Context, file io.Writer, parts []func() (io.ReadCloser, error)) error

// infixed returns a name with a text before its extension.
func infixed(name, text string) string {
	extension := path.Ext(name)
	return strings.TrimSuffix(name, extension) + "_" + text + extension
}

// has reports whether a run may give a file this name.
func (s Single) has(name string) bool {
	if s.Channels <= 1 || !strings.HasPrefix(name, strings.TrimSuffix(s.Name, path.Ext(s.Name))+"_") {
		return name == s.Name
	}
	pattern := strings.Replace(regexp.QuoteMeta(infixed(s.Name, "/")), "/", `\d+_\d+`, 1)
	return regexp.MustCompile("^" + pattern + "$").MatchString(name)
}

// concerns reports whether the mode applies to an existing entry of the target.
func (t *Target) concerns(e fsys.Info) bool {
	switch s := t.Single; {
	case s.Name == "":
		return strings.HasSuffix(e.Name, t.ScopeExtension) && (strings.HasPrefix(e.Name, t.Prefix) || !e.Dir && strings.HasPrefix(e.Name, t.Scope))
	case s.has(e.Name), s.OwnsFolder:
		return true
	default: // the commit removes and writes the markers of its own names
		return s.ClearsFolder && t.Mode == Overwrite && !s.has(strings.TrimSuffix(e.Name, t.Markers.Suffix))
	}
}

// refuseTakenName fails if Append would have to replace the file of a Single.
func (t *Target) refuseTakenName(ctx context.Context) error {
	if t.Single.Name == "" || t.Single.Evades {
		return nil
	}
	files, folders, err := t.listExisting(ctx)
	if taken := append(files, folders...); len(taken) > 0 {
		return filesource.Fatal(plugins.ReasonExists, t.at.String(), moveOrOverwriteHint,
			fmt.Errorf("it already holds %s, whose rows would be lost, and writeMode is append", taken[0].Name))
	}
	return err
}

// checkReplacedSingle calls Single.CheckReplaced, if its file is among those that the commit replaces. It refuses a link,
// unless the job is about the whole folder.
func (t *Target) checkReplacedSingle(ctx context.Context, replaced []fsys.Info) error {
	i := slices.IndexFunc(replaced, func(f fsys.Info) bool { return f.Name == t.Single.Name })
	name := path.Join(t.at.Name, t.Single.Name)
	if i >= 0 && replaced[i].IsLink && !t.Single.OwnsFolder && !t.Single.ClearsFolder {
		return filesource.Fatal(plugins.ReasonConfig, "replace "+t.location(name), "name the file that it points to, or remove the link",
			errors.New("it is a symbolic link, and the file behind it would keep its old rows"))
	}
	if i < 0 || t.Single.CheckReplaced == nil {
		return nil
	}
	file, err := t.fs.Open(ctx, name)
	if errors.Is(err, errNotExist) { // its receiver has just taken it
		return nil
	}
	if err != nil {
		return filesource.Classed("read the file that would be replaced", err)
	}
	defer file.Close()
	return t.Single.CheckReplaced(t.location(name), file.(io.ReaderAt), replaced[i].Size)
}

// outputFiles returns the files that the commit makes visible. It composes those that no attempt has
// written.
func (t *Target) outputFiles(ctx context.Context, files []sealedFile, staging string) ([]sealedFile, error) {
	if err := t.checkStaged(files, staging); err != nil {
		return nil, err
	}
	switch {
	case len(files) == 0 && !t.EmptyFile, len(files) > 0 && t.Single.Name == "":
		return files, nil
	case t.Single.Name == "":
		empty, err := t.publisher().compose(ctx, staging, t.finalName(sealedFile{}), nil)
		return []sealedFile{empty}, err
	}
	joined := make([]sealedFile, max(1, min(len(files), t.Single.Channels)))
	for i := range joined {
		name, err := t.singleName(ctx, i, len(joined))
		if err != nil {
			return nil, err
		}
		if joined[i], err = t.publisher().compose(ctx, staging, name, files[i*len(files)/len(joined):(i+1)*len(files)/len(joined)]); err != nil {
			return nil, err
		}
	}
	return joined, nil
}

// singleName returns the name of file i of n.
func (t *Target) singleName(ctx context.Context, i, n int) (string, error) {
	name := t.Single.Name
	if n > 1 {
		name = infixed(name, fmt.Sprintf("%d_0", i))
	}
	if !t.Single.Evades {
		return name, nil
	}
	for _, free := range []string{name, infixed(name, cmp.Or(t.Single.Evasion, t.hash()))} {
		if taken, err := fsys.Exists(ctx, t.fs, path.Join(t.at.Name, free)); !taken {
			return free, err
		}
	}
	return infixed(name, t.hash()), nil
}

// join fills a file with the rows of the parts, and seals it. It gets the name at the commit.
func (t *Target) join(ctx context.Context, file *File, name string, parts []sealedFile) (sealedFile, error) {
	open := make([]func() (io.ReadCloser, error), len(parts))
	for i, part := range parts {
		open[i] = func() (io.ReadCloser, error) { return t.fs.Open(ctx, part.path()) }
	}
	sealed, err := fill(ctx, file, func() error {
		if len(parts) == 1 {
			return t.copyContent(ctx, file, parts[0].path())
		}
		return t.Compose(ctx, contextWriter{ctx, file}, open)
	})
	if err != nil {
		return sealedFile{}, err
	}
	joined, err := newSealedFile(sealed, unitID{}, 0)
	joined.fixedName = name
	return joined, err
}

// copyContent reads a file and writes it. An object store's own copy ends at 5 GiB.
func (t *Target) copyContent(ctx context.Context, to io.Writer, from string) error {
	source, err := t.fs.Open(ctx, from)
	if err != nil {
		return err
	}
	_, err = io.CopyBuffer(contextWriter{ctx, to}, struct{ io.Reader }{source}, make([]byte, bufferBytes))
	return errors.Join(err, source.Close())
}

// fill seals a file that write has filled, or else drops it.
func fill(ctx context.Context, file *File, write func() error) (sealed plugins.File, err error) {
	if err = write(); err == nil {
		sealed, err = file.Seal(ctx)
	}
	if err != nil {
		err = errors.Join(err, file.Drop(ctx))
	}
	return sealed, err
}

// contextWriter stops a long copy when its context ends.
type contextWriter struct {
	ctx  context.Context
	file io.Writer
}

func (w contextWriter) Write(p []byte) (int, error) {
	if err := w.ctx.Err(); err != nil {
		return 0, err
	}
	return w.file.Write(p)
}

var moveOrOverwriteHint = remedy.JobHint("move the file away, or %s", remedy.WriteMode.To("overwrite"))
