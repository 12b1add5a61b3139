package hadoopconf

import (
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ErrNotConfigured means that no configuration was found: the variables, the folder or its files
// are missing.
var ErrNotConfigured = errors.New("hadoop configuration not found")

// LookupEnv is the signature of os.LookupEnv. Tests pass their own.
type LookupEnv func(name string) (value string, ok bool)

// siteFiles are read in this order. At least one must exist.
var siteFiles = []string{"core-site.xml", "hdfs-site.xml", "yarn-site.xml"}

// defaultDir has the site files unless a variable names another folder.
const defaultDir = "/etc/hadoop/conf"

// Conf is a loaded configuration. Make one by New, Load or FromEnvironment.
type Conf struct {
	props map[string]property
	files []string // read, in order, included ones not listed
	env   LookupEnv
}

// property is one value as it was written.
type property struct {
	value  string
	origin string // file, or what the caller named
	final  bool
}

// New returns an empty configuration. env serves ${env.NAME}; nil means an
// empty environment.
func New(env LookupEnv) *Conf {
	if env == nil {
		env = func(string) (string, bool) { return "", false }
	}
	return &Conf{props: map[string]property{}, env: env}
}

// Clone returns an independent copy.
func (c *Conf) Clone() *Conf {
	return &Conf{props: maps.Clone(c.props), files: slices.Clone(c.files), env: c.env}
}

// Load reads the site files of one folder.
func Load(dir string, env LookupEnv) (*Conf, error) {
	c := New(env)
	for _, name := range siteFiles {
		err := c.AddFile(filepath.Join(dir, name))
		if errors.Is(err, fs.ErrNotExist) && !errors.Is(err, errInclude) {
			continue
		}
		if err != nil {
			return nil, err
		}
	}
	if len(c.files) > 0 {
		c.addTruststore(dir)
		if err := c.addEMRFS(dir); err != nil {
			return nil, err
		}
		return c, nil
	}
	if _, err := os.Stat(dir); err != nil {
		return nil, fmt.Errorf("load hadoop configuration: %w: %w", ErrNotConfigured, err)
	}
	return nil, fmt.Errorf("load hadoop configuration: %w: folder %s holds none of %s",
		ErrNotConfigured, dir, strings.Join(siteFiles, ", "))
}

// FromEnvironment loads the first of HADOOP_CONF_DIR, YARN_CONF_DIR, HADOOP_HOME/etc/hadoop and
// /etc/hadoop/conf. It uses a set variable even if its folder is invalid, because a fallback could
// send a job to another cluster.
func FromEnvironment(env LookupEnv) (*Conf, error) {
	dir, from := findDir(env)
	c, err := Load(dir, env)
	if err == nil {
		return c, nil
	}
	if from == "" {
		return nil, fmt.Errorf("load hadoop configuration: %w: HADOOP_CONF_DIR, YARN_CONF_DIR and HADOOP_HOME are not set, "+
			"and %s has no site files; set HADOOP_CONF_DIR to the folder of core-site.xml", ErrNotConfigured, dir)
	}
	return nil, fmt.Errorf("%w (folder named by %s)", err, from)
}

func findDir(env LookupEnv) (dir, from string) {
	for _, name := range []string{"HADOOP_CONF_DIR", "YARN_CONF_DIR"} {
		if dir, ok := env(name); ok && dir != "" {
			return dir, name
		}
	}
	if home, ok := env("HADOOP_HOME"); ok && home != "" {
		return filepath.Join(home, "etc", "hadoop"), "HADOOP_HOME"
	}
	return defaultDir, ""
}

// AddFile reads one more file; its values win over earlier ones that are not
// final. fs.ErrNotExist when it is missing. Not to be called once other
// goroutines use c.
func (c *Conf) AddFile(name string) error {
	f, err := os.Open(name)
	if err != nil {
		return fmt.Errorf("load hadoop configuration: %w", err)
	}
	defer f.Close()
	if err := c.Add(f, name); err != nil {
		return err
	}
	c.files = append(c.files, name)
	return nil
}

// Add reads one document; origin names it in messages, and relative includes
// are looked up beside it. On an error c is unchanged.
func (c *Conf) Add(r io.Reader, origin string) error {
	props, err := decode(r, origin, 0)
	if err != nil {
		return fmt.Errorf("load hadoop configuration: %w", err)
	}
	for _, p := range props {
		c.set(p.name, p.property)
	}
	return nil
}

// Set gives a key a value, as a command line does; it overrides final ones.
// Not to be called once other goroutines use c.
func (c *Conf) Set(key, value, origin string) {
	key = canonicalKey(key)
	c.props[key] = property{value: value, origin: origin, final: c.props[key].final}
}

func (c *Conf) set(key string, p property) {
	key = canonicalKey(key)
	if c.props[key].final {
		return
	}
	c.props[key] = p
}

// Files are the files that were read, in order, without included ones.
func (c *Conf) Files() []string { return slices.Clone(c.files) }

// Document returns the whole configuration as one site file that needs no other files. Includes and
// fallbacks are resolved, and so are ${env.NAME} and ${user.name}, which differ on another machine.
// A secret that comes from the environment is not written. References to other keys stay.
// It leaves out the keys for which omit is true.
func (c *Conf) Document(omit func(key string) bool) ([]byte, error) {
	type element struct {
		Name  string `xml:"name"`
		Value string `xml:"value"`
		Final bool   `xml:"final,omitempty"`
	}
	document := struct {
		XMLName    xml.Name  `xml:"configuration"`
		Properties []element `xml:"property"`
	}{}
	for _, key := range slices.DeleteFunc(c.Keys(), omit) {
		p := c.props[key]
		if !isSecret(key) {
			p.value = c.expandEnvironment(p.value)
		}
		document.Properties = append(document.Properties, element{key, p.value, p.final})
	}
	text, err := xml.MarshalIndent(document, "", " ")
	if err != nil {
		return nil, fmt.Errorf("encode hadoop configuration: %w", err)
	}
	return append([]byte(xml.Header), append(text, '\n')...), nil
}

// Keys are all keys that have a value, sorted, under their current names.
func (c *Conf) Keys() []string { return slices.Sorted(maps.Keys(c.props)) }

// Origin names the file that a key's value comes from; "" when it has none.
func (c *Conf) Origin(key string) string { return c.props[canonicalKey(key)].origin }

// canonicalKey gives the present name of a deprecated key
// (org.apache.hadoop.conf.Configuration.DeprecationDelta,
// HdfsConfiguration.addDeprecatedKeys).
func canonicalKey(key string) string {
	key = strings.TrimSpace(key)
	switch key {
	case "fs.default.name":
		return "fs.defaultFS"
	case "dfs.federation.nameservices":
		return "dfs.nameservices"
	case "dfs.block.size":
		return "dfs.blocksize"
	case "dfs.umask", "dfs.umaskmode":
		return "fs.permissions.umask-mode"
	}
	return key
}

// maxSubstitutions limits the ${} replacements in one value, and so its growth. Java's limit of 20
// (Configuration.MAX_SUBST) is too small for some class paths.
const maxSubstitutions = 200

// Lookup returns the trimmed and expanded value of a key. ok is false if it is missing or empty.
func (c *Conf) Lookup(key string) (value string, ok bool) {
	p, ok := c.props[canonicalKey(key)]
	if !ok {
		return "", false
	}
	value = strings.TrimSpace(c.expand(p.value))
	return value, value != ""
}

// String returns the value of a key, or def when it has none or an empty one.
func (c *Conf) String(key, def string) string {
	if v, ok := c.Lookup(key); ok {
		return v
	}
	return def
}

// Strings returns the elements of a comma-separated value, trimmed, without
// empty ones; nil when there is none.
func (c *Conf) Strings(key string) []string {
	var list []string
	for part := range strings.SplitSeq(c.String(key, ""), ",") {
		if part = strings.TrimSpace(part); part != "" {
			list = append(list, part)
		}
	}
	return list
}

// Int64 returns a whole number, decimal or 0x hexadecimal.
func (c *Conf) Int64(key string, def int64) (int64, error) {
	v, ok := c.Lookup(key)
	if !ok {
		return def, nil
	}
	base, digits := 10, v
	if rest, hex := strings.CutPrefix(strings.ToLower(v), "0x"); hex {
		base, digits = 16, rest
	}
	n, err := strconv.ParseInt(digits, base, 64)
	if err != nil {
		return 0, c.valueError(key, v, "a whole number")
	}
	return n, nil
}

// Int is Int64 for a number that fits 32 bits, as Java's getInt.
func (c *Conf) Int(key string, def int) (int, error) {
	n, err := c.Int64(key, int64(def))
	if err == nil && n != int64(int32(n)) {
		return 0, c.valueError(key, c.String(key, ""), "a number of at most 32 bits")
	}
	return int(n), err
}

// Bytes returns a size in bytes; the suffixes k, m, g, t, p, e mean powers of
// 1024 (Configuration.getLongBytes), "128m" is 134217728.
func (c *Conf) Bytes(key string, def int64) (int64, error) {
	v, ok := c.Lookup(key)
	if !ok {
		return def, nil
	}
	digits, shift := v, 0
	if i := strings.IndexByte("kmgtpe", v[len(v)-1]|0x20); i >= 0 {
		digits, shift = v[:len(v)-1], 10*(i+1)
	}
	n, err := strconv.ParseInt(strings.TrimSpace(digits), 10, 64)
	if err != nil || n<<shift>>shift != n {
		return 0, c.valueError(key, v, "a size such as 1048576 or 128m")
	}
	return n << shift, nil
}

// Bool parses true or false, ignoring case. Other values are an error, whereas Java uses the
// default.
func (c *Conf) Bool(key string, def bool) (bool, error) {
	v, ok := c.Lookup(key)
	switch {
	case !ok:
		return def, nil
	case strings.EqualFold(v, "true"):
		return true, nil
	case strings.EqualFold(v, "false"):
		return false, nil
	}
	return false, c.valueError(key, v, "true or false")
}

// timeUnits are the suffixes of Configuration.ParsedTimeDuration, longest first.
var timeUnits = []struct {
	suffix string
	unit   time.Duration
}{
	{"ns", time.Nanosecond}, {"us", time.Microsecond}, {"ms", time.Millisecond},
	{"s", time.Second}, {"m", time.Minute}, {"h", time.Hour}, {"d", 24 * time.Hour},
}

// Duration returns a time span: "30s", "500ms", "2d"; a bare number counts in
// unit, which each Hadoop key defines for itself, mostly milliseconds.
func (c *Conf) Duration(key string, def, unit time.Duration) (time.Duration, error) {
	v, ok := c.Lookup(key)
	if !ok {
		return def, nil
	}
	digits := strings.ToLower(v)
	for _, u := range timeUnits {
		if rest, found := strings.CutSuffix(digits, u.suffix); found {
			digits, unit = strings.TrimSpace(rest), u.unit
			break
		}
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	span := time.Duration(n) * unit
	if err != nil || (n != 0 && span/unit != time.Duration(n)) {
		return 0, c.valueError(key, v, "a time such as 500ms, 30s or 2m")
	}
	return span, nil
}

func (c *Conf) valueError(key, value, want string) error {
	return fmt.Errorf("%s: %s: %q is not %s", c.Origin(key), key, value, want)
}

// expand replaces ${name}, ${env.NAME}, ${env.NAME:-def} and ${env.NAME-def}, inner ones first
// (Configuration.substituteVars). It stops at the first unknown variable. A value that refers to
// itself is returned unchanged.
func (c *Conf) expand(value string) string {
	budget := maxSubstitutions
	text, ok := c.expandWithin(value, nil, &budget)
	if !ok {
		return value
	}
	return text
}

// expandWithin expands text. path lists the variables being expanded. ok is false for a cycle, or
// when the budget is used up.
func (c *Conf) expandWithin(text string, path []string, budget *int) (expanded string, ok bool) {
	for {
		from, to := findVariable(text)
		if from < 0 {
			return text, true
		}
		name := text[from+2 : to-1]
		if *budget--; *budget < 0 || slices.Contains(path, name) {
			return "", false
		}
		raw, known := c.variable(name)
		if !known {
			return text, true
		}
		replacement, ok := c.expandWithin(raw, append(slices.Clone(path), name), budget)
		if !ok {
			return "", false
		}
		if i, _ := findVariable(replacement); i >= 0 { // holds what cannot be resolved
			return text[:from] + replacement + text[to:], true
		}
		text = text[:from] + replacement + text[to:]
	}
}

// expandEnvironment replaces only the variables that the process gives.
func (c *Conf) expandEnvironment(text string) string {
	from, to := findVariable(text)
	if from < 0 {
		return text
	}
	name, value := text[from+2:to-1], text[from:to]
	if known, ok := c.variable(name); ok && (strings.HasPrefix(name, "env.") || name == "user.name") {
		value = known
	}
	return text[:from] + value + c.expandEnvironment(text[to:])
}

// isSecret reports whether the name of a key suggests a secret. It errs towards yes.
func isSecret(key string) bool {
	return slices.ContainsFunc([]string{"secret", "password", ".pass", ".key", "credential", "token"}, func(word string) bool {
		return strings.Contains(strings.ToLower(key), word)
	})
}

// findVariable returns the bounds of the first innermost ${...}, or -1, -1. A
// name holds no "$", "{", "}" and no white space.
func findVariable(s string) (from, to int) {
	from = -1
	for i := 0; i < len(s); i++ {
		switch c := s[i]; {
		case c == '$' && i+1 < len(s) && s[i+1] == '{':
			from = i
			i++
		case c == '}' && from >= 0:
			if i > from+2 {
				return from, i + 1
			}
			from = -1
		case c == '$' || c == '{' || c == ' ' || c == '\t' || c == '\n' || c == '\r':
			from = -1
		}
	}
	return -1, -1
}

func (c *Conf) variable(name string) (string, bool) {
	if envName, ok := strings.CutPrefix(name, "env."); ok {
		return c.environment(envName)
	}
	switch name { // the Java system properties that occur in site files
	case "user.name":
		return c.osUser()
	case "java.io.tmpdir":
		return os.TempDir(), true
	}
	p, ok := c.props[canonicalKey(name)]
	return p.value, ok
}

// environment serves NAME (unset stays as written), NAME-def (def when unset)
// and NAME:-def (def when unset or empty).
func (c *Conf) environment(name string) (string, bool) {
	i := strings.IndexByte(name, '-')
	if i < 0 {
		return c.env(name)
	}
	def, name := name[i+1:], name[:i]
	bare := strings.TrimSuffix(name, ":")
	v, ok := c.env(bare)
	if !ok || (v == "" && bare != name) {
		return def, true
	}
	return v, true
}

func (c *Conf) osUser() (string, bool) {
	if u, err := user.Current(); err == nil {
		return u.Username, true
	}
	return c.env("USER")
}

// umaskKey names the permission bits that new files and folders do not get.
const umaskKey = "fs.permissions.umask-mode"

// Umask returns fs.permissions.umask-mode, 022 by default. Like Hadoop it accepts an octal number,
// or the allowed permissions in chmod syntax: "u=rwx,g=rx,o=" is 027.
func (c *Conf) Umask() (uint32, error) {
	v := c.String(umaskKey, "022")
	if n, err := strconv.ParseUint(v, 8, 32); err == nil && n <= 0o777 {
		return uint32(n), nil
	}
	remaining, ok := symbolicMode(v)
	if !ok {
		return 0, c.valueError(umaskKey, v, "an octal number such as 027, or a list such as u=rwx,g=rx,o=")
	}
	return ^remaining & 0o777, nil
}

// symbolicMode reads permissions such as "u=rwx,g+rx,o=". As in Hadoop's PermissionParser
// the last clause of a class counts, "+" grants what "=" does, and "-" grants nothing.
func symbolicMode(text string) (mode uint32, ok bool) {
	for clause := range strings.SplitSeq(text, ",") {
		clause = strings.TrimSpace(clause)
		at := strings.IndexAny(clause, "+-=")
		if at < 0 {
			return 0, false
		}
		var bits, who uint32
		for _, r := range clause[at+1:] {
			bit, known := map[rune]uint32{'r': 4, 'w': 2, 'x': 1}[r]
			if !known {
				return 0, false
			}
			bits |= bit
		}
		for _, r := range clause[:at] {
			group, known := map[rune]uint32{'u': 0o100, 'g': 0o010, 'o': 0o001, 'a': 0o111}[r]
			if !known {
				return 0, false
			}
			who |= group
		}
		if who == 0 {
			who = 0o111 // nobody named: everybody
		}
		mode &^= who * 7
		if clause[at] != '-' {
			mode |= who * bits
		}
	}
	return mode, true
}

// Truststore is the key of the file with the certificates that clients trust.
const Truststore = "ssl.client.truststore.location"

// addTruststore takes this one setting from the ssl-client.xml of a folder, unless a site file has it. The other settings of
// that file are passwords, which must not travel with the configuration.
func (c *Conf) addTruststore(dir string) {
	if _, set := c.Lookup(Truststore); set {
		return
	}
	ssl, file := New(c.env), filepath.Join(dir, c.String("hadoop.ssl.client.conf", "ssl-client.xml"))
	if ssl.AddFile(file) != nil {
		return // often only the daemons may read it, and most clients need no TLS
	}
	if location, ok := ssl.Lookup(Truststore); ok {
		c.Set(Truststore, location, file)
	}
}
