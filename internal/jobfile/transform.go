package jobfile

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/internal/transform/expr"
)

// maxTransformEntries limits each of columns, rename, drop, keep and keys.
const maxTransformEntries = 4096

// transformSchema describes a transform in JSON Schema. Only that of the job has keys.
func transformSchema(hasKeys bool) schema {
	text := schema{"type": "string", "minLength": 1}
	texts := func(doc string) schema {
		return schema{"description": doc, "type": []string{"object", "null"}, "additionalProperties": text}
	}
	properties := schema{
		"where":    schema{"description": "An SQL condition. Only the rows for which it is true are written.", "type": []string{"string", "null"}, "minLength": 1},
		"columns":  texts("SQL expressions by the names of columns. Each replaces the column of its name, or adds one."),
		"rename":   texts("New names by the names of columns."),
		"drop":     schema{"description": "Columns that are not written.", "type": []string{"array", "null"}, "items": text},
		"keep":     schema{"description": "The only columns that are written, in this order. Added columns follow.", "type": []string{"array", "null"}, "items": text, "minItems": 1},
		"optional": schema{"description": "Names in columns, rename and drop that some tables lack.", "type": []string{"array", "null"}, "items": text},
	}
	if hasKeys {
		properties["snakeCase"] = schema{"description": "Spells the names of tables and columns in snake_case, after all other transforms.", "type": []string{"boolean", "null"}}
		properties["keys"] = texts("Secrets for hmac by their names, as references such as ${env:NAME}.")
		properties["pseudonyms"] = schema{"description": "The version of the results of mask_unique. The default is 1; only 2 is safe for UUIDs, hashes and tokens.",
			"type": []string{"integer", "null"}, "minimum": transform.FirstPseudonyms, "maximum": transform.NewestPseudonyms}
	}
	s := closed(properties)
	s["description"], s["type"] = "Filters rows and changes columns. The transform of a rule follows that of the job.", []string{"object", "null"}
	return s
}

// addTransform reads the "transform" beside reader and writer.
func (l *loader) addTransform(m *jsontree.Member) {
	t := l.transform(m.Value, contentPath+m.Key)
	if t.Where != "" || len(t.Columns)+len(t.Rename)+len(t.Drop)+len(t.Keep)+len(t.Keys) > 0 {
		l.spec.Transforms = append(l.spec.Transforms, t)
	}
}

// addSnakeCaseSteps follows the rules, because the names change after their transforms.
func (l *loader) addSnakeCaseSteps() {
	if l.hasSnakeCase {
		l.spec.AddSnakeCaseSteps()
	}
}

// addPartSteps lets the rows fit the part of the target that the job loads. It follows all other transforms.
func (l *loader) addPartSteps() {
	if l.Registry == nil {
		return
	}
	if writer, isKnown := l.Registry.Writer(l.spec.Writer.Plugin); isKnown { // the loader has reported an unknown one
		l.spec.AddPartSteps(writer.Traits.PartValues)
	}
}

// transform reads the "transform" of the job or of a rule. path is its key, such as job.content[0].transform.
func (l *loader) transform(n *jsontree.Node, path string) job.Transform {
	t := job.Transform{Places: &transform.Places{File: l.origin.File, Step: l.placeAt(n.Start)}}
	if n.Kind == jsontree.Null || !l.isObject(n, path, `"transform"`) {
		return t
	}
	known := []string{"where", "columns", "rename", "drop", "keep", "optional", "keys", "pseudonyms", "snakeCase"}
	for i := range n.Members {
		m := &n.Members[i]
		key := path + "." + m.Key
		switch {
		case !slices.Contains(known, m.Key): // in every dialect, because a mistyped "drop" would let a column through
			l.fail(diag.KeyPlace(m), diag.CodeUnknownKey, key, fmt.Sprintf("unknown key %q", m.Key), spelling.DidYouMean(m.Key, known))
		case n.Member(m.Key) != m:
			l.fail(diag.KeyPlace(m), diag.CodeDuplicate, key, fmt.Sprintf("the transform has %q twice", m.Key), "merge them")
			return t
		case m.Value.Kind == jsontree.Null:
		case len(m.Value.Members)+len(m.Value.Items) > maxTransformEntries:
			l.fail(diag.KeyPlace(m), diag.CodeValue, key, fmt.Sprintf("%q has more than %d entries", m.Key, maxTransformEntries), "")
		case m.Key == "where":
			t.Where, t.Places.Where = l.expression(m.Value, key)
		case m.Key == "columns":
			l.computedColumns(&t, m.Value, key)
		case m.Key == "rename":
			l.renamedColumns(&t, m.Value, key)
		case m.Key == "drop":
			t.Drop, t.Places.Drop = l.columnNames(m, key, `"drop": ["password"]`)
		case m.Key == "keep" && m.Value.Kind == jsontree.Array && len(m.Value.Items) == 0:
			l.fail(diag.Whole(m.Value), diag.CodeValue, key, `"keep" lists no column`, "remove it to write all columns")
		case m.Key == "keep":
			t.Keep, t.Places.Keep = l.columnNames(m, key, `"keep": ["id", "name"]`)
		case m.Key == "optional":
			t.Optional = l.optionalColumns(n, key)
		case m.Key == "keys":
			t.Keys = l.transformKeys(m, key)
		case m.Key == "pseudonyms":
			l.pseudonyms(&t, m, key)
		case m.Key == "snakeCase":
			l.snakeCase(m, key)
		}
	}
	return t
}

