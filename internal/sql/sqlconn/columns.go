package sqlconn

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// Columns is the column setting of a reader or writer: "*", ["*"], a list of
// names, or a list of objects {name, type, value, format} as FlinkX has them.
// The zero value, too, means all columns.
type Columns []ColumnSpec

// ColumnSpec is one entry of Columns.
type ColumnSpec struct {
	Name   string           `json:"name" doc:"The name of the column."`
	Type   string           `json:"type" doc:"The Hive or MySQL type of a constant. Other columns have the type of the source."`
	Value  *jobsetting.Text `json:"value" type:"string or number or boolean" doc:"Makes the column a constant."`
	Format string           `json:"format" level:"old" doc:"FlinkX's date pattern. weft does not apply it."`
}

// All reports whether every column of the table is wanted.
func (c Columns) All() bool {
	return len(c) == 0 || len(c) == 1 && c[0].Name == "*" && c[0].Value == nil
}

// Entries returns one ColumnSpec for each entry of the select list that the names
// make when they are joined by commas, as DataX joins them: "id, name" are two, and
// "concat(a", "b)" is one.
func (c Columns) Entries(syntax sqltext.Syntax) Columns {
	if c.All() {
		return c
	}
	list := make(Columns, 0, len(c))
	for i := 0; i < len(c); i++ {
		spec := c[i]
		if spec.Value != nil {
			list = append(list, spec)
			continue
		}
		for syntax.Unbalanced(spec.Name) != "" && i+1 < len(c) && c[i+1].Value == nil {
			i++
			spec.Name += "," + c[i].Name
		}
		for _, name := range syntax.SplitList(spec.Name) {
			spec.Name = name
			list = append(list, spec)
		}
	}
	return list
}

// UnmarshalJSON takes the forms that Columns names. Other keys of the objects
// (index, isPart, comment and the like) are accepted and have no effect.
func (c *Columns) UnmarshalJSON(data []byte) error {
	*c = nil
	switch jobsetting.FirstByte(data) {
	case '"':
		var one string
		if err := json.Unmarshal(data, &one); err != nil {
			return err
		}
		if one = strings.TrimSpace(one); one != "" {
			*c = Columns{{Name: one}}
		}
		return nil
	case 'n':
		return nil
	case '[':
	default:
		return fmt.Errorf(`want "*", a list of names or a list of objects`)
	}
	var list []json.RawMessage
	if err := json.Unmarshal(data, &list); err != nil {
		return err
	}
	for i, item := range list {
		spec, err := parseColumn(item)
		if err != nil {
			return fmt.Errorf("column %d: %w", i+1, err)
		}
		*c = append(*c, spec)
	}
	return nil
}

func parseColumn(item json.RawMessage) (ColumnSpec, error) {
	var spec ColumnSpec
	switch jobsetting.FirstByte(item) {
	case '"':
		return spec, json.Unmarshal(item, &spec.Name)
	case '{':
		err := json.Unmarshal(item, &spec)
		return spec, err
	}
	return spec, fmt.Errorf("want a name or an object")
}

// Validate reports what is wrong with the list, under key.
func (c Columns) Validate(key string) []plugins.Finding {
	if c.All() {
		return nil
	}
	var found []plugins.Finding
	fail := func(i int, text, hint string) {
		found = append(found, plugins.Finding{Severity: plugins.Fail, Reason: plugins.ReasonConfig,
			Key: fmt.Sprintf("%s[%d]", key, i), Text: text, Hint: hint})
	}
	for i, spec := range c {
		switch name := strings.TrimSpace(spec.Name); {
		case name == "*":
			fail(i, `"*" stands beside other columns`, `give "*" alone, or every name`)
		case name == "" && spec.Value == nil:
			fail(i, "a column without a name", "")
		}
		if spec.Value != nil && spec.Type != "" && KindOfType(spec.Type) == plugins.KindInvalid {
			fail(i, fmt.Sprintf("type %q of the constant is unknown", spec.Type), "use string, bigint, double, decimal, date or timestamp")
		}
	}
	return found
}

// FormatFindings reports that format has no effect: dates need none, and text is not changed.
func (c Columns) FormatFindings() []plugins.Finding {
	var found []plugins.Finding
	for i, spec := range c {
		if spec.Format == "" {
			continue
		}
		f := plugins.Finding{Severity: plugins.Warn, Key: fmt.Sprintf("column[%d].format", i), Hint: "convert it in SQL: customSql",
			Text: fmt.Sprintf("format is not applied: %s is read as it stands in the table", spec.Name)}
		switch KindOfType(spec.Type) {
		case plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp, plugins.KindTime:
			f.Severity, f.Text, f.Hint = plugins.Note, "format has no effect: dates are read as the dates they are", ""
		}
		found = append(found, f)
	}
	return found
}

// KindOfType returns the kind that a type name of a job file means for a
// constant; upper and lower case, a length in parentheses and the word
// unsigned make no difference. Unknown names give KindInvalid.
func KindOfType(name string) plugins.Kind {
	name = strings.ToLower(strings.TrimSpace(name))
	name, _, _ = strings.Cut(name, "(")
	name = strings.TrimSpace(strings.TrimSuffix(strings.TrimSpace(name), "unsigned"))
	switch name {
	case "tinyint", "smallint", "mediumint", "int", "integer", "bigint", "long", "short", "byte", "year":
		return plugins.KindInt64
	case "string", "varchar", "char", "text", "longtext", "mediumtext", "tinytext", "enum", "set", "uuid":
		return plugins.KindString
	case "double", "real":
		return plugins.KindFloat64
	case "float":
		return plugins.KindFloat32
	case "number", "numeric":
		return plugins.KindDecimal
	case "boolean":
		return plugins.KindBool
	case "binary", "varbinary", "blob":
		return plugins.KindBytes
	}
	if kind, err := plugins.ParseKind(name); err == nil {
		return kind
	}
	return plugins.KindInvalid
}
