package viewfs

import (
	"cmp"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

const tablePrefix = "fs.viewfs.mounttable."

// Table is a mount table (org.apache.hadoop.fs.viewfs.InodeTree).
type Table struct {
	// Home is the folder of the users' home folders.
	Home string

	name     string
	mounts   map[string]*mount   // by mount point
	children map[string][]string // for each folder above a mount point, the entries that lead to one
	patterns []pattern
}

// mount is one link of a table.
type mount struct {
	point   string
	target  fsys.Path
	refused error // why the link cannot be used
}

// pattern is a regex link. Hadoop tries it before the other links.
type pattern struct {
	source  *regexp.Regexp
	refused error
}

// Load returns the mount table of a scheme and an authority, or nil if its paths are not translated.
// A site can give hdfs:// a mount table, too, with ViewFileSystemOverloadScheme.
func Load(conf *hadoopconf.Conf, scheme, authority string) (*Table, error) {
	class := conf.String("fs."+scheme+".impl", "")
	overloaded := strings.HasSuffix(class, ".ViewFileSystemOverloadScheme") || strings.HasSuffix(class, ".ViewDistributedFileSystem")
	if scheme != "viewfs" && !overloaded {
		return nil, nil
	}
	if key := tablePrefix + "path"; overloaded && conf.String(key, "") != "" {
		return nil, fmt.Errorf("%s: %s is not supported; include the mount table in core-site.xml", conf.Origin(key), key)
	}
	withoutPort, err := conf.Bool("fs.viewfs.ignore.port.in.mount.table.name", overloaded)
	if err != nil {
		return nil, err
	}
	if withoutPort {
		authority, _, _ = strings.Cut(authority, ":")
	}
	t := &Table{name: cmp.Or(authority, conf.String(tablePrefix+"default.name.key", "default")),
		mounts: map[string]*mount{}, children: map[string][]string{}}
	prefix := tablePrefix + t.name + "."
	t.Home = conf.String(prefix+"homedir", "/user")
	for _, key := range conf.Keys() {
		if link, ok := strings.CutPrefix(key, prefix+"link"); ok {
			if err := t.add(link, conf.String(key, ""), conf.Origin(key)+": "+key); err != nil {
				return nil, err
			}
		}
	}
	switch {
	case len(t.mounts)+len(t.patterns) > 0:
		return t, nil
	case overloaded:
		return nil, nil
	}
	return nil, fmt.Errorf("the site files have no mount table %q (%slink.*)", t.name, prefix)
}

// add adds a link. link is the end of its key, such as "Merge./data". where names it in errors.
func (t *Table) add(link, target, where string) error {
	kind, source, _ := strings.Cut(link, ".")
	unsupported := fmt.Errorf("%w: %s: weft follows only links to one folder; name that folder with hdfs://", fsys.ErrUnsupported, where)
	m := &mount{}
	switch kind {
	case "", "Merge":
	case "Fallback", "MergeSlash":
		source = "/"
	case "Nfly":
		_, source, _ = strings.Cut(source, ".") // after its settings
	case "Regex":
		if _, rest, ok := strings.Cut(source, "#."); ok {
			source = rest
		}
		re, err := regexp.Compile(source)
		if err != nil { // it might match any name
			return unsupported
		}
		t.patterns = append(t.patterns, pattern{re, unsupported})
		return nil
	default:
		return unsupported
	}
	if kind == "Nfly" || kind == "Merge" && strings.Contains(target, ",") {
		m.refused = unsupported
	} else if u, err := url.Parse(target); err != nil || u.Scheme == "" {
		m.refused = fmt.Errorf("%s: its value is not a URI such as hdfs://ns1/data", where)
	} else if m.target, err = fsys.Parse(u.Scheme + "://" + u.Host + u.Path); err != nil {
		m.refused = fmt.Errorf("%s: %w", where, err)
	}
	var err error
	if m.point, err = fsys.Clean(source); err != nil {
		return fmt.Errorf("%s: %w", where, err)
	}
	if t.mounts[m.point] != nil {
		return fmt.Errorf("%s: %s has another link already", where, m.point)
	}
	t.mounts[m.point] = m
	for name := m.point; name != "/"; name = path.Dir(name) {
		if dir, base := path.Dir(name), path.Base(name); !slices.Contains(t.children[dir], base) {
			t.children[dir] = append(t.children[dir], base)
		}
	}
	return nil
}

// Authorities returns the authorities of the links to file systems of a scheme, sorted.
func (t *Table) Authorities(scheme string) []string {
	var list []string
	for _, m := range t.mounts {
		if m.target.Scheme == scheme {
			list = append(list, m.target.Authority)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// mountOf returns the mount of a name, or nil if it has none.
func (t *Table) mountOf(name string) (*mount, error) {
	for _, p := range t.patterns {
		if p.source.MatchString(name) {
			return nil, p.refused
		}
	}
	for ; ; name = path.Dir(name) {
		if m := t.mounts[name]; m != nil {
			return m, m.refused
		}
		if name == "/" {
			return nil, nil
		}
	}
}

// isAbove reports whether there is a mount point below a name.
func (t *Table) isAbove(name string) bool { return len(t.children[name]) > 0 }

// stored translates a name that belongs to m.
func (m *mount) stored(name string) fsys.Path {
	return m.target.Join(strings.TrimPrefix(name, m.point))
}

// Stored implements fsys.View.
func (t *Table) Stored(name string) (fsys.Path, error) {
	m, err := t.mountOf(name)
	if err != nil {
		return fsys.Path{}, err
	}
	if m == nil {
		return fsys.Path{}, fmt.Errorf("%s belongs to no mount point of the mount table %q", name, t.name)
	}
	return m.stored(name), nil
}

// CheckOneMount implements fsys.View.
func (t *Table) CheckOneMount(names ...string) error {
	var first *mount
	for _, name := range names {
		if t.isAbove(name) {
			point := name
			for point == name || t.mounts[point] == nil {
				point = path.Join(point, t.children[point][0])
			}
			return fmt.Errorf("%s contains the mount point %s, and files cannot move between mount points", name, point)
		}
		if _, err := t.Stored(name); err != nil {
			return err
		}
		m, _ := t.mountOf(name) // Stored has reported its error
		if first = cmp.Or(first, m); m != first {
			return fmt.Errorf("files cannot move between the mount points %s and %s", first.point, m.point)
		}
	}
	return nil
}
