package outputkeys

import (
	"cmp"
	"encoding"
	"encoding/json"
	"go/ast"
	"go/types"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/client/internal/accept"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/backend/monitor"
	"github.com/weft-hadoop/weft/client/internal/checks"
	"github.com/weft-hadoop/weft/client/internal/clean"
	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/diff"
	"github.com/weft-hadoop/weft/client/internal/dirtyrows"
	"github.com/weft-hadoop/weft/client/internal/look"
	"github.com/weft-hadoop/weft/client/internal/notices"
	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/client/internal/retirement"
	"github.com/weft-hadoop/weft/client/internal/runhandle"
	"github.com/weft-hadoop/weft/client/internal/schedules"
	"github.com/weft-hadoop/weft/client/internal/sqoopjob"
	"github.com/weft-hadoop/weft/client/internal/targets"
	"github.com/weft-hadoop/weft/client/internal/verification"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/migrate/cutover"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/repo/reference"
)

// printedObject is a section of the page.
type printedObject struct {
	// of is nil for those of hiddenTypes.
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
	{reflect.TypeFor[accept.Question](), "weft accept", "questions[].", "The command prints `run_id`, and these objects in the list `questions`. If you give an answer, it also prints `answer`."},
	{reflect.TypeFor[checks.Report](), "weft check", "check.", "`weft check`, `weft doctor` and `weft connections test` print this object. A run that its checks refuse prints `ok`, `exit_code`, `retry` and `checks` or `diagnostics`."},
	{reflect.TypeFor[clean.Report](), "weft clean", "clean.", "The command prints this object."},
	{reflect.TypeFor[connections.Connection](), "weft connections", "connections[].", "The command prints these objects in the list `connections`."},
	{reflect.TypeFor[plugins.Table](), "weft connections tables", "connections.tables[].", "The command prints these objects in the list `tables`."},
	{reflect.TypeFor[cutover.Report](), "weft cutover", "cutover.", "The command prints this object."},
	{reflect.TypeFor[look.Description](), "weft describe", "describe.", "The command prints this object."},
	{reflect.TypeFor[diff.Result](), "weft diff", "diff.", "The command prints this object. With `--all` it prints a line for each row that differs, with `table` and the keys of that row."},
	{reflect.TypeFor[dirtyrows.Rows](), "weft dirty", "dirty.", "The command prints this object."},
	{reflect.TypeFor[dirtyrows.Exported](), "weft dirty --export", "export.", "The command prints this object."},
	{reflect.TypeFor[dirtyrows.Replayed](), "weft dirty --replay", "replay.", "The command prints this object."},
	{nil, "weft doctor --target", "steps[].", "The command prints these objects in the list `steps`, beside `plugin` (the writer), `server` (its product and version), `report` (the text for a bug report) and `exit_code`."},
	{reflect.TypeFor[look.Head](), "weft head", "head.", "The command prints this object."},
	{reflect.TypeFor[backend.Summary](), "weft list", "runs[].", "The command prints these objects in the list `runs`."},
	{reflect.TypeFor[targets.Load](), "weft loads", "loads[].", "The command prints these objects in the list `loads`."},
	{reflect.TypeFor[targets.GivenAnswer](), "weft loads: answers", "answers[].", "The list `answers` has the answers that people have given with `weft accept`."},
	{reflect.TypeFor[look.Entry](), "weft ls", "entries[].", "The command prints these objects in the list `entries`."},
	{reflect.TypeFor[targets.MassDeleteGuard](), "weft mass-delete", "mass-delete.tables[].", "The command prints these objects in the list `tables`."},
	{reflect.TypeFor[notices.Receiver](), "weft notices", "receivers[].", "The command prints these objects in the list `receivers`."},
	{reflect.TypeFor[planning.Plan](), "weft plan", "plan.", "The command prints this object."},
	{reflect.TypeFor[plugins.Description](), "weft plugins", "plugins[].", "`weft plugins show` prints this object. `weft plugins list` prints a list of them under `plugins`, without their settings."},
	{reflect.TypeFor[position.Position](), "weft position list", "positions[].", "The command prints these objects in the list `positions`."},
	{reflect.TypeFor[position.Change](), "weft position set", "position.", "`weft position set` and `weft position reset` print this object. For a job with many tables they print `job`, and a list of them under `tables`."},
	{reflect.TypeFor[position.History](), "weft position show", "position.", "The command prints this object. For a job with many tables it prints `job`, `exit_code`, and a list of them under `tables`."},
	{reflect.TypeFor[retirement.Report](), "weft retire", "", "The command prints this object."},
	{reflect.TypeFor[schedules.Schedule](), "weft schedule", "schedule.", "The command prints this object under the key `schedule`, or a list of them under `schedules`. With `--remove` it prints `removed`."},
	{reflect.TypeFor[changelog.Slot](), "weft slots", "slots[].", "The command prints these objects in the list `slots`."},
	{reflect.TypeFor[sqoopjob.Saved](), "weft sqoop job", "sqoop.", "`--show` prints this object. `--list` prints the names in the list `jobs`."},
	{reflect.TypeFor[runhandle.TableStatus](), "weft status --table", "status.tables[].", "The command prints `run_id`, `exit_code`, and these objects in the list `tables`."},
	{nil, "weft users", "users[].", "The command prints these objects in the list `users`."},
	{reflect.TypeFor[verification.Result](), "weft verify", "verify.", "The command prints this object."},
	{nil, "weft version", "", "The command prints this object."},
}