// expression returns the text of an expression and its place, and checks its syntax.
func (l *loader) expression(n *jsontree.Node, key string) (string, transform.Place) {
	if !l.isTransformText(n, key, "an expression") {
		return "", nil
	}
	if _, err := expr.Parse(n.Text); err != nil {
		l.failInExpression(n, diag.CodeValue, key, err, "")
	}
	return n.Text, l.placeOf(n.Text, jsontree.Offsets(l.text, n))
}

// failInExpression reports an error of package expr at its place in a string.
func (l *loader) failInExpression(n *jsontree.Node, code, key string, err error, hint string) {
	at, text := diag.Whole(n), err.Error()
	if located, ok := errors.AsType[*expr.Error](err); ok {
		start := jsontree.Offsets(l.text, n)[min(located.Offset, len(n.Text))]
		at, text = diag.Place{Start: start, End: start + 1}, located.Message
	}
	l.fail(at, code, key, text, hint)
}

// isTransformText reports whether a node is a string that is not blank, and has no reference.
func (l *loader) isTransformText(n *jsontree.Node, key, what string) bool {
	switch {
	case n.Kind != jsontree.String:
		l.fail(diag.Whole(n), diag.CodeType, key, fmt.Sprintf("%s must be a string, not %s", what, n.Kind), "")
	case strings.TrimSpace(n.Text) == "":
		l.fail(diag.Whole(n), diag.CodeValue, key, what+" must not be empty", "")
	case secrettext.ReferenceExpr().MatchString(n.Text) || secrettext.RefusedExpr().MatchString(n.Text):
		l.fail(diag.Whole(n), diag.CodeSecretRef, key, what+" cannot have a reference such as ${env:NAME}, because plans show it",
			`name a secret in "keys", or pass a value with -p name=value`)
	default:
		return true
	}
	return false
}

func (l *loader) computedColumns(t *job.Transform, n *jsontree.Node, key string) {
	if !l.isObject(n, key, `"columns"`) {
		return
	}
	for i := range n.Members {
		m := &n.Members[i]
		if strings.TrimSpace(m.Key) == "" {
			l.fail(diag.KeyPlace(m), diag.CodeValue, key, "the name of a column must not be empty", "")
		}
		text, place := l.expression(m.Value, key+"."+m.Key)
		t.Columns = append(t.Columns, transform.Computed{Name: m.Key, Expression: text})
		t.Places.Columns = append(t.Places.Columns, place)
	}
}

func (l *loader) renamedColumns(t *job.Transform, n *jsontree.Node, key string) {
	if !l.isObject(n, key, `"rename"`) {
		return
	}
	for _, m := range n.Members {
		if l.isTransformText(m.Value, key+"."+m.Key, "the new name of a column") {
			t.Rename = append(t.Rename, transform.Rename{From: m.Key, To: m.Value.Text})
			t.Places.Rename = append(t.Places.Rename, l.placeAt(m.KeyStart))
		}
	}
}

// columnNames reads a list of columns, with their places.
func (l *loader) columnNames(m *jsontree.Member, key, example string) (names []string, places []transform.Place) {
	n := m.Value
	if n.Kind != jsontree.Array {
		l.fail(diag.Whole(n), diag.CodeType, key, fmt.Sprintf("%q must be a list, not %s", m.Key, n.Kind), example)
		return nil, nil
	}
	for i, item := range n.Items {
		if l.isTransformText(item, fmt.Sprintf("%s[%d]", key, i), "the name of a column") {
			names = append(names, item.Text)
			places = append(places, l.placeAt(item.Start))
		}
	}
	return names, places
}

