package filesource

import (
	"context"
	"errors"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// ObjectPaths are the objects that the S3 and OSS readers of DataX, Addax and ChunJun select. They know no folders,
// and no name is hidden. A pattern may match nothing if another path has an object.
type ObjectPaths struct {
	// Patterns says what each path means, by its name in the file system.
	Patterns map[string]ObjectPattern
	// MayBeEmpty accepts missing objects, and patterns that all match nothing.
	MayBeEmpty bool
}

// ObjectPattern selects the objects whose names begin with Prefix and pass Match. If Match is nil, Prefix is the
// whole name of one object.
type ObjectPattern struct {
	Prefix string
	Match  func(name string) bool
}

// WildcardPattern returns the pattern of DataX and Addax. * stands for any text, also with slashes, and ? for the
// regular expression one. The tools take the rest as a regular expression, so weft accepts that and the plain text.
func WildcardPattern(name, one string) ObjectPattern {
	wild := strings.IndexAny(name, "*?")
	if wild < 0 {
		return ObjectPattern{Prefix: name}
	}
	dir := name[:strings.LastIndexByte(name[:wild], '/')+1]
	plain := strings.NewReplacer(`\*`, ".*", `\?`, one).Replace(regexp.QuoteMeta(name))
	expression := strings.NewReplacer("*", ".*", "?", one).Replace(name[len(dir):])
	match, err := regexp.Compile("^(?s:" + plain + "|" + regexp.QuoteMeta(dir) + "(?:" + expression + "))$")
	if err != nil {
		match = regexp.MustCompile("^(?s:" + plain + ")$")
	}
	return ObjectPattern{Prefix: dir, Match: match.MatchString}
}

func (p ObjectPattern) has(name string) bool {
	if p.Match == nil {
		return name == p.Prefix
	}
	return strings.HasPrefix(name, p.Prefix) && !strings.Contains(name, "/"+runFolderPrefix) && p.Match(name)
}

// each calls found for the objects of the pattern.
func (p ObjectPattern) each(ctx context.Context, store fsys.FS, found foundFile) error {
	if p.Match == nil {
		info, err := store.Stat(ctx, p.Prefix)
		if err != nil || info.Dir {
			return ignoreAbsent(err)
		}
		return found(p.Prefix, info)
	}
	for folders := []string{path.Dir(p.Prefix + "x")}; len(folders) > 0; {
		entries, err := store.List(ctx, folders[0])
		if err != nil && !errors.Is(err, fs.ErrNotExist) && !errors.Is(err, fsys.ErrNotDir) {
			return err
		}
		var inside []string
		for _, e := range entries {
			switch name := path.Join(folders[0], e.Name); {
			case e.Dir && strings.HasPrefix(name, p.Prefix) && !strings.HasPrefix(e.Name, runFolderPrefix):
				inside = append(inside, name)
			case !e.Dir && p.has(name):
				if err := found(name, e); err != nil {
					return err
				}
			}
		}
		folders = append(inside, folders[1:]...)
	}
	return nil
}

func (o ObjectPaths) find(ctx context.Context, store fsys.FS, pattern string, found foundFile) (exists bool, _ error) {
	p := o.Patterns[pattern]
	err := p.each(ctx, store, func(name string, info fsys.Info) error {
		exists = true
		return found(name, info)
	})
	if err != nil || exists || o.MayBeEmpty || p.Match == nil {
		return exists || o.MayBeEmpty, err
	}
	for other, p := range o.Patterns {
		if other == pattern {
			continue
		}
		if err := p.each(ctx, store, func(string, fsys.Info) error { return fs.SkipAll }); err != nil {
			if errors.Is(err, fs.SkipAll) {
				return true, nil
			}
			return false, err
		}
	}
	return false, nil
}

func (o ObjectPaths) covers(pattern, name string) bool { return o.Patterns[pattern].has(name) }
