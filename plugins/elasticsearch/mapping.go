package elasticsearch

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// Map implements plugins.Mapper. The type of a field comes from the index, else from the
// job, else from the reader's column.
func (w *writer) Map(ctx context.Context, source []plugins.Column) ([]plugins.Column, []plugins.Finding, error) {
	l, err := w.newLayout(source)
	if err != nil {
		return nil, nil, err
	}
	w.changes = plugins.SchemaChanges{}
	x, err := w.expectedIndex(ctx)
	if err == nil {
		w.numbersDocuments = w.mayNumber(x)
		w.switchesAlias = w.config.Replace && x.name != w.jobIndex
		if w.switchesAlias {
			x = w.withoutChosenFields(l, x)
		}
		err = w.checkNames(ctx)
	}
	if err == nil {
		err = w.chooseLists(ctx, l, source, x)
	}
	if err == nil {
		err = w.simulateCreation(ctx, l, x)
	}
	var found fault.Findings
	if err == nil {
		err = w.checkIDs(ctx, &found, l, source, x)
	}
	if err == nil {
		err = w.checkLosses(ctx, &found, l, x)
	}
	if err == nil {
		err = w.checkCopiedFields(ctx, &found, l, source, x)
	}
	if err == nil && w.config.syncs() {
		err = w.planSync(ctx, &found, l, x)
	}
	if err == nil {
		err = w.refuseGeneratedIDs(ctx, l, x)
	}
	if err != nil {
		return nil, nil, err
	}
	found = append(found, w.checkChosenTypes(l, source, x)...)
	target := make([]plugins.Column, len(source))
	for i, spec := range l.columns {
		if spec.role() == "" && !l.isField(i) {
			target[i] = source[i].AsText()
			continue
		}
		target[i] = w.mapColumn(&found, fmt.Sprintf("column[%d]", i), spec, source[i], x.field(spec.Name))
	}
	if l.date >= 0 && !isDated(target[l.date].Kind) {
		found.Report(plugins.Fail, "index", "the index name needs a date, but column %q is written as %s", target[l.date].Name, target[l.date].Kind)
	}
	if x.mapping.Get("_routing.required").Bool() && len(l.routing) == 0 {
		found.Report(plugins.Fail, "routingColumn", "index %s requires routing, but the job has no routingColumn", x.name)
	}
	if _, err := l.find("", "@timestamp"); err != nil && w.config.DataStream && w.config.Template != "" && w.config.Pipeline == "" && l.source < 0 {
		found.Report(plugins.Fail, "column", "a data stream needs a column with the name @timestamp")
	}
	w.syncKey = w.distinctKey(l)
	return target, found, nil
}

var _ plugins.Upserter = (*writer)(nil)

// UpsertKey returns the columns of id and routing, if the order of arrival decides between two rows that agree in them.
func (w *writer) UpsertKey() (key, caseless []int) {
	l, err := w.newLayout(w.setup.Columns) // Map has reported the error
	if err != nil || len(l.id) == 0 || len(l.version) > 0 || w.config.WriteMode == modeCreate || w.config.WriteMode == modeDelete {
		return nil, nil
	}
	// In one shard, the routing does not keep two documents apart. The key of a sync must stay, because its record has it.
	if w.changesShards && !w.config.syncs() {
		l.routing = nil
	}
	for i := range l.columns {
		if l.isKey(i) {
			key = append(key, i)
		}
	}
	return key, nil
}

