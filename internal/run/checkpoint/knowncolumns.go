package checkpoint

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/knowncolumns"
)

func (r Root) knownColumns(name, table string) (Folder, string) {
	return Folder{FS: r.FS, Dir: r.entryPath(knownColumnsStore, name)}, job.ID(table) + ".json"
}

// KnownColumns returns what PutKnownColumns has stored last; "" if there is nothing.
func (r Root) KnownColumns(ctx context.Context, name, table string) (knowncolumns.List, error) {
	f, file := r.knownColumns(name, table)
	list, err := getUnlessDamaged[knowncolumns.List](ctx, f, file)
	if err != nil {
		return "", ignoreAbsent(err)
	}
	return *list, nil
}

// PutKnownColumns stores the columns of one source table of a job.
func (r Root) PutKnownColumns(ctx context.Context, name, table string, list knowncolumns.List) error {
	f, file := r.knownColumns(name, table)
	if err := fsys.MkdirAll(ctx, f.FS, f.Dir, dirPerm); err != nil {
		return err
	}
	return f.put(ctx, file, list)
}

// Pseudonyms returns the newest version of pseudonyms that a table of a job has; 0 if none has any.
func (r Root) Pseudonyms(ctx context.Context, name string) (int, error) {
	f, _ := r.knownColumns(name, "")
	return pseudonymsIn(ctx, f)
}

// PseudonymsOfNamesakes is Pseudonyms for all commands with the job name of a command. A nightly command whose target has
// a date is such a namesake of its earlier runs.
func (r Root) PseudonymsOfNamesakes(ctx context.Context, command *job.Spec) (version int, _ error) {
	own, _ := r.knownColumns(command.SeriesName(), "")
	parent := path.Dir(own.Dir)
	entries, err := r.FS.List(ctx, parent)
	if err != nil {
		return 0, ignoreAbsent(err)
	}
	for _, e := range entries {
		if !command.IsSeriesOfNamesake(e.Name) {
			continue
		}
		found, err := pseudonymsIn(ctx, Folder{FS: r.FS, Dir: path.Join(parent, e.Name)})
		if err != nil {
			return 0, err
		}
		if version = max(version, found); version == transform.NewestPseudonyms {
			break
		}
	}
	return version, nil
}

func pseudonymsIn(ctx context.Context, f Folder) (version int, _ error) {
	entries, err := f.FS.List(ctx, f.Dir)
	if err != nil {
		return 0, ignoreAbsent(err)
	}
	for _, e := range entries {
		if !strings.HasSuffix(e.Name, ".json") { // an unfinished write
			continue
		}
		list, err := getUnlessDamaged[knowncolumns.List](ctx, f, e.Name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return 0, err
		}
		version = max(version, list.Pseudonyms())
	}
	return version, nil
}

func (r Root) targetPseudonyms(target string) (Folder, string) {
	return Folder{FS: r.FS, Dir: path.Join(r.Dir, "pseudonyms")}, fmt.Sprintf("%.16x.json", sha256.Sum256([]byte(target)))
}

// TargetPseudonyms returns what PutTargetPseudonyms has stored last; 0 if there is nothing.
func (r Root) TargetPseudonyms(ctx context.Context, target string) (int, error) {
	f, file := r.targetPseudonyms(target)
	version, err := getUnlessDamaged[int](ctx, f, file)
	if err != nil {
		return 0, ignoreAbsent(err)
	}
	return *version, nil
}

// PutTargetPseudonyms stores the version of the pseudonyms that a run of any job writes into a target.
func (r Root) PutTargetPseudonyms(ctx context.Context, target string, version int) error {
	f, file := r.targetPseudonyms(target)
	if err := fsys.MkdirAll(ctx, f.FS, f.Dir, dirPerm); err != nil {
		return err
	}
	return f.put(ctx, file, version)
}
