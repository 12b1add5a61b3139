package jobedit

import (
	"cmp"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

// sidePath returns the settings of the reader or the writer in a rule. The rule -1 is the job.
func sidePath(rule int, side string) jobtext.Path {
	if rule < 0 {
		return jobtext.ContentPath(side, "parameter")
	}
	return rulePath(rule).To(side)
}

// Key returns the columns in a setting such as updateKey, as it holds for the tables of a rule.
func Key(t *jobtext.Text, rule int, setting string) (columns []string) {
	path := sidePath(rule, "writer").To(setting)
	if t.Get(path) == nil {
		path = sidePath(-1, "writer").To(setting)
	}
	if name, isOne := cmp.Or(t.Get(path), &jsontree.Node{}).Value().(string); isOne && name != "" {
		return []string{name}
	}
	for i := range t.Get(path).Len() {
		columns = append(columns, t.Text(path.To(i)))
	}
	return columns
}

// SetKey changes what Key returns.
func SetKey(t *jobtext.Text, rule int, setting string, columns []string) error {
	writer := sidePath(rule, "writer")
	switch {
	case len(columns) > 0:
		return t.Set(writer.To(setting), columns)
	case rule >= 0 && len(Key(t, -1, setting)) > 0:
		return t.Set(writer.To(setting), nil)
	}
	return cmp.Or(t.Remove(writer.To(setting)), t.RemoveEmpty(rulePath(rule).To("writer")))
}

// FieldType returns the type that a rule or the job gives a column of a file; "" if weft infers it. The rule -1 is the job.
func FieldType(t *jobtext.Text, rule int, column string) string {
	return t.Text(fieldTypesOf(t, rule).To(column))
}

// fieldTypesOf returns the types that hold for a rule. Its own replace all of the job.
func fieldTypesOf(t *jobtext.Text, rule int) jobtext.Path {
	if own := sidePath(rule, "reader").To("fieldTypes"); t.Get(own) != nil {
		return own
	}
	return sidePath(-1, "reader").To("fieldTypes")
}

// SetFieldType changes what FieldType returns.
func SetFieldType(t *jobtext.Text, rule int, column, name string) (err error) {
	types := sidePath(rule, "reader").To("fieldTypes")
	ofJob := t.Raw(fieldTypesOf(t, -1))
	if t.Get(types) == nil && ofJob != "" {
		err = t.Set(types, ofJob)
	}
	switch {
	case name != "":
		return cmp.Or(err, t.Set(types.To(column), name))
	case rule >= 0 && ofJob != "":
		return cmp.Or(err, t.Remove(types.To(column)))
	}
	return cmp.Or(t.Remove(types.To(column)), t.RemoveEmpty(types), t.RemoveEmpty(rulePath(rule).To("reader")))
}

// Growth returns the column by which the tables of a rule are read incrementally, or "". The rule -1 is the job.
func Growth(t *jobtext.Text, rule int) string {
	if n := t.Get(rulePath(rule).To("reader", jobtext.GrowthKey)); n != nil {
		if n.Kind == jsontree.Null {
			return ""
		}
		return n.Text
	}
	return t.Text(jobtext.ContentPath("reader", "parameter", jobtext.GrowthKey))
}

// SetGrowth makes the tables of a rule incremental, or full if column is empty. The rule -1 is the job.
func SetGrowth(t *jobtext.Text, rule int, column string) error {
	path := rulePath(rule).To("reader", jobtext.GrowthKey)
	if rule < 0 {
		path = jobtext.ContentPath("reader", "parameter", jobtext.GrowthKey)
	}
	switch column = jobtext.Literal(column); {
	case rule >= 0 && column == Growth(t, -1):
		return cmp.Or(t.Remove(path), t.RemoveEmpty(rulePath(rule).To("reader")))
	case rule >= 0 && column == "":
		return t.Set(path, nil)
	case column == "":
		return t.Remove(path)
	}
	return t.Set(path, column)
}

// IsIncremental reports whether the job reads some table by a column that grows.
func IsIncremental(t *jobtext.Text) bool {
	found := t.Get(jobtext.ContentPath("reader", "parameter", "increColumn")) != nil
	for _, rule := range cmp.Or(t.Get(jobtext.ContentPath("tables")), &jsontree.Node{}).Items {
		found = found || rule.Get("reader").Get("increColumn") != nil
	}
	return found
}

// ReaderSetting returns a setting of the reader as it holds for the tables of a rule.
func ReaderSetting(t *jobtext.Text, rule int, key string) string {
	return cmp.Or(t.Text(rulePath(rule).To("reader", key)), t.Text(jobtext.ContentPath("reader", "parameter", key)))
}

// SetReaderSetting gives the tables of a rule a setting of their own. An empty value removes it.
func SetReaderSetting(t *jobtext.Text, rule int, key, value string) error {
	reader := rulePath(rule).To("reader")
	if value == "" {
		return cmp.Or(t.Remove(reader.To(key)), t.RemoveEmpty(reader))
	}
	return t.Set(reader.To(key), jobtext.Literal(value))
}