// optionalColumns reads the "optional" of a transform.
func (l *loader) optionalColumns(step *jsontree.Node, key string) (names []string) {
	n, drop := step.Get("optional"), step.Get("drop")
	if n.Kind != jsontree.Array {
		l.fail(diag.Whole(n), diag.CodeType, key, fmt.Sprintf(`"optional" must be a list, not %s`, n.Kind), `"optional": ["email"]`)
	}
	for _, item := range n.Items {
		isDropped := drop != nil && slices.ContainsFunc(drop.Items, func(d *jsontree.Node) bool { return d.Text == item.Text })
		isChanged := step.Get("columns").Get(item.Text) != nil || step.Get("rename").Get(item.Text) != nil
		if l.isTransformText(item, key, "the name of a column") && !isDropped && !isChanged {
			l.fail(diag.Whole(item), diag.CodeValue, key, fmt.Sprintf(`%q is neither in "columns" nor in "drop" or "rename"`, item.Text), "")
		}
		names = append(names, item.Text)
	}
	return names
}

// transformKeys reads the secrets of HMAC. They must be references. Messages do not show any other value.
func (l *loader) transformKeys(m *jsontree.Member, key string) map[string]string {
	isReferenceNode := func(n *jsontree.Node) bool {
		return secrettext.IsReference(n.Text) && !secrettext.RefusedExpr().MatchString(n.Text)
	}
	shown := bytes.Clone(l.origin.Text)
	jsontree.Visit(m.Value, jsontree.String, "", "", func(n *jsontree.Node, _, _ string) {
		if at := l.origin.ToOriginal(n.Start, n.End); !isReferenceNode(n) && at.End-at.Start > 2 {
			copy(shown[at.Start+1:at.End-1], bytes.Repeat([]byte("*"), at.End-at.Start))
		}
	})
	l.origin.Text = shown
	if key != contentPath+"transform.keys" {
		l.fail(diag.KeyPlace(m), diag.CodeValue, key, `a rule cannot have "keys"`, `move them to the "transform" beside reader and writer; all rules can use them`)
		return nil
	}
	if !l.isObject(m.Value, key, `"keys"`) {
		return nil
	}
	keys := make(map[string]string)
	for _, k := range m.Value.Members {
		if !isReferenceNode(k.Value) {
			l.fail(diag.Whole(k.Value), diag.CodeSecretRef, key+"."+k.Key, fmt.Sprintf("key %q must be a reference to a secret", k.Key), "use ${env:NAME}, ${secret:ALIAS} or file:/path")
		}
		keys[k.Key] = k.Value.Text
		l.spec.Secrets = append(l.spec.Secrets, job.KeyPointer+jsontree.EscapePointer(k.Key))
	}
	return keys
}

// pseudonyms reads their version. All tables of a job have the same one, because they may be joined.
func (l *loader) pseudonyms(t *job.Transform, m *jsontree.Member, key string) {
	switch version, _ := strconv.Atoi(m.Value.Text); {
	case key != contentPath+"transform.pseudonyms":
		l.fail(diag.KeyPlace(m), diag.CodeValue, key, `a rule cannot have "pseudonyms"`, `move it to the "transform" beside reader and writer`)
	case version < transform.FirstPseudonyms || version > transform.NewestPseudonyms:
		l.fail(diag.Whole(m.Value), diag.CodeValue, key, fmt.Sprintf(`"pseudonyms" must be a version from %d to %d`, transform.FirstPseudonyms, transform.NewestPseudonyms), "")
	default:
		t.SetPseudonyms(version)
		l.spec.HasChosenPseudonyms = true
	}
}

// snakeCase reads that switch. It holds for all tables of a job, because foreign keys name the columns of other tables.
func (l *loader) snakeCase(m *jsontree.Member, key string) {
	switch {
	case key != contentPath+"transform.snakeCase":
		l.fail(diag.KeyPlace(m), diag.CodeValue, key, `a rule cannot have "snakeCase"`, `move it to the "transform" beside reader and writer`)
	case m.Value.Kind != jsontree.Bool:
		l.fail(diag.Whole(m.Value), diag.CodeType, key, fmt.Sprintf(`"snakeCase" must be true or false, not %s`, m.Value.Kind), "")
	default:
		l.hasSnakeCase = string(m.Value.JSON()) == "true"
	}
}

// placeAt returns the place of an offset in the expanded text.
func (l *loader) placeAt(offset int) transform.Place {
	start, _ := l.origin.Offset(offset)
	line, column := l.origin.LineAndColumn(start)
	return transform.Place{{0, line, column}}
}

// placeOf returns the place of a text whose bytes are at these offsets of the expanded text.
func (l *loader) placeOf(text string, offsets []int) transform.Place {
	var place transform.Place
	var next transform.Mark // of a character that directly follows the previous one
	for i := range text {
		mark := l.placeAt(offsets[i])[0]
		if mark != next {
			place = append(place, transform.Mark{i, mark[1], mark[2]})
		}
		next = transform.Mark{0, mark[1], mark[2] + 1}
	}
	return place
}
