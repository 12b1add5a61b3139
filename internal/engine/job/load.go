package job

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"time"
	"unicode/utf16"

	"github.com/weft-hadoop/weft/internal/engine/job/jsontree"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// LoadOptions says how a job file is read. The zero value reads it without
// looking into the plugins' settings.
type LoadOptions struct {
	// Params are the values of variables, by name; see ParseParams.
	Params map[string]string
	// Now is the time for ${today}, ${now} and ${yesterday}; zero means the current time.
	Now time.Time
	// Registry finds the plugins; nil leaves names and settings unchecked.
	Registry *plugins.Registry
	// Site holds the site's settings; nil is weft's own defaults.
	Site *Site
	// Dialect forces a dialect; empty detects it.
	Dialect plugins.Dialect
	// Strict turns warnings into failures.
	Strict bool
	// Getenv answers ${env:NAME} outside of secrets; nil is os.LookupEnv.
	Getenv func(string) (string, bool)

	readerOnly bool // see ParseSource
}

// maxJobBytes bounds a job file.
const maxJobBytes = 8 << 20

// Load reads a job file of any dialect. It returns all diagnostics in file order. The Spec
// is nil if and only if one of them is a Fail.
func Load(path string, o LoadOptions) (*Spec, []Diagnostic) {
	text, err := readAtMost(path, maxJobBytes)
	if err != nil {
		return nil, []Diagnostic{{Code: CodeUnreadable, Severity: plugins.Fail, File: path,
			Text: "read job file: " + cause(err), Hint: hintForFile(path, err)}}
	}
	return Parse(path, text, o)
}

// readAtMost is os.ReadFile with a size limit, because a user may name a huge file or an
// endless device.
func readAtMost(path string, limitBytes int64) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	text, err := io.ReadAll(io.LimitReader(f, limitBytes+1))
	if err == nil && int64(len(text)) > limitBytes {
		err = fmt.Errorf("it is larger than the limit of %d bytes", limitBytes)
	}
	return text, err
}

// cause returns the error without its path, which the message already has.
func cause(err error) string {
	var pathError *fs.PathError
	if errors.As(err, &pathError) {
		return pathError.Err.Error()
	}
	return err.Error()
}

// hintForFile suggests a file with a similar name in the same folder.
func hintForFile(path string, err error) string {
	if !errors.Is(err, fs.ErrNotExist) {
		return ""
	}
	entries, err := os.ReadDir(filepath.Dir(path))
	if err != nil {
		return ""
	}
	var names []string
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return spelling.DidYouMean(filepath.Base(path), names)
}

// Parse is Load for a text in memory. file is used in diagnostics and as the default job name.
func Parse(file string, text []byte, o LoadOptions) (*Spec, []Diagnostic) {
	text = plainText(text)
	l := &loader{LoadOptions: o, origin: &origin{file: file, text: text}, configs: make(map[string]reflect.Type),
		parameters: make(map[string]*jsontree.Node)}
	l.setDefaults()
	raw, _ := jsontree.Parse(text, jsontree.Lenient)
	l.detection = l.detect(raw)
	l.Dialect = l.detection.dialect
	l.expand(raw)

	mode := jsontree.Lenient
	if l.Dialect == plugins.DialectNative {
		mode = jsontree.Standard
	}
	root, problems := jsontree.Parse(l.text, mode)
	l.issues = append(l.issues, syntaxIssues(problems, l.Dialect)...)
	if !fatal(problems) {
		l.spec = &Spec{Name: nameOf(file), Dialect: l.Dialect}
		l.skeleton(root)
		l.applyKeyList(root)
		l.guess = l.reportGuess(root)
	}
	return l.finish()
}

func fatal(problems []jsontree.Problem) bool {
	for _, p := range problems {
		if p.Fatal {
			return true
		}
	}
	return false
}

func nameOf(file string) string {
	base := filepath.Base(file)
	return strings.TrimSuffix(base, filepath.Ext(base))
}

// loader holds the state of one Load.
type loader struct {
	LoadOptions
	origin       *origin
	text         []byte // expanded
	detection    detection
	early        []Diagnostic
	badVariables []place // variables without a value, in the original text
	issues       []issue
	guess        []issue                   // the note about a guessed dialect
	core         *jsontree.Node            // settings of DataX's engine; nil without
	configs      map[string]reflect.Type   // of "reader" and "writer"
	parameters   map[string]*jsontree.Node // of "reader" and "writer"
	hasRules     bool                      // the content has "tables"
	spec         *Spec
}

