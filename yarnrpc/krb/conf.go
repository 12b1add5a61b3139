package krb

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jcmturner/gokrb5/v8/config"
)

// defaultConf is used if KRB5_CONFIG is not set.
const defaultConf = "/etc/krb5.conf"

// conf is krb5.conf with all that it includes.
type conf struct {
	*config.Config
	path  string // as it is named to the user
	cache string // default_ccache_name; empty if not set
	text  []byte // the merged configuration
}

// loadConf reads the files of KRB5_CONFIG, or /etc/krb5.conf.
func loadConf(env func(string) (string, bool)) (*conf, error) {
	path, ok := env("KRB5_CONFIG")
	if !ok || path == "" {
		path = defaultConf
	}
	p := profile{}
	var missing error
	found := false
	for _, name := range strings.Split(path, ":") {
		err := p.addFile(name, 0)
		if errors.Is(err, os.ErrNotExist) {
			missing = err // one of several may be missing, as for kinit
			continue
		}
		if err != nil {
			return nil, confError(path, err)
		}
		found = true
	}
	if !found {
		return nil, confError(path, missing)
	}
	return p.parse(path)
}

func confError(path string, err error) error {
	return &Error{Text: fmt.Sprintf("read Kerberos configuration %s: %v", path, err),
		Hint: "name the krb5.conf of your cluster with KRB5_CONFIG"}
}

// profile holds the lines of each section.
type profile map[string][]string

// maxInclude limits the depth of includes.
const maxInclude = 10

var section = regexp.MustCompile(`^\[([^\]]+)\]`)

// includable matches the files that includedir reads: names of letters, digits, - and _, or ending in .conf.
var includable = regexp.MustCompile(`^(?:[A-Za-z0-9_-]+|[^.].*\.conf)$`)

func (p profile) addFile(path string, depth int) error {
	if depth > maxInclude {
		return fmt.Errorf("%s: files include each other", path)
	}
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	current := ""
	for line := range strings.Lines(string(text)) {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == ';' {
			continue
		}
		word, rest, _ := strings.Cut(line, " ")
		rest = strings.TrimSpace(rest)
		switch {
		case word == "include":
			err = p.addFile(rest, depth+1)
		case word == "includedir":
			err = p.addDir(rest, depth+1)
		case word == "module":
		case section.MatchString(line):
			current = strings.ToLower(section.FindStringSubmatch(line)[1])
		default:
			p[current] = append(p[current], line)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (p profile) addDir(dir string, depth int) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries { // sorted by name
		if e.IsDir() || !includable.MatchString(e.Name()) {
			continue
		}
		if err := p.addFile(filepath.Join(dir, e.Name()), depth); err != nil {
			return err
		}
	}
	return nil
}

// parse passes the merged sections to gokrb5, which accepts each only once. The first of duplicate settings wins.
func (p profile) parse(path string) (*conf, error) {
	c := &conf{path: path}
	seen := map[string]bool{}
	defaults := slices.DeleteFunc(slices.Clone(p["libdefaults"]), func(line string) bool {
		key, value, isSetting := strings.Cut(line, "=")
		key = strings.ToLower(strings.TrimSpace(key))
		again := seen[key]
		seen[key] = true
		if key == "default_ccache_name" && !again {
			c.cache = strings.TrimSpace(value)
		}
		return again || !isSetting
	})
	var text strings.Builder
	for _, s := range []struct {
		name  string
		lines []string
	}{{"libdefaults", defaults}, {"realms", p["realms"]}, {"domain_realm", p["domain_realm"]}} {
		fmt.Fprintf(&text, "[%s]\n%s\n", s.name, strings.Join(s.lines, "\n"))
	}
	c.text = []byte(text.String())
	parsed, err := config.NewFromString(text.String())
	var unsupported config.UnsupportedDirective
	if err != nil && !errors.As(err, &unsupported) {
		return nil, confError(path, err)
	}
	c.Config = parsed
	d := &c.LibDefaults
	// Try TCP first: gokrb5 truncates UDP answers at 4096 bytes, and tickets of large organisations are larger.
	if d.UDPPreferenceLimit > 2 {
		d.UDPPreferenceLimit = 2
	}
	// gokrb5 drops names that it does not know, such as "aes". Use AES if none is left.
	for _, list := range []*[]int32{&d.DefaultTktEnctypeIDs, &d.DefaultTGSEnctypeIDs, &d.PermittedEnctypeIDs} {
		if len(*list) == 0 {
			*list = []int32{18, 17, 20, 19} // AES with SHA-1, AES with SHA-2
		}
	}
	return c, nil
}