// hiddenTypes has the package and the name of the types that this package cannot import, by the titles of their sections.
var hiddenTypes = map[string][2]string{
	"weft doctor --target": {"client/internal/doctor", "Step"},
	"weft users":           {"client/internal/team/accounts", "User"},
	"weft version":         {"client/cli", "build"},
}

// smallOutputs are the objects that have no type of their own.
var smallOutputs = []string{
	reference.Row("`weft connections add`, `weft connections remove`", "`name` is the connection."),
	reference.Row("`weft copy`, and other commands when they save their job to a file", "`job` is the name of the job, `file` is its file, and `password_variables` lists the environment variables from which it reads passwords."),
	reference.Row("`weft role`, and other commands that print objects for Kubernetes", "`apiVersion`, `kind` and `items`: a List, as kubectl reads it."),
	reference.Row("`weft schema`", "The JSON Schema of a job file."),
	reference.Row("`weft sqoop job --create`, `--delete`", "`name` is the saved job."),
	reference.Row("`weft ui`", "`link` is the address to open, and `port` is the port on which it listens."),
	reference.Row("`weft users`, when it changes an account", "`name` is the account. For a new token, `token` is its secret."),
}

// The doc comments of the printed types are the text of this page. So they must make sense to a user.
func TestReferenceOfOutputKeys(t *testing.T) {
	w := &keyWriter{sources: &sources{t, map[string][]*ast.GenDecl{}}, headings: map[reflect.Type]string{},
		page: reference.NewPage("output-keys.md", "Keys of the JSON output", "the JSON tags and the comments of the printed types")}
	var contents string
	for _, o := range printedObjects {
		contents += "- " + reference.Link(o.title, o.title) + "\n"
		w.headings[o.of] = o.title
	}
	w.page.Add("These are the keys that `-o json` prints. They stay, but a later release may add keys and values. "+
		"An *optional* key is absent if it would be empty, false or 0. [Output](../topics/output.md) shows how to use the keys in a script.", contents+"- "+reference.Link(otherCommands, otherCommands))
	for _, o := range printedObjects {
		w.addObject(o)
	}
	w.page.Add("## "+otherCommands, reference.Table("command | keys", smallOutputs...))
	w.page.WantCurrent(t)
}

const otherCommands = "Other commands"

