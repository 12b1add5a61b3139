package checkpoint

import (
	"context"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/transform/knowncolumns"
)

func (r Root) knownColumns(name, table string) (Folder, string) {
	return Folder{FS: r.FS, Dir: path.Join(r.Dir, "known-columns", job.ID(name))}, job.ID(table) + ".json"
}

// KnownColumns returns what PutKnownColumns has stored last; "" if there is nothing.
func (r Root) KnownColumns(ctx context.Context, name, table string) (knowncolumns.List, error) {
	f, file := r.knownColumns(name, table)
	list, err := get[knowncolumns.List](ctx, f, file)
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
