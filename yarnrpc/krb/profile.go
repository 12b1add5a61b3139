package krb

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// profile holds the settings of krb5.conf in the order of the files. Each is a path and a value, such as
// realms, EXAMPLE.COM, kdc = kdc1.example.com.
type profile struct {
	settings []setting
	final    [][]string // paths that are marked with *
	closed   int        // so many of final come from earlier files of KRB5_CONFIG, and hide the settings of this one
}

type setting struct {
	path  []string
	value string
}

// readProfile reads a list of files and folders. It skips those that cannot be opened, as kinit does, unless all are.
func readProfile(names []string) (*profile, error) {
	p := &profile{}
	var skipped []error
	for _, name := range names {
		p.closed = len(p.final)
		read := p.addFile
		if info, err := os.Stat(name); err == nil && info.IsDir() {
			read = p.addDir
		}
		err := read(name, 0)
		if file := new(fs.PathError); errors.As(err, &file) && file.Path == name {
			skipped = append(skipped, err)
		} else if err != nil {
			return nil, err
		}
	}
	if len(skipped) == len(names) {
		return nil, skipped[0]
	}
	return p, nil
}

// maxInclude limits the depth of includes.
const maxInclude = 10

func (p *profile) addDir(dir string, depth int) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries { // sorted by name
		if !includable(e.Name()) || e.IsDir() {
			continue
		}
		if err := p.addFile(filepath.Join(dir, e.Name()), depth); err != nil {
			return err
		}
	}
	return nil
}

// includable reports whether includedir reads a file: its name has only letters, digits, - and _, or ends in .conf.
func includable(name string) bool {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_"
	return strings.Trim(name, plain) == "" || name[0] != '.' && strings.HasSuffix(name, ".conf")
}

// addFile reads one file. It accepts more than MIT's parser, because files that only Java reads are often less exact: names
// in any case, indented directives, and faulty lines outside of a realm.
func (p *profile) addFile(file string, depth int) error {
	if depth > maxInclude {
		return fmt.Errorf("%s: files include each other", file)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	var at []string // the section and its open subsections
	lines := strings.Split(strings.TrimPrefix(string(text), "\ufeff"), "\n")
	for i, line := range lines {
		line = strings.TrimSpace(line)
		if line == "" || strings.ContainsAny(line[:1], "#;{") {
			continue // the line before a lone { has opened the subsection
		}
		if i+1 < len(lines) && strings.HasSuffix(line, "=") && strings.HasPrefix(strings.TrimSpace(lines[i+1]), "{") {
			line += "{"
		}
		word := strings.Fields(line)[0]
		rest := strings.TrimSpace(line[len(word):])
		isDirective := rest != "" && rest[0] != '='
		key, value, isSetting := strings.Cut(line, "=")
		switch {
		case word == "include" && isDirective:
			err = p.addFile(rest, depth+1)
		case word == "includedir" && isDirective:
			err = p.addDir(rest, depth+1)
		case line[0] == '[':
			name, mark, _ := strings.Cut(line[1:], "]")
			at = []string{strings.ToLower(name)}
			p.markFinal(at, strings.HasPrefix(mark, "*"))
		case at == nil: // any text may precede the first section
		case line[0] == '}' && len(at) > 1:
			p.markFinal(at, strings.HasPrefix(line, "}*"))
			at = at[:len(at)-1]
		case isSetting:
			at = p.add(at, strings.TrimSpace(key), strings.TrimSpace(value))
		case at[0] == "realms" && (len(at) > 1 || strings.Contains(line, "}")):
			err = fmt.Errorf("line %d of %s is not of the form name = value", i+1, file)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// add adds a setting, or opens a subsection. It returns the open sections.
func (p *profile) add(at []string, key, value string) []string {
	key, _, final := strings.Cut(key, "*")
	isSection := uncommented(value) == "{"
	if !isSection && at[0] != "capaths" { // the other keys are realms
		key = strings.ToLower(key)
	}
	path := append(slices.Clone(at), key)
	p.markFinal(path, final)
	if isSection {
		return path
	}
	hides := func(final []string) bool { return len(final) <= len(path) && slices.Equal(final, path[:len(final)]) }
	if !slices.ContainsFunc(p.final[:p.closed], hides) {
		p.settings = append(p.settings, setting{path, unquoted(value)})
	}
	return at
}

func (p *profile) markFinal(path []string, marked bool) {
	if marked {
		p.final = append(p.final, slices.Clone(path))
	}
}

func uncommented(value string) string {
	if i := strings.IndexAny(value, "#;"); i >= 0 {
		value = value[:i]
	}
	return strings.TrimSpace(value)
}

func unquoted(value string) string {
	if !strings.HasPrefix(value, `"`) {
		return value
	}
	var out []byte
	for i := 1; i < len(value) && value[i] != '"'; i++ {
		c := value[i]
		if c == '\\' && i+1 < len(value) {
			i++
			c = value[i]
			if n := strings.IndexByte("ntb", c); n >= 0 {
				c = "\n\t\b"[n]
			}
		}
		out = append(out, c)
	}
	return string(out)
}

// value returns the first value of a setting, or "".
func (p *profile) value(path ...string) string {
	for _, s := range p.settings {
		if slices.Equal(s.path, path) {
			return s.value
		}
	}
	return ""
}

// words returns the words of all values of a setting, without comments.
func (p *profile) words(path ...string) (words []string) {
	for _, s := range p.settings {
		if slices.Equal(s.path, path) {
			words = append(words, strings.Fields(uncommented(s.value))...)
		}
	}
	return words
}

// word returns the first of words, or "".
func (p *profile) word(path ...string) string {
	if words := p.words(path...); len(words) > 0 {
		return words[0]
	}
	return ""
}

// text returns one file without includes that has the sections which a login reads.
func (p *profile) text() []byte {
	var out []byte
	quote := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`)
	for _, section := range []string{"libdefaults", "realms", "domain_realm", "capaths"} {
		out = fmt.Appendf(out, "[%s]\n", section)
		for _, s := range p.settings {
			if s.path[0] == section {
				out = fmt.Appendf(out, "%s = \"%s\"\n%s", strings.Join(s.path[1:], " = {\n"), quote.Replace(s.value), strings.Repeat("}\n", len(s.path)-2))
			}
		}
	}
	return out
}
