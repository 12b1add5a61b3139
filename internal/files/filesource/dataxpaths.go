package filesource

import (
	"context"
	"path"
	"regexp"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// DataXPaths are paths of DataX's txtfilereader: a folder means every file below it, * and ?
// stand for slashes too, and no name is hidden. The rest of a path with a wildcard is a regular
// expression, or else plain text. Source: DataX's TxtFileReader.
type DataXPaths struct{}

// runFolderPrefix begins the names of the folders in which runs keep what is not committed.
const runFolderPrefix = ".weft-"

// dataxPath is a parsed path of DataXPaths.
type dataxPath struct {
	root  string
	match *regexp.Regexp // whole names; nil for all below root
}

func parseDataXPath(name string) dataxPath {
	wild := strings.IndexAny(name, "*?")
	if wild < 0 {
		return dataxPath{root: path.Clean(name)}
	}
	root := name[:strings.LastIndexByte(name[:wild], '/')+1]
	pattern := strings.NewReplacer(`\*`, ".*", `\?`, ".?").Replace(regexp.QuoteMeta(name))
	expression := strings.NewReplacer("*", ".*", "?", ".?").Replace(name[len(root):])
	match, err := regexp.Compile("^(?s:" + pattern + "|" + regexp.QuoteMeta(root) + "(?:" + expression + "))$")
	if err != nil {
		match = regexp.MustCompile("^(?s:" + pattern + ")$")
	}
	return dataxPath{root: path.Clean(root), match: match}
}

// has reports whether the path selects the named file.
func (d dataxPath) has(name string) bool {
	if strings.Contains(name, "/"+runFolderPrefix) {
		return false
	}
	if d.match != nil {
		return d.match.MatchString(name)
	}
	return name == d.root || strings.HasPrefix(name, strings.TrimSuffix(d.root, "/")+"/")
}

func (DataXPaths) find(ctx context.Context, store fsys.FS, pattern string, found foundFile) (exists bool, _ error) {
	d := parseDataXPath(pattern)
	if d.match != nil {
		if info, err := store.Stat(ctx, pattern); err == nil && !info.Dir { // a file of this very name
			return true, found(pattern, info)
		}
	}
	info, err := store.Stat(ctx, d.root)
	if err != nil {
		return false, err
	}
	if !info.Dir {
		if !d.has(d.root) {
			return false, nil
		}
		return true, found(d.root, info)
	}
	for folders := []string{d.root}; len(folders) > 0; {
		dir := folders[0]
		entries, err := store.List(ctx, dir)
		if err != nil {
			return exists, err
		}
		var inside []string
		for _, e := range entries {
			switch full := path.Join(dir, e.Name); {
			case e.Dir:
				inside = append(inside, full)
			case d.has(full):
				exists = true
				if err := found(full, e); err != nil {
					return exists, err
				}
			}
		}
		if dir == d.root {
			done, err := descend(ctx, store, dir, len(inside))
			if err != nil {
				return exists, err
			}
			defer done()
		}
		folders = append(inside, folders[1:]...)
	}
	return exists, nil
}

func (DataXPaths) covers(pattern, name string) bool { return parseDataXPath(pattern).has(name) }