func (l *loader) setDefaults() {
	if l.Now.IsZero() {
		l.Now = time.Now()
	}
	if l.Getenv == nil {
		l.Getenv = os.LookupEnv
	}
	if l.Site == nil {
		l.Site = NewSite()
	}
}

// expand replaces the variables. Unlike later steps, it reports positions in the original text.
func (l *loader) expand(raw *jsontree.Node) {
	e := &expansion{text: l.origin.text, dialect: l.Dialect, params: l.Params, now: l.Now.In(l.zone(raw))}
	e.run()
	for _, f := range e.found {
		l.early = append(l.early, l.origin.diagnostic(f.diagnostic(), f.at))
		l.badVariables = append(l.badVariables, f.at)
	}
	for _, name := range e.unused() {
		l.early = append(l.early, Diagnostic{Code: CodeIgnored, Severity: plugins.Note, File: l.origin.file,
			Text: fmt.Sprintf("the job does not use the variable %s", name)})
	}
	if l.Dialect == plugins.DialectDataX || l.detection.guessed {
		for _, f := range e.unsetBareNames(raw) {
			l.early = append(l.early, l.origin.diagnostic(f.diagnostic(), f.at))
		}
	}
	l.text, l.origin.segments = e.out, e.segments
}

// zone returns the job's time zone, for date variables.
func (l *loader) zone(raw *jsontree.Node) *time.Location {
	name := cmp.Or(l.commonZone(raw), l.Site.Job.Timezone)
	if n := raw.At("job.setting.timezone"); n != nil && n.Kind == jsontree.String {
		name = n.Text
	}
	if zone, err := time.LoadLocation(name); err == nil && name != "" {
		return zone
	}
	zone, err := time.LoadLocation(defaultZone(l.Dialect))
	if err != nil {
		return time.UTC
	}
	return zone
}

func (l *loader) fail(at place, code, key, text, hint string) {
	l.note(at, code, plugins.Fail, key, text, hint)
}

func (l *loader) note(at place, code string, severity plugins.Severity, key, text, hint string) {
	l.issues = append(l.issues, issue{at: at, code: code, severity: severity, key: key, text: text, hint: hint})
}

// causedByBadVariable reports whether an issue only results from a variable without a value.
func (l *loader) causedByBadVariable(f issue) bool {
	if f.at == noPlace || f.code != CodeUnknownKey && f.code != CodeType && f.code != CodeValue {
		return false
	}
	at := l.origin.toOriginal(f.at.start, f.at.end)
	return slices.ContainsFunc(l.badVariables, func(b place) bool { return b.start < at.end && at.start < b.end })
}

func (l *loader) finish() (*Spec, []Diagnostic) {
	issues := slices.DeleteFunc(l.issues, l.causedByBadVariable)
	list := append(l.early, l.origin.diagnostics(issues)...)
	for i := range list {
		if l.Strict && list[i].Severity == plugins.Warn {
			list[i].Severity = plugins.Fail
		}
	}
	list = append(list, l.origin.diagnostics(l.guess)...) // a guess never fails a job, even with --strict
	sortDiagnostics(list)
	if Failed(list) {
		return nil, list
	}
	return l.spec, list
}

// plainText converts a file to UTF-8 without a byte order mark. If it has only CR line ends,
// they become LF.
func plainText(data []byte) []byte {
	text := toUTF8(data)
	if !bytes.Contains(text, []byte("\n")) {
		text = bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
	}
	return text
}

// toUTF8 removes a byte order mark and decodes UTF-16. Windows editors may write UTF-16
// without the mark. Then one of the first two bytes is 0, because the text begins with
// ASCII. Other data is unchanged.
func toUTF8(data []byte) []byte {
	var order binary.ByteOrder = binary.LittleEndian
	switch {
	case bytes.HasPrefix(data, []byte("\xef\xbb\xbf")):
		return data[3:]
	case bytes.HasPrefix(data, []byte("\xff\xfe")):
		data = data[2:]
	case bytes.HasPrefix(data, []byte("\xfe\xff")):
		order, data = binary.BigEndian, data[2:]
	case len(data) > 1 && data[0] != 0 && data[1] == 0:
	case len(data) > 1 && data[0] == 0 && data[1] != 0:
		order = binary.BigEndian
	default:
		return data
	}
	units := make([]uint16, 0, len(data)/2+1)
	for ; len(data) > 1; data = data[2:] {
		units = append(units, order.Uint16(data))
	}
	if len(data) > 0 {
		units = append(units, 0xfffd) // half a character: the file is cut off
	}
	return []byte(string(utf16.Decode(units)))
}