func (w *writer) mapColumn(found *fault.Findings, key string, spec Column, from plugins.Column, f field) plugins.Column {
	if f.typ == "" && spec.role() == "" && w.config.WriteMode != modeDelete {
		switch {
		case f.dynamic == "strict" && w.config.Pipeline == "":
			found.Report(plugins.Fail, key, "column %q: the mapping of %s does not have this field and does not allow it", spec.Name, w.config.Index)
		case f.dynamic == "false":
			found.Report(plugins.Note, key, "column %q is stored but cannot be searched: the mapping takes no new fields", spec.Name)
		}
	}
	if w.isList(spec, from) {
		return w.mapList(found, key, spec, from, f)
	}
	if f.typ == "" && spec.role() == "" {
		spec = w.withUnsignedType(spec, from)
	}
	if f.typ != "" || spec.role() == "" && w.config.WriteMode != modeDelete {
		f = w.config.fieldFor(spec, from, f)
	}
	to, old := w.config.oldColumn(spec, from, f)
	if !old {
		to = w.targetColumn(spec, from, f)
	}
	to.Name, to.Nullable, to.SourceType = spec.Name, true, cmp.Or(spec.role(), f.typ)
	to.Rules = cmp.Or(to.Rules, plugins.RulesOf(w.setup.Dialect, "elasticsearch"))
	converter, err := plugins.NewConverter(from, to, w.setup.Zone)
	input, _ := spec.dateInput()
	switch formats, _ := parseDateFormats(f.format); {
	case err != nil, to.Kind == plugins.KindJSON && from.Kind != plugins.KindJSON && from.Kind != plugins.KindString:
		found.Report(plugins.Fail, key, "column %q: a field of type %s cannot hold %s", spec.Name, to.SourceType, cmp.Or(from.SourceType, from.Kind.String()))
		(*found)[len(*found)-1].Hint = w.retypeHint(spec, from, f)
	case isDated(to.Kind) && len(formats) == 0:
		found.Report(plugins.Fail, key, "column %q: weft cannot write the date format %q; let the reader deliver the text", spec.Name, f.format)
	case to.Kind == plugins.KindString && spec.readsDates() && len(input) == 0:
		found.Report(plugins.Fail, key, "column %q: weft cannot read texts with the date format %q; let the reader deliver a date", spec.Name, spec.Format)
	case converter.Lossy() != "" && (to.Kind != plugins.KindTimestamp || !isDated(from.Kind) || to.Scale < 6 || w.setup.Zone.String() != "UTC"):
		found.WarnOfLosses(key, spec.Name, converter)
		if isDated(from.Kind) && isDated(to.Kind) && formats[0].pattern != nil && strings.HasPrefix(f.format, "yyyy") {
			(*found)[len(*found)-1] = (*found)[len(*found)-1].WithAdvice(w.offerCut(from, spec.Name, f))
		}
	case to.Kind == plugins.KindJSON && spec.role() == "" && !isCopiedText(from):
		found.Report(plugins.Note, key, "column %q: the JSON value null becomes NULL, and line ends between values become spaces", spec.Name)
	case to.Kind == plugins.KindDecimal && f.isFloat() && (from.Precision == 0 || from.Precision > doubleDigits):
		found.Report(plugins.Note, key, "column %q: documents keep all digits, but searches use the nearest %s", spec.Name, f.typ)
	case to.Kind == plugins.KindFloat32, to.Kind == plugins.KindFloat64:
		found.Report(plugins.Note, key, "column %q: a document refuses NaN and infinities", spec.Name)
	case from.Kind == plugins.KindUint64 && f.typ == "keyword":
		found.Report(plugins.Note, key, `column %q is a keyword and sorts as text; type long or unsigned_long makes it a number`, spec.Name)
	}
	return to
}

// offerCut says how to cut the parts of a time that the pattern of a field lacks. A run that fails for such a time shows the
// hint, too.
func (w *writer) offerCut(from plugins.Column, name string, f field) plugins.Advice {
	pattern, _, _ := strings.Cut(f.format, "||")
	expression := fmt.Sprintf("%s=date_format(%[1]s, '%s')", from.Name, strings.ReplaceAll(pattern, "'", "''"))
	hint := remedy.Hint("%s cuts what the format of the field lacks", remedy.Column.To(expression))
	t := plugins.ChosenType{SourceColumn: from.Name, Column: name}
	t.Hint, t.Advice = hint.Fields()
	w.changes.ChosenTypes = append(w.changes.ChosenTypes, t)
	return hint
}

