package jobledger

import (
	"context"
	"math"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/checksum"
	"github.com/weft-hadoop/weft/internal/support/parallel"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	// quietTime is how long a file must have stayed as it is. It exceeds the pause of a sender that writes once in a second.
	quietTime = 1500 * time.Millisecond
	// readBudget limits the bytes that one run reads only to know its files later. Of further files it reads the beginning.
	readBudget = 512 << 20
	// packedWeight is how often a compressed byte counts.
	packedWeight = 4
	// maxReaders limits the files that are open at the same time.
	maxReaders = 8
)

// inbox is the source of a run that chooses its files. It keeps what it has read, because a choice may begin again.
type inbox struct {
	filesource.Chooser
	listed   *filesource.FileList
	readers  int
	spent    int64
	contents map[ledger.File]checksum.Content
	// later has the files of a second listing; nil before that.
	later map[ledger.File]bool
}

func sourceFileOf(f ledger.File) filesource.File {
	folder, name := path.Split(f.Path)
	return filesource.File{Folder: folder, Name: name, Size: f.Size, ModTime: f.ModTime}
}

// read returns a zero content for a file that is damaged or closed. The reader of the job reports that, if it gets the file.
func (in *inbox) read(ctx context.Context, f ledger.File, limit int64) (checksum.Content, error) {
	c, err := in.ReadContent(ctx, sourceFileOf(f), limit)
	if err != nil && plugins.ClassOf(err) != plugins.Transient {
		return checksum.Content{}, nil
	}
	return c, err
}

// readContents fills in.contents for some files.
func (in *inbox) readContents(ctx context.Context, files []ledger.File) error {
	files = slices.DeleteFunc(slices.Clone(files), func(f ledger.File) bool { return in.contents[f].Head != "" })
	limits := make([]int64, len(files))
	for i, f := range files {
		cost := f.Size
		if filesource.PlainName(f.Path) != f.Path {
			cost *= packedWeight
		}
		limits[i] = checksum.HeadBytes
		if in.spent+cost <= readBudget {
			limits[i], in.spent = math.MaxInt64, in.spent+cost
		}
	}
	found := make([]checksum.Content, len(files))
	err := parallel.Each(ctx, in.readers, files, func(ctx context.Context, i int, f ledger.File) (err error) {
		found[i], err = in.read(ctx, f, limits[i])
		return err
	})
	for i, f := range files {
		in.contents[f] = found[i]
	}
	return err
}

// hasContent reports whether a file certainly has a content. It reads the rest of the file if that can decide.
func (in *inbox) hasContent(ctx context.Context, f ledger.File, c checksum.Content) (_ bool, err error) {
	if own := in.contents[f]; c.IsWhole && !own.IsWhole && own.MayEqual(c) {
		in.contents[f], err = in.read(ctx, f, math.MaxInt64)
	}
	return c.Equals(in.contents[f]), err
}

// listAgain fills in.later, once the youngest of some files has had time to grow.
func (in *inbox) listAgain(ctx context.Context, files []ledger.File) error {
	if in.later != nil || len(files) == 0 {
		return nil
	}
	var pause time.Duration
	for _, f := range files {
		written := time.UnixMilli(f.ModTime)
		if written.Nanosecond() == 0 { // many servers cut off the fraction
			written = written.Add(time.Second)
		}
		pause = max(pause, min(time.Until(written.Add(quietTime)), quietTime))
	}
	if err := retry.Sleep(ctx, pause); err != nil {
		return err
	}
	closed, err := in.withoutOpenFiles(ctx, files) // first, so that the listing has their final sizes
	if err != nil {
		return err
	}
	listed, err := in.ListFiles(ctx)
	if plugins.ReasonOf(err) == plugins.ReasonNotFound {
		listed = new(filesource.FileList)
	} else if err != nil {
		return err
	}
	in.later = map[ledger.File]bool{}
	for _, f := range closed {
		in.later[f] = false
	}
	for found := range listed.All() {
		if _, isAsked := in.later[fileOf(found)]; isAsked {
			in.later[fileOf(found)] = true
		}
	}
	return nil
}

// withoutOpenFiles leaves out the files that a sender has not closed. The reader of the job reports a lasting failure.
func (in *inbox) withoutOpenFiles(ctx context.Context, files []ledger.File) (closed []ledger.File, _ error) {
	isOpen := make([]bool, len(files))
	err := parallel.Each(ctx, maxReaders, files, func(ctx context.Context, i int, f ledger.File) (err error) {
		isOpen[i], err = in.IsOpen(ctx, sourceFileOf(f))
		if err != nil && plugins.ClassOf(err) != plugins.Transient {
			return nil
		}
		return err
	})
	for i, f := range files {
		if !isOpen[i] {
			closed = append(closed, f)
		}
	}
	return closed, err
}

// serverOf returns the scheme and the authority of a path.
func serverOf(location string) string {
	scheme, rest, _ := strings.Cut(location, "://")
	authority, _, _ := strings.Cut(rest, "/")
	if rest == "" { // file:/in has no authority
		scheme, _, _ = strings.Cut(location, ":")
	}
	return scheme + "://" + authority
}
