package mongodb

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// Field says how a job of an old tool stores the column at the same place.
type Field struct {
	Name     string `json:"name" level:"old" doc:"The name of the field."`
	Type     string `json:"type" level:"old" doc:"The type of the field, such as int, long, double, date, objectid, array or json."`
	Splitter string `json:"splitter" level:"old" doc:"The text between the items of an array."`
	ItemType string `json:"itemtype" level:"old" doc:"The type of the items of an array: string, int, long, double, bool or bytes."`
}

// UnmarshalJSON implements json.Unmarshaler. A field can be a bare name.
func (f *Field) UnmarshalJSON(data []byte) error {
	if jobsetting.FirstByte(data) == '"' {
		return json.Unmarshal(data, &f.Name)
	}
	type plain Field
	var object struct {
		plain
		Unread any `json:"itemType"` // DataX does not read this spelling
	}
	if json.Unmarshal(data, &object) != nil {
		return errors.New("a column is a name, or an object with the texts name and type")
	}
	*f = Field(object.plain)
	f.Type, f.ItemType = strings.ToLower(f.Type), strings.ToLower(f.ItemType)
	return nil
}

func (f *Field) isArray(t tool) bool {
	if t == flinkX {
		return f.Splitter != ""
	}
	return f.Type == "array"
}

// separator compiles Splitter, which is a regular expression for the old tools. With a single | or . they would
// leave nothing useful, so one character stays a text.
func (f *Field) separator() (*regexp.Regexp, error) {
	pattern := f.Splitter
	if len(pattern) == 1 {
		pattern = regexp.QuoteMeta(pattern)
	}
	separator, err := regexp.Compile(pattern)
	if err != nil || separator.MatchString("") {
		return nil, fmt.Errorf("the array %s needs a splitter: one character, or a regular expression that matches no empty text", f.Name)
	}
	return separator, nil
}

func (c *WriterConfig) validateFields() []plugins.Finding {
	switch {
	case c.tool() == native && len(c.Column) > 0:
		return misconfigured("column", "only jobs of FlinkX and DataX have column in the writer", "rename or convert columns with a transform")
	case c.tool() != native && len(c.Column) == 0:
		return misconfigured("column", "column is missing", "name one field for each column of the reader")
	case slices.ContainsFunc(c.Column, func(f Field) bool { return f.Name == "" || f.Name == "*" }):
		return misconfigured("column", "each column needs the name of one field", "")
	}
	if _, err := c.oldEncoders(); err != nil {
		return misconfigured("column", err.Error(), "")
	}
	return nil
}

// mapFields returns the columns in which the values reach the writer.
func (c *WriterConfig) mapFields(source []plugins.Column) (target []plugins.Column, found []plugins.Finding, _ error) {
	if c.tool() == native {
		return source, nil, nil
	}
	if len(source) != len(c.Column) {
		return nil, nil, fault.Fatal(plugins.ReasonSchema, "name one field for each column of the reader", "the reader has %d columns, but the writer has %d", len(source), len(c.Column))
	}
	for i, f := range c.Column {
		to, warning := f.columnFor(c.tool(), source[i])
		if to.Kind == plugins.KindDate || to.Kind == plugins.KindDatetime || to.Kind == plugins.KindTimestamp {
			to.Kind, to.Scale = plugins.KindTimestamp, 6
			if source[i].Scale > 3 {
				warning = "is cut to milliseconds, as in the job's tool"
			}
		}
		if to.Name, to.Nullable = f.Name, true; to.Rules == "" {
			to.Rules = plugins.RulesOf(c.dialect, "mongodb")
		}
		if warning != "" {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Key: fmt.Sprintf("column[%d]", i), Text: "field " + f.Name + " " + warning})
		}
		target = append(target, to)
	}
	_, err := plugins.NewBatchConverter(source, target, nil)
	return target, found, err
}

func (f *Field) columnFor(t tool, from plugins.Column) (_ plugins.Column, warning string) {
	text := plugins.Column{Kind: plugins.KindString}
	isText := from.Kind == plugins.KindJSON || from.Kind == plugins.KindString && from.Rules != plugins.DataXNumber
	declared, isScalar := oldType(f.Type)
	switch {
	case f.isArray(t):
		return text, ""
	case from.Rules == objectIDRules:
		return from, ""
	case f.Type == "" && !isText:
		return plugins.Column{Kind: from.Kind, Precision: from.Precision, Scale: from.Scale}, ""
	case !isScalar, isText && declared.Kind == plugins.KindString, isText && t != flinkX && f.Type == "int":
		return text, ""
	case isText && t != flinkX:
		return text, "is stored as a string, as in DataX, because the reader delivers texts"
	case t == flinkX && declared.Kind == plugins.KindDecimal:
		warning = "is stored as Decimal128, as in ChunJun; FlinkX 1.10 stores a double"
	case t == flinkX && declared.Kind != from.Kind && declared.Kind != plugins.KindDate && declared.Kind != plugins.KindTimestamp:
		warning = "is stored as " + f.Type + ", as in ChunJun; FlinkX 1.10 may keep the type of the source"
	}
	return declared, warning
}