// targetColumn returns the form in which values are sent to a field. The server would cut
// 1.5 to fit an integer field, so weft converts and refuses by its own rules.
func (w *writer) targetColumn(spec Column, from plugins.Column, f field) plugins.Column {
	same := plugins.Column{Kind: from.Kind, Precision: from.Precision, Scale: from.Scale, Bits: from.Bits}
	text, isText := plugins.Column{Kind: plugins.KindString}, from.Kind == plugins.KindString
	to, scalar := scalarColumn(f.typ)
	switch {
	case spec.role() == metaSource, spec.JSONArray, isCopiedText(from), from.Kind == plugins.KindJSON && (from.Nested != "" || to.Kind != plugins.KindString):
		return plugins.Column{Kind: plugins.KindJSON}
	case spec.role() == metaVersion:
		return plugins.Column{Kind: plugins.KindInt64}
	case f.typ == "", spec.role() != "":
		return same
	case spec.Array, isText && slices.Contains(textOrJSONTypes, f.typ):
		return text
	case isText && f.typ == "binary" && w.config.dialect != plugins.DialectNative: // the old tools expect base64
		return text
	case special.IsBinaryPoint(from) && f.typ == "geo_point":
		return same
	case !scalar:
		return plugins.Column{Kind: plugins.KindJSON}
	case f.isDate() && isNumber(from.Kind) && spec.readsDates():
		return text
	case (f.isFloat() || f.isDate()) && isNumber(from.Kind):
		return same
	case !f.isDate():
		return to
	case isText && (!f.hasDefaultFormat() || spec.Format != "" || w.config.sendsDateText(spec)):
		return text
	case from.Kind == plugins.KindDate && w.config.dialect == plugins.DialectNative:
		return same
	}
	formats := w.config.dateOutput(spec, f)
	to = formats.column()
	to.Scale = formats.scale()
	return to
}

// newField returns the field that weft creates for a column, and its mapping.
func newField(spec Column, from plugins.Column) (field, object) {
	if isCopiedText(from) {
		from.Kind = plugins.KindString
	}
	typ, _ := fieldTypeNamed(spec.Type) // Validate has refused unknown types
	f := field{typ: cmp.Or(typ, fieldTypeOf(from))}
	if typ == "" && slices.Contains([]string{"keyword", "ip", "geo_point", "geo_shape", "nested"}, from.SourceType) {
		f.typ = from.SourceType // the reader reads an index
	}
	mapping := object{"type": f.typ}
	switch {
	case f.typ == "text" && spec.Type != "text":
		mapping["fields"] = object{"keyword": object{"type": "keyword", "ignore_above": keywordLength}}
	case f.typ == "object" && spec.Type != "object" && from.SourceType != "object":
		mapping["enabled"] = false // only then it takes every JSON value
	case f.isDate() && spec.Format != "" && (spec.Origin || spec.Array):
		mapping["format"] = spec.Format
	}
	maps.Copy(mapping, spec.Mapping)
	f.format, _ = mapping["format"].(string)
	return f, mapping
}

// missingMapping returns the mapping of the fields that an index does not have and would
// otherwise guess from the first value. Paths with dots stand for objects.
func (w *writer) missingMapping(l *layout, x *index) object {
	properties := object{}
	mapping := object{"properties": properties}
	if w.config.Dynamic || w.config.WriteMode == modeDelete {
		return mapping
	}
	// Dynamic templates and pipelines know better than the reader's types.
	guided := x.mapping.Get("dynamic_templates.0").Exists() || w.config.Pipeline != ""
	inherits := w.original.fields != nil && !guided
	if inherits {
		mapping = w.original.missingIn(x)
		properties, _ = mapping["properties"].(object)
	} else if w.config.MappingDynamic != "" && !x.mapping.Get("properties").Exists() {
		mapping["dynamic"] = w.config.MappingDynamic
	}
	for i, spec := range l.columns {
		if inherits && spec.Type == "" && (w.setup.Transform == nil || !w.setup.Transform.Changes(spec.Name)) {
			continue
		}
		if f := x.field(spec.Name); l.isField(i) && f.typ == "" && f.dynamic == "true" && (!guided || spec.Type != "") {
			if from := w.setup.Columns[i]; w.isList(spec, from) {
				properties[spec.Name] = newListMapping(spec, from)
			} else {
				_, properties[spec.Name] = newField(w.withUnsignedType(spec, from), from)
			}
		}
	}
	return mapping
}