var (
	printsJSON  = regexp.MustCompile(`\be\.print(JSON)?\(`)
	commandName = regexp.MustCompile(`Use: +"([a-z-]+)`)
)

// It finds the commands that are declared in a file that prints JSON.
func TestOutputKeysNameEachCommandThatPrintsJSON(t *testing.T) {
	paths, err := filepath.Glob(filepath.Join(reference.Root(t), "client/cli/*.go"))
	if err != nil || len(paths) == 0 {
		t.Fatalf("no files of client/cli: %v", err)
	}
	named := strings.Join(smallOutputs, "")
	for _, o := range printedObjects {
		named += o.title + "\n" + o.intro + "\n"
	}
	for _, path := range paths {
		source := reference.Read(t, "client/cli/"+filepath.Base(path))
		if strings.HasSuffix(path, "_test.go") || !printsJSON.MatchString(source) {
			continue
		}
		for _, use := range commandName.FindAllStringSubmatch(source, -1) {
			if !regexp.MustCompile(`weft ([a-z-]+ )?` + use[1] + `\b`).MatchString(named) {
				t.Errorf("%s prints JSON, and printedObjects lacks its command %q", path, use[1])
			}
		}
	}
}

// keyWriter gives each type one section, which is named after the first key that has the type.
type keyWriter struct {
	*sources
	page     *reference.Page
	headings map[reflect.Type]string
	// waiting has the types that have a heading, but no section yet.
	waiting []reflect.Type
}

