package reference

import (
	"go/ast"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/backend/monitor"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// printedObject is a section of the page.
type printedObject struct {
	of    reflect.Type
	title string
	// path is where the output has the object. Its inner objects get their headings from it.
	path, intro string
}

var printedObjects = []printedObject{
	{reflect.TypeFor[job.Result](), "The result of a run", "", "Each command that runs a job prints this object, and so does `weft status` for a run that has ended."},
	{reflect.TypeFor[backend.Status](), "The status of an active run", "status.", "`weft status` prints this object while a run is active, and `--progress json` prints lines with most of its keys. " +
		"In the headings below, `status` stands for this object."},
	{reflect.TypeFor[errcode.Report](), "An error", "error.", "A command that fails without a result prints this object under the key `error`, beside `exit_code` and `retry`."},
	{reflect.TypeFor[monitor.Notice](), "A notice for a webhook", "notice.", "weft posts this object to a webhook. It never has the text of an error, because that may contain values of rows."},
	{reflect.TypeFor[client.Question](), "weft accept", "questions[].", "The command prints `run_id`, and these objects in the list `questions`. If you give an answer, it also prints `answer`."},
	{reflect.TypeFor[client.Connection](), "weft connections", "connections[].", "The command prints these objects in the list `connections`."},
	{reflect.TypeFor[client.Summary](), "weft list", "runs[].", "The command prints these objects in the list `runs`."},
	{reflect.TypeFor[client.Load](), "weft loads", "loads[].", "The command prints these objects in the list `loads`."},
	{reflect.TypeFor[client.GivenAnswer](), "weft loads: answers", "answers[].", "The list `answers` has the answers that people have given with `weft accept`."},
	{reflect.TypeFor[client.NoticeReceiver](), "weft notices", "receivers[].", "The command prints these objects in the list `receivers`."},
	{reflect.TypeFor[plugins.Delivery](), "weft plan", "delivery.", "A plan has this object under the key `delivery`. It says when the rows become visible in the target."},
	{reflect.TypeFor[client.Retirement](), "weft retire", "", "The command prints this object."},
	{reflect.TypeFor[client.Schedule](), "weft schedule", "schedule.", "The command prints this object under the key `schedule`, or a list of them under `schedules`. With `--remove` it prints `removed`."},
}

// The doc comments of the printed types are the text of this page. So they must make sense to a user.
func TestReferenceOfOutputKeys(t *testing.T) {
	w := &keyWriter{sources: &sources{t, map[string][]*ast.GenDecl{}}, headings: map[reflect.Type]string{},
		page: NewPage("output-keys.md", "Keys of the JSON output", "the JSON tags and the comments of the printed types")}
	var contents string
	for _, o := range printedObjects {
		contents += "- " + Link(o.title, o.title) + "\n"
	}
	w.page.Add("These are the keys that `-o json` prints. They stay, but a later release may add keys and values. "+
		"An *optional* key is absent if it would be empty, false or 0. [Output](../topics/output.md) shows how to use the keys in a script.", contents)
	for _, o := range printedObjects {
		w.addObject(o)
	}
	w.page.WantCurrent(t)
}

// keyWriter gives each type one section, which is named after the first key that has the type.
type keyWriter struct {
	*sources
	page     *Page
	headings map[reflect.Type]string
	// waiting has the types that have a heading, but no section yet.
	waiting []reflect.Type
}

func (w *keyWriter) addObject(o printedObject) {
	w.page.Add("## "+o.title, o.intro, Table(keyHeader, w.rows(o.of, o.title, o.path)...))
	for len(w.waiting) > 0 {
		next := w.waiting[0]
		w.waiting = w.waiting[1:]
		heading := w.headings[next]
		w.page.Add("### " + heading)
		if next.Kind() == reflect.Struct {
			w.page.Add(Table(keyHeader, w.rows(next, heading, strings.Trim(heading, "`")+".")...))
		} else {
			w.page.Add(w.values(next)...)
		}
	}
}

const keyHeader = "key | type | meaning"

// keyGroup is one row: the keys that share a comment.
type keyGroup struct {
	fields  []reflect.StructField
	comment string
}

// rows describes the keys of a struct, and of the structs that it embeds. prefix is the path of the struct.
func (w *keyWriter) rows(of reflect.Type, heading, prefix string) (rows []string) {
	for _, g := range w.groups(of) {
		if embedded := g.fields[0]; embedded.Anonymous {
			rows = append(rows, w.embeddedRows(embedded.Type, heading, prefix)...)
			continue
		}
		var keys, types []string
		for _, f := range g.fields {
			keys, types = append(keys, keyOf(f)), append(types, w.typeText(f.Type, prefix+keyOf(f))+optionalMark(f))
		}
		if g.comment == "" {
			w.t.Errorf("%s.%s is printed, and has no comment", of, g.fields[0].Name)
		}
		if len(slices.Compact(slices.Clone(types))) == 1 {
			types = types[:1]
		}
		rows = append(rows, Row(Code(keys...), strings.Join(types, "; "), inWordsOfJSON(g.comment, of)))
	}
	return rows
}

// embeddedRows describes the keys of an embedded struct at its first place, and links there from any other.
func (w *keyWriter) embeddedRows(of reflect.Type, heading, prefix string) []string {
	first, isShown := w.headings[of]
	if !isShown {
		w.headings[of] = heading
		return w.rows(of, heading, prefix)
	}
	var keys []string
	for _, f := range printedFields(reflect.VisibleFields(of)) {
		keys = append(keys, keyOf(f))
	}
	return []string{Row(Code(keys...), "", "See "+Link(first, first)+".")}
}

// groups puts a field without a comment into the group before it, if the comment of that group names the field.
func (w *keyWriter) groups(of reflect.Type) (groups []keyGroup) {
	comments := w.fieldComments(of)
	for _, f := range printedFields(slices.Collect(of.Fields())) {
		last := len(groups) - 1
		if comments[f.Name] == "" && !f.Anonymous && last >= 0 && slices.Contains(goName.FindAllString(groups[last].comment, -1), f.Name) {
			groups[last].fields = append(groups[last].fields, f)
		} else {
			groups = append(groups, keyGroup{[]reflect.StructField{f}, comments[f.Name]})
		}
	}
	return groups
}

func printedFields(fields []reflect.StructField) []reflect.StructField {
	return slices.DeleteFunc(fields, func(f reflect.StructField) bool { return !f.IsExported() || keyOf(f) == "-" })
}

func keyOf(f reflect.StructField) string {
	key, _, _ := strings.Cut(f.Tag.Get("json"), ",")
	return key
}

func optionalMark(f reflect.StructField) string {
	if strings.Contains(f.Tag.Get("json"), ",omit") {
		return ", optional"
	}
	return ""
}

// typeText names the JSON type. It links to the keys of an object, and to the values of a word.
func (w *keyWriter) typeText(of reflect.Type, path string) string {
	switch kind := of.Kind(); {
	case of == reflect.TypeFor[time.Time]():
		return "time"
	case of == reflect.TypeFor[plugins.Advice]():
		return w.typeText(reflect.TypeFor[[]plugins.AdvicePart](), path)
	case kind == reflect.Pointer:
		return w.typeText(of.Elem(), path)
	case kind == reflect.Slice:
		return "list of " + w.typeText(of.Elem(), path+"[]")
	case kind == reflect.Map:
		return w.typeText(of.Elem(), path) + " for each " + w.typeText(of.Key(), path)
	case kind == reflect.Struct:
		return w.link("object", of, Code(path))
	case kind == reflect.String && of.PkgPath() != "":
		return w.link("word", of, "Values of "+Code(path))
	case kind == reflect.String:
		return "string"
	case kind == reflect.Bool:
		return "boolean"
	}
	return "number"
}

func (w *keyWriter) link(text string, to reflect.Type, heading string) string {
	if w.headings[to] == "" {
		w.headings[to], w.waiting = heading, append(w.waiting, to)
	}
	return Link(text, w.headings[to])
}

var (
	goName   = regexp.MustCompile(`\b[A-Z]\w*`)
	goNil    = regexp.MustCompile(`\bnil\b`)
	codeSpan = regexp.MustCompile("`[^`]*`|[^`]+")
)

// inWordsOfJSON turns the comment of a field into Markdown, with the keys in place of the names of the fields.
func inWordsOfJSON(comment string, of reflect.Type) string {
	return goName.ReplaceAllStringFunc(markdownOf(goNil.ReplaceAllString(comment, "absent")), func(word string) string {
		if f, isField := of.FieldByName(word); isField && keyOf(f) != "" {
			return Code(keyOf(f))
		}
		return word
	})
}

// markdownOf escapes a comment, except for its words in backquotes.
func markdownOf(comment string) string {
	return codeSpan.ReplaceAllStringFunc(comment, func(part string) string {
		if strings.HasPrefix(part, "`") {
			return part
		}
		return Escape(part)
	})
}
