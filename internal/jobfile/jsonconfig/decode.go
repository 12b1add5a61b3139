package jsonconfig

import (
	"cmp"
	"encoding"
	"encoding/json"
	"fmt"
	"math"
	"math/big"
	"reflect"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// Decode decodes the JSON settings of one side into config, which holds the defaults, and
// calls its Validate. It returns all problems, with lines and columns of raw.
//
// Native jobs have strict keys and types. FlinkX and DataX jobs convert between strings and
// numbers or booleans, and between a value and a list of one. There an empty string means
// "not set" for other types than text, and unknown keys are warnings.
//
// All plugin settings are decoded here. jobfile.Load does the same, so its Spec decodes
// without a Fail.
func Decode(raw json.RawMessage, config plugins.Config, dialect plugins.Dialect) []diag.Diagnostic {
	if len(raw) == 0 {
		raw = json.RawMessage("{}")
	}
	from := &diag.Origin{Text: raw}
	root, problems := jsontree.Parse(raw, jsontree.Standard)
	issues := diag.SyntaxIssues(problems, plugins.DialectNative)
	issues = append(issues, (&Decoder{Dialect: dialect}).Config(root, config)...)
	return from.Diagnostics(issues)
}

// Config decodes and validates.
func (d *Decoder) Config(n *jsontree.Node, config plugins.Config) []diag.Issue {
	if n == nil {
		n = &jsontree.Node{Kind: jsontree.Object}
	}
	d.Fill(n, config)
	if diag.HasFailure(d.Issues) {
		return d.Issues // Validate would only add follow-up errors
	}
	if c, ok := config.(plugins.KeyedConfig); ok {
		fields := FieldsOf(reflect.TypeOf(config).Elem())
		for _, m := range n.Members {
			if f, ok := fields.Find(m.Key); ok && !f.Ignored && m.Value.Kind != jsontree.Null {
				c.Given(f.Name)
			}
		}
	}
	for _, f := range config.Validate() {
		if f.Severity != plugins.OK {
			d.Issues = append(d.Issues, findingIssue(n, f, d.Prefix))
		}
	}
	return d.Issues
}

// Fill decodes without validating.
func (d *Decoder) Fill(n *jsontree.Node, config plugins.Config) {
	if c, ok := config.(plugins.DialectConfig); ok {
		c.DefaultsOf(d.Dialect)
	}
	d.Value(n, reflect.ValueOf(config).Elem(), "")
}

// findingIssue locates a finding at its key, or at the object that lacks the key.
func findingIssue(root *jsontree.Node, f plugins.Finding, prefix string) diag.Issue {
	out := diag.Issue{Code: diag.CodeValue, Severity: f.Severity, Key: prefix + f.Key, Text: f.Text, Hint: f.Hint, Advice: f.Advice, At: diag.NoPlace}
	if f.Severity != plugins.Fail {
		out.Code = diag.CodeApproximated
	}
	node, rest := root.Nearest(f.Key)
	if node != nil && node.End > node.Start {
		out.At = diag.Place{Start: node.Start, End: node.End}
		if rest != "" || node.Kind == jsontree.Object {
			out.At.End = node.Start + 1
		}
	}
	return out
}

// Decoder fills Go values from a tree.
type Decoder struct {
	Dialect plugins.Dialect
	Prefix  string // of reported keys, such as "job.content[0].reader.parameter."
	Issues  []diag.Issue
	// IsVariable reports whether a string was only a variable in the job file. It may be nil.
	IsVariable func(*jsontree.Node) bool
}

func (d *Decoder) lenient() bool { return d.Dialect != plugins.DialectNative }

func (d *Decoder) report(n *jsontree.Node, code string, severity plugins.Severity, path, text, hint string) {
	at := diag.Place{Start: n.Start, End: n.End}
	if !n.Scalar() {
		at.End = n.Start + 1
	}
	if n.End <= n.Start {
		at = diag.NoPlace
	}
	d.Issues = append(d.Issues, diag.Issue{At: at, Code: code, Severity: severity, Key: d.Prefix + path, Text: text, Hint: hint})
}

// mismatch reports a value of the wrong type.
func (d *Decoder) mismatch(n *jsontree.Node, path, want string) {
	got := n.Kind.String()
	if n.Kind == jsontree.Number && !secrettext.KeyName().MatchString(path) || n.Kind == jsontree.Bool {
		got = n.Text
	}
	d.report(n, diag.CodeType, plugins.Fail, path, fmt.Sprintf("%s must be %s, not %s", KeyName(path), want, got), "")
}

// KeyName is the last part of a path, for messages.
func KeyName(path string) string {
	if path == "" {
		return "the value"
	}
	return `"` + path[strings.LastIndexByte(path, '.')+1:] + `"`
}

// object fills the fields of a struct.
func (d *Decoder) object(n *jsontree.Node, v reflect.Value, path string) {
	if n.Kind != jsontree.Object {
		d.mismatch(n, path, "an object")
		return
	}
	fields, last := FieldsOf(v.Type()), n.MembersByKey()
	for i := range n.Members {
		m := &n.Members[i]
		if last[m.Key] != m {
			continue // a duplicate, reported by the parser; the last one counts
		}
		at := jsontree.JoinPath(path, m.Key)
		f, ok := fields.Find(m.Key)
		switch {
		case !ok:
			d.unknown(m, fields, at)
		case f.Ignored:
			d.key(m, diag.CodeIgnored, plugins.Note, at, fmt.Sprintf("option %q has no effect", m.Key), f.tag.Get("doc"))
		case f.filled && !d.lenient() && m.Value.Kind == jsontree.String && m.Value.Text == "":
			d.report(m.Value, diag.CodeValue, plugins.Fail, at, fmt.Sprintf("%q must not be empty", m.Key), "remove the key to use the default")
		case f.timed && d.lenient() && strings.IndexAny(m.Value.Text, "0123456789") == 0:
			v.FieldByIndex(f.index).SetBool(true)
		default:
			d.Value(m.Value, v.FieldByIndex(f.index), at)
		}
	}
}

// key reports something about a key rather than about its value.
func (d *Decoder) key(m *jsontree.Member, code string, severity plugins.Severity, path, text, hint string) {
	at := diag.Place{Start: m.KeyStart, End: m.KeyEnd}
	d.Issues = append(d.Issues, diag.Issue{At: at, Code: code, Severity: severity, Key: d.Prefix + path, Text: text, Hint: hint})
}

// editorKeys lists keys that job editors leave in FlinkX and DataX files. Neither tool reads them.
var editorKeys = map[string]bool{
	"columnTypes": true, "sourceIds": true, "sourceId": true, "key": true, "precision": true, "scale": true,
	"columnDisplaySize": true, "comment": true, "part": true, "database": true, "resourceName": true,
	"customConverterType": true, "connection": true, "dataSourceId": true, "dtCenterSourceId": true, "dataSourceType": true,
	"index": true, "isPart": true, "splitter": true, // keys of file columns
}

// misspelt corrects common wrong keys that the spelling check cannot guess.
var misspelt = map[string]string{"splitKey": "splitPk"}

func (d *Decoder) unknown(m *jsontree.Member, fields *FieldSet, path string) {
	hint := spelling.DidYouMean(cmp.Or(misspelt[m.Key], m.Key), fields.Names())
	text := fmt.Sprintf("unknown option %q", m.Key)
	switch {
	case !d.lenient():
		d.key(m, diag.CodeUnknownKey, plugins.Fail, path, text, hint)
	case editorKeys[m.Key] || jsontree.IsEmpty(m.Value) && hint == "":
		d.key(m, diag.CodeIgnored, plugins.Note, path, fmt.Sprintf("option %q has no effect", m.Key), "")
	default:
		d.key(m, diag.CodeUnknownKey, plugins.Warn, path, text+" is ignored", hint)
	}
}

var (
	// SecretType is that of a setting whose value is never shown.
	SecretType = reflect.TypeFor[plugins.Secret]()
	// optionalTextType is that of a setting whose empty text differs from no text.
	optionalTextType = reflect.TypeFor[*string]()
)

// Value fills any Go value. null leaves it as it is, "not set".
func (d *Decoder) Value(n *jsontree.Node, v reflect.Value, path string) {
	if n.Kind == jsontree.Null {
		return
	}
	if d.lenient() && n.Kind == jsontree.String && n.Text == "" && v.Kind() != reflect.String && v.Type() != optionalTextType {
		return
	}
	if d.special(n, v, path) {
		return
	}
	switch v.Kind() {
	case reflect.Struct:
		d.object(n, v, path)
	case reflect.Pointer:
		fresh := reflect.New(v.Type().Elem())
		if !v.IsNil() {
			fresh.Elem().Set(v.Elem())
		}
		before := len(d.Issues)
		d.Value(n, fresh.Elem(), path)
		if !diag.HasFailure(d.Issues[before:]) {
			v.Set(fresh)
		}
	case reflect.Slice:
		d.list(n, v, path)
	case reflect.Map:
		d.mapping(n, v, path)
	case reflect.Interface:
		v.Set(reflect.ValueOf(n.Value()))
	default:
		d.scalar(n, v, path)
	}
}

// special fills the types that decode themselves.
func (d *Decoder) special(n *jsontree.Node, v reflect.Value, path string) bool {
	if v.Type() == SecretType {
		text, ok := d.text(n)
		if !ok {
			d.report(n, diag.CodeType, plugins.Fail, path, fmt.Sprintf("%s must be a string, not %s", KeyName(path), n.Kind), "put it in quotes")
		}
		v.Set(reflect.ValueOf(plugins.NewSecret(text)))
		return true
	}
	if !v.CanAddr() {
		return false
	}
	var err error
	switch own := v.Addr().Interface().(type) {
	case json.Unmarshaler:
		d.ownKeys(n, v.Type(), path)
		err = own.UnmarshalJSON(n.JSON())
	case encoding.TextUnmarshaler:
		text, ok := d.text(n)
		if !ok {
			d.mismatch(n, path, "a string")
			return true
		}
		err = own.UnmarshalText([]byte(text))
	default:
		return false
	}
	if err != nil {
		d.report(n, diag.CodeType, plugins.Fail, path, fmt.Sprintf("%s: %v", KeyName(path), err), "")
	}
	return true
}

// ownKeys reports unknown keys of objects that decode themselves, such as the elements of
// column. It skips keys left by job editors, which repeat in every element.
func (d *Decoder) ownKeys(n *jsontree.Node, t reflect.Type, path string) {
	if n.Kind == jsontree.Array && t.Kind() == reflect.Slice {
		for i, item := range n.Items {
			d.ownKeys(item, t.Elem(), fmt.Sprintf("%s[%d]", path, i))
		}
	}
	if n.Kind != jsontree.Object || t.Kind() != reflect.Struct {
		return
	}
	fields := FieldsOf(t)
	for i := range n.Members {
		m := &n.Members[i]
		if _, ok := fields.Find(m.Key); !ok && (!d.lenient() || !editorKeys[m.Key]) {
			d.unknown(m, fields, jsontree.JoinPath(path, m.Key))
		}
	}
}

// text returns a string. In FlinkX and DataX jobs it also accepts numbers and booleans.
func (d *Decoder) text(n *jsontree.Node) (string, bool) {
	switch n.Kind {
	case jsontree.String:
		return n.Text, true
	case jsontree.Number, jsontree.Bool:
		return n.Text, d.lenient()
	}
	return "", false
}

// list fills a slice. FlinkX and DataX jobs write a single element without
// its brackets.
func (d *Decoder) list(n *jsontree.Node, v reflect.Value, path string) {
	items := n.Items
	if n.Kind != jsontree.Array {
		if !d.lenient() {
			d.mismatch(n, path, "a list")
			return
		}
		items = []*jsontree.Node{n}
	}
	filled := reflect.MakeSlice(v.Type(), len(items), len(items))
	for i, item := range items {
		at := fmt.Sprintf("%s[%d]", path, i)
		if n.Kind != jsontree.Array {
			at = path
		}
		d.Value(item, filled.Index(i), at)
	}
	v.Set(filled)
}

// mapping fills a map with string keys. Values of a map[string]string, such
// as Hadoop settings, may be numbers and booleans in every dialect.
func (d *Decoder) mapping(n *jsontree.Node, v reflect.Value, path string) {
	if n.Kind != jsontree.Object {
		d.mismatch(n, path, "an object")
		return
	}
	if v.IsNil() {
		v.Set(reflect.MakeMap(v.Type()))
	}
	for _, m := range n.Members {
		slot := reflect.New(v.Type().Elem()).Elem()
		switch scalar := m.Value.Kind == jsontree.Number || m.Value.Kind == jsontree.Bool; {
		case scalar && slot.Kind() == reflect.String:
			slot.SetString(m.Value.Text)
		default:
			d.Value(m.Value, slot, jsontree.JoinPath(path, m.Key))
		}
		v.SetMapIndex(reflect.ValueOf(m.Key).Convert(v.Type().Key()), slot)
	}
}

func (d *Decoder) scalar(n *jsontree.Node, v reflect.Value, path string) {
	if n.Kind == jsontree.Array && d.lenient() && len(n.Items) > 0 {
		d.first(n, v, path)
		return
	}
	// Only "${n}" in quotes is JSON, which editors need. The node changes, so that the spec has the number.
	if v.Kind() != reflect.String && !d.lenient() && d.IsVariable != nil && d.IsVariable(n) {
		if value, problems := jsontree.Parse([]byte(n.Text), jsontree.Standard); len(problems) == 0 && (value.Kind == jsontree.Number || value.Kind == jsontree.Bool) {
			n.Kind, n.Text = value.Kind, value.Text
		}
	}
	switch v.Kind() {
	case reflect.String:
		if text, ok := d.text(n); ok {
			v.SetString(text)
		} else {
			d.mismatch(n, path, "a string")
		}
	case reflect.Bool:
		d.boolean(n, v, path)
	case reflect.Float64, reflect.Float32:
		d.float(n, v, path)
	default:
		d.integer(n, v, path)
	}
}

// first uses the first element of a list as a single value, as FlinkX does. It warns if
// there are more.
func (d *Decoder) first(n *jsontree.Node, v reflect.Value, path string) {
	if len(n.Items) > 1 {
		d.report(n, diag.CodeApproximated, plugins.Warn, path,
			fmt.Sprintf("only the first of the %d values of %s is used", len(n.Items), KeyName(path)), "")
	}
	d.Value(n.Items[0], v, path)
}

func (d *Decoder) boolean(n *jsontree.Node, v reflect.Value, path string) {
	text := n.Text
	if n.Kind == jsontree.String && d.lenient() {
		text = strings.ToLower(strings.TrimSpace(text))
	} else if n.Kind != jsontree.Bool {
		text = ""
	}
	switch text {
	case "true", "false":
		v.SetBool(text == "true")
	default:
		d.mismatch(n, path, "true or false")
	}
}

// numeric returns the text of a number. In FlinkX and DataX jobs it also accepts strings.
func (d *Decoder) numeric(n *jsontree.Node) (string, bool) {
	switch {
	case n.Kind == jsontree.Number:
		return n.Text, true
	case n.Kind == jsontree.String && d.lenient():
		return strings.TrimSpace(n.Text), true
	}
	return "", false
}

func (d *Decoder) float(n *jsontree.Node, v reflect.Value, path string) {
	text, ok := d.numeric(n)
	f, err := strconv.ParseFloat(text, 64)
	if !ok || err != nil || math.IsInf(f, 0) || math.IsNaN(f) {
		d.mismatch(n, path, "a number")
		return
	}
	v.SetFloat(f)
}

// integer fills any integer type. It also accepts 100.0 and 1e3.
func (d *Decoder) integer(n *jsontree.Node, v reflect.Value, path string) {
	text, ok := d.numeric(n)
	whole, fits := wholeNumber(text)
	switch {
	case !ok || !fits:
		d.mismatch(n, path, "a whole number")
	case v.CanInt() && whole.IsInt64() && !v.OverflowInt(whole.Int64()):
		v.SetInt(whole.Int64())
	case v.CanUint() && whole.IsUint64() && !v.OverflowUint(whole.Uint64()):
		v.SetUint(whole.Uint64())
	case v.CanInt() || v.CanUint():
		d.report(n, diag.CodeValue, plugins.Fail, path, fmt.Sprintf("%s: %s is out of range", KeyName(path), text), "")
	default:
		d.mismatch(n, path, "a value of type "+v.Type().String())
	}
}

// wholeNumber parses an integer. It rejects huge exponents without expanding them.
func wholeNumber(text string) (*big.Int, bool) {
	if whole, ok := new(big.Int).SetString(text, 10); ok {
		return whole, len(text) <= 40
	}
	f, err := strconv.ParseFloat(text, 64)
	if err != nil || math.Abs(f) > 1e18 || f != math.Trunc(f) {
		return nil, false
	}
	return big.NewInt(int64(f)), true
}
