package backend

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/plugins"
)

// CheckStaging looks at the folder that a user's runs will be kept in, or at the nearest one above that exists. key is the
// setting that names it.
func (c *Checks) CheckStaging(ctx context.Context, uri string, root checkpoint.Root, user, key string) error {
	denied := func(err error) error {
		problem := errcode.New(errcode.ClusterDenied, "staging folder "+uri, err)
		problem.Hint = fmt.Sprintf("if it does not exist, an administrator can create it: hdfs dfs -mkdir -p %[1]s && hdfs dfs -chown %[2]s %[1]s", root.Dir, user)
		if _, isStore := fsys.AsObjectStore(root.FS); isStore {
			problem.Hint = "allow this login to list, read, write and delete there"
		}
		problem.Hint += "; or name another folder with -D " + key + "=..."
		return problem
	}
	for dir := root.Dir; ; dir = path.Dir(dir) {
		info, err := root.FS.Stat(ctx, dir)
		switch {
		case errors.Is(err, fs.ErrNotExist) && dir != "/":
			continue
		case errors.Is(err, fs.ErrPermission):
			return denied(err)
		case err != nil:
			return err
		case !info.Dir:
			return errcode.New(errcode.Config, "staging folder "+uri, fmt.Errorf("%s: %w", dir, fsys.ErrNotDir))
		}
		err = fsys.Access(ctx, root.FS, dir, fsys.WriteAndEnter)
		switch {
		case errors.Is(err, fs.ErrPermission):
			return denied(err)
		case err != nil && !errors.Is(err, fsys.ErrUnsupported):
			return err
		case dir == root.Dir:
			c.Add(plugins.OK, "", "staging", uri+" exists", "")
		default:
			c.Add(plugins.OK, "", "staging", fmt.Sprintf("%s will be created in %s", uri, dir), "")
		}
		return nil
	}
}
