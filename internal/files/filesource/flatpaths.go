package filesource

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// FlatPaths are files, folders with the files in them, and patterns with * ? [a-z] in the last
// part. Hidden names, and folders in folders, are left out.
type FlatPaths struct {
	// RefusesFolders makes a visible folder in a folder an error. A pattern still leaves it out.
	RefusesFolders bool
}

func (p FlatPaths) find(ctx context.Context, store fsys.FS, name string, found foundFile) (exists bool, _ error) {
	info, err := store.Stat(ctx, name)
	if err == nil && !info.Dir {
		return true, found(name, info)
	}
	dir, pattern := name, "*"
	if errors.Is(err, fs.ErrNotExist) && strings.ContainsAny(path.Base(name), "*?[") {
		dir, pattern = path.Split(name)
		dir, err = path.Clean(dir), nil
	}
	if err != nil {
		return false, err
	}
	entries, err := store.List(ctx, dir)
	if err != nil {
		return false, err
	}
	for _, e := range entries {
		match, err := path.Match(pattern, e.Name)
		if err != nil {
			return false, Fatal(plugins.ReasonConfig, "list "+name, "", err)
		}
		if p.RefusesFolders && dir == name && e.Dir && !Hidden(e.Name) {
			return true, Fatal(plugins.ReasonConfig, "list "+name, "end the path with /* to read only the files beside it; the plugins hive and hdfs read subfolders",
				fmt.Errorf("it has the subfolder %s, whose files would be left out", e.Name))
		}
		if match && !e.Dir && !Hidden(e.Name) {
			exists = true
			if err := found(path.Join(dir, e.Name), e); err != nil {
				return exists, err
			}
		}
	}
	return exists, nil
}

func (FlatPaths) covers(pattern, name string) bool {
	dir, base := path.Split(name)
	above, last := path.Split(pattern)
	match, _ := path.Match(last, base) // a bad pattern is a plain name, or find reports it
	return pattern+"/" == dir || above == dir && (match || last == base)
}