func (w *keyWriter) addObject(o printedObject) {
	if hidden, isHidden := hiddenTypes[o.title]; isHidden {
		w.page.Add("## "+o.title, o.intro, reference.Table(keyHeader, w.rowsFromSource(module+hidden[0], hidden[1])...))
		return
	}
	w.page.Add("## "+o.title, o.intro, reference.Table(keyHeader, w.rows(o.of, o.title, o.path)...))
	for len(w.waiting) > 0 {
		next := w.waiting[0]
		w.waiting = w.waiting[1:]
		heading := w.headings[next]
		w.page.Add("### " + heading)
		if next.Kind() == reflect.Struct {
			w.page.Add(reference.Table(keyHeader, w.rows(next, heading, strings.Trim(heading, "`")+".")...))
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
	if of == reflect.TypeFor[diag.Diagnostic]() {
		return w.diagnosticRows(prefix)
	}
	for _, g := range w.groups(of) {
		if embedded := g.fields[0]; embedded.Anonymous {
			rows = append(rows, w.embeddedRows(embedded.Type, heading, prefix)...)
			continue
		}
		var keys, kinds []string
		for _, f := range g.fields {
			keys, kinds = append(keys, keyOf(f)), append(kinds, w.typeText(f.Type, prefix+keyOf(f))+optionalMark(f))
		}
		if g.comment == "" {
			w.t.Errorf("%s.%s is printed, and has no comment", of, g.fields[0].Name)
		}
		if len(slices.Compact(slices.Clone(kinds))) == 1 {
			kinds = kinds[:1]
		}
		rows = append(rows, reference.Row(reference.Code(keys...), strings.Join(kinds, "; "), inWordsOfJSON(g.comment, of)))
	}
	return rows
}

// diagnosticRows has the keys of Diagnostic.MarshalJSON, which are not those of the fields.
func (w *keyWriter) diagnosticRows(prefix string) []string {
	return []string{
		reference.Row("`code`", "string", "The stable code, such as E2104."),
		reference.Row("`severity`", "string", "error, warning or note."),
		reference.Row("`file`", "string, optional", "The job file."),
		reference.Row("`line`, `column`", "number, optional", "The place in the file. Both count from 1."),
		reference.Row("`key`", "string, optional", "The setting that it is about."),
		reference.Row("`message`", "string", "What is wrong."),
		reference.Row("`hint`", "string, optional", "What to do."),
		reference.Row("`advice`", w.typeText(reflect.TypeFor[plugins.Advice](), prefix+"advice")+", optional", "The remedies of `hint` as data."),
	}
}

// rowsFromSource describes a struct without reflection. It knows only fields that are strings, numbers or booleans.
func (w *keyWriter) rowsFromSource(importPath, name string) (rows []string) {
	for _, f := range w.fields(importPath, name) {
		if f.Tag == nil {
			continue
		}
		field := reflect.StructField{Name: f.Names[0].Name, Tag: reflect.StructTag(strings.Trim(f.Tag.Value, "`"))}
		if keyOf(field) == "-" {
			continue
		}
		if f.Doc == nil {
			w.t.Errorf("%s %s.%s is printed, and has no comment", importPath, name, field.Name)
		}
		kind := cmp.Or(map[string]string{"bool": "boolean", "int": "number", "int64": "number", "float64": "number"}[types.ExprString(f.Type)], "string")
		rows = append(rows, reference.Row(reference.Code(keyOf(field)), kind+optionalMark(field), strings.Replace(markdownOf(oneLine(f.Doc)), field.Name, reference.Code(keyOf(field)), 1)))
	}
	return rows
}

// embeddedRows describes the keys of an embedded struct at its first place, and links there from any other.
func (w *keyWriter) embeddedRows(of reflect.Type, heading, prefix string) []string {
	if of.Kind() == reflect.Pointer {
		of = of.Elem()
	}
	first, isShown := w.headings[of]
	if !isShown {
		w.headings[of] = heading
		return w.rows(of, heading, prefix)
	}
	var keys []string
	for _, f := range printedFields(reflect.VisibleFields(of)) {
		keys = append(keys, keyOf(f))
	}
	return []string{reference.Row(reference.Code(keys...), "", "See "+reference.Link(first, first)+".")}
}

// groups puts a field without a comment into the group before it, if the comment of that group names the field.
func (w *keyWriter) groups(of reflect.Type) (groups []keyGroup) {
	comments := w.fieldComments(of)
	for _, f := range printedFields(slices.Collect(of.Fields())) {
		last := len(groups) - 1
		if comments[f.Name] == "" && !f.Anonymous && last >= 0 && slices.Contains(goName.FindAllString(groups[last].comment, -1), f.Name) {
			groups[last].fields = append(groups[last].fields, f)
		} else {
			groups = append(groups, keyGroup{[]reflect.StructField{f}, cmp.Or(comments[f.Name], f.Tag.Get("doc"))})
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
	case of == reflect.TypeFor[job.Spec](): // its keys are weft's own, and may change
		return "object"
	case of == reflect.TypeFor[json.RawMessage]() || kind == reflect.Interface:
		return "any"
	case kind != reflect.Pointer && kind != reflect.Struct && kind != reflect.String && hasOwnForm(of):
		return "string"
	case kind == reflect.Pointer:
		return w.typeText(of.Elem(), path)
	case kind == reflect.Slice:
		return "list of " + w.typeText(of.Elem(), path+"[]")
	case kind == reflect.Map:
		return w.typeText(of.Elem(), path) + " for each " + w.typeText(of.Key(), path)
	case kind == reflect.Struct:
		return w.link("object", of, reference.Code(path))
	case kind == reflect.String && of.PkgPath() != "":
		return w.link("word", of, "Values of "+reference.Code(path))
	case kind == reflect.String:
		return "string"
	case kind == reflect.Bool:
		return "boolean"
	}
	return "number"
}

func hasOwnForm(of reflect.Type) bool {
	return of.Implements(reflect.TypeFor[json.Marshaler]()) || of.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

func (w *keyWriter) link(text string, to reflect.Type, heading string) string {
	if w.headings[to] == "" {
		w.headings[to], w.waiting = heading, append(w.waiting, to)
	}
	return reference.Link(text, w.headings[to])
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
			return reference.Code(keyOf(f))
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
		return reference.Escape(part)
	})
}
