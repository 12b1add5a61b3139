package filesource

import (
	"context"
	"errors"
	"fmt"
	"path"
	"regexp"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// ServerPaths are paths of ftpreader in DataX, FlinkX and ChunJun. A folder means every file
// below it. * and ? match neither a slash nor the dot at the start of a name, because DataX lets
// the server expand them.
type ServerPaths struct {
	// Regexp makes the last part of a path a regular expression, if it is one. As in ChunJun, it
	// selects files by their names, at any depth.
	Regexp bool
	// SkipsDotNames leaves out files and folders whose names begin with a dot, as FTP's LIST does.
	SkipsDotNames bool
}

// serverPath is a parsed path of ServerPaths.
type serverPath struct {
	root  string           // the folders without wildcards
	parts []*regexp.Regexp // the names below root, one for each level
	name  *regexp.Regexp   // the names of files at any depth; nil for all
}

// regexpOf returns the regular expression in the last part of a path; nil if there is none. A part
// such as *.csv is a wildcard: no regular expression begins like that.
func (s ServerPaths) regexpOf(pattern string) (*regexp.Regexp, error) {
	last := path.Base(pattern)
	if !s.Regexp || !strings.ContainsAny(last, `*?+|(){}[]\$^`) || strings.ContainsAny(last[:1], "*?") {
		return nil, nil
	}
	if _, err := regexp.Compile(last); err != nil {
		return nil, fmt.Errorf("the last part of the path is a regular expression, as in ChunJun: %w", err)
	}
	return regexp.Compile("^(?:" + last + ")$")
}

// LooksLikeWildcard reports whether a path has a regular expression such as part_*.csv, whose
// author probably meant a wildcard.
func (s ServerPaths) LooksLikeWildcard(pattern string) bool {
	name, _ := s.regexpOf(pattern) // the search reports the error
	last := path.Base(pattern)
	return name != nil && !strings.ContainsAny(last, `\[(`) && strings.ContainsAny(strings.ReplaceAll(last, ".*", ""), "*?")
}

func (s ServerPaths) parse(pattern string) (p serverPath, err error) {
	if p.name, err = s.regexpOf(pattern); p.name != nil {
		pattern = path.Dir(pattern)
	}
	p.root = pattern
	if wild := strings.IndexAny(pattern, "*?"); wild >= 0 {
		slash := strings.LastIndexByte(pattern[:wild], '/')
		p.root = path.Clean(pattern[:slash+1])
		for part := range strings.SplitSeq(pattern[slash+1:], "/") {
			p.parts = append(p.parts, regexp.MustCompile("(?s)^"+strings.NewReplacer(`\*`, ".*", `\?`, ".").Replace(regexp.QuoteMeta(part))+"$"))
		}
	}
	return p, err
}

// enters reports whether a name belongs to the path. depth counts the folders between root and it.
func (s ServerPaths) enters(p serverPath, name string, depth int) bool {
	isDotName := strings.HasPrefix(name, ".")
	switch {
	case strings.HasPrefix(name, runFolderPrefix):
		return false
	case depth < len(p.parts):
		return p.parts[depth].MatchString(name) && (!isDotName || strings.HasPrefix(p.parts[depth].String(), `(?s)^\.`))
	}
	return !isDotName || !s.SkipsDotNames
}

// takes reports whether a file that belongs to the path is read.
func (p serverPath) takes(name string, depth int) bool {
	return depth+1 >= len(p.parts) && (p.name == nil || p.name.MatchString(name))
}

func (s ServerPaths) find(ctx context.Context, store fsys.FS, pattern string, found foundFile) (exists bool, _ error) {
	p, syntaxErr := s.parse(pattern)
	info, err := store.Stat(ctx, pattern)
	switch {
	case err == nil && !info.Dir: // a name that exists is no pattern
		return true, found(pattern, info)
	case err == nil:
		p = serverPath{root: pattern}
	case syntaxErr != nil:
		return false, Fatal(plugins.ReasonConfig, "list "+pattern, "write it without look-ahead and back references", syntaxErr)
	case p.root == pattern:
		return false, err
	}
	var walk func(dir string, depth int) error
	walk = func(dir string, depth int) error {
		entries, err := store.List(ctx, dir)
		for _, e := range entries {
			switch {
			case err != nil:
			case !s.enters(p, e.Name, depth):
				exists = exists || s.Regexp && p.name == nil && p.parts == nil // FlinkX takes a folder with only hidden files
			case e.Dir:
				err = walk(path.Join(dir, e.Name), depth+1)
			case p.takes(e.Name, depth):
				exists, err = true, found(path.Join(dir, e.Name), e)
			}
		}
		return err
	}
	if err = walk(p.root, 0); err == nil && !exists && p.name != nil {
		err = Fatal(plugins.ReasonNotFound, "list "+pattern, "any text is .* and any character is .",
			errors.New("no files are there: the last part of the path is a regular expression, as in ChunJun"))
	}
	return exists, err
}

func (s ServerPaths) covers(pattern, name string) bool {
	p, _ := s.parse(pattern) // a bad pattern is a plain name, or find reports it
	return name == pattern || s.reaches(serverPath{root: pattern}, name) || s.reaches(p, name)
}

func (s ServerPaths) reaches(p serverPath, name string) bool {
	below, ok := strings.CutPrefix(name, strings.TrimSuffix(p.root, "/")+"/")
	names := strings.Split(below, "/")
	for depth, n := range names {
		ok = ok && s.enters(p, n, depth)
	}
	return ok && p.takes(path.Base(name), len(names)-1)
}
