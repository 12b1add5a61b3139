package hive

import (
	"bytes"
	"fmt"
	"strconv"
	"time"

	"github.com/weft-hadoop/weft/internal/files/typedfile"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// An export is ORC, because Hive's text confuses [], [""] and [NULL] with other values. But Hive's ORC writer moves
// the last second of 1969 into 1970, and loses every TIMESTAMP WITH LOCAL TIME ZONE. So times are exported as texts.

// exportedValue returns the expression that is exported for a value. An instant is its second since 1970 and its
// fraction, because Hive's text is ambiguous when summer time ends.
func exportedValue(c plugins.Column, value string) string {
	switch c.Kind {
	case plugins.KindDatetime:
		return "CAST(" + value + " AS STRING)"
	case plugins.KindTimestamp:
		return fmt.Sprintf("concat(CAST(to_unix_timestamp(%s) AS STRING), regexp_extract(CAST(%[1]s AS STRING), '[.][0-9]+', 0))", value)
	}
	return value
}

// exportedCast returns the conversion of an exported column to the column c of the job.
func (r *reader) exportedCast(l layout, stored metastore.Column, from, c plugins.Column, rules hivetype.Rules) (typedfile.Caster, error) {
	own, err := columnOf(stored)
	if err != nil {
		return nil, err
	}
	var steps casts
	switch {
	case own.Kind == plugins.KindDatetime && c.Kind == plugins.KindString: // it keeps its nanoseconds
		own = from
	case own.Kind == plugins.KindDatetime:
		rules.Storage = hivetype.Delimited
	case own.Kind == plugins.KindTimestamp:
		rules.Storage, steps = hivetype.Delimited, casts{&instantTexts{}}
	case !l.Reading.IsFromORC && hasType([]metastore.Column{stored}, plugins.KindDatetime):
		steps = casts{firstSecond(c.Name)}
	}
	cast, err := hivetype.NewCast(from, own, &rules)
	if steps = append(steps, cast); err != nil || own.SourceType == c.SourceType && own.Kind == c.Kind {
		return steps, err
	}
	if own.Nested != "" && c.Nested != "" {
		cast, err = hivetype.NewCast(own, c, &rules)
		return append(steps, cast), err
	}
	converter, err := plugins.NewConverter(own, c, r.setup.Zone)
	return append(steps, converter), err
}

// instantTexts converts exported instants to Hive's texts in UTC.
type instantTexts struct {
	spare plugins.Vector
	text  []byte
}

// Convert implements typedfile.Caster.
func (t *instantTexts) Convert(v *plugins.Vector, _ *plugins.Refusals) {
	t.spare.Reset(plugins.KindString)
	for i := range v.Len() {
		if v.IsNull(i) {
			t.spare.AppendNull()
			continue
		}
		whole, _, _ := bytes.Cut(v.Bytes(i), []byte("."))
		if t.text = append(t.text[:0], v.Bytes(i)...); len(whole) > 0 {
			if seconds, err := strconv.ParseInt(string(whole), 10, 64); err == nil { // the next step refuses any other text
				t.text = time.Unix(seconds, 0).UTC().AppendFormat(t.text[:0], time.DateTime)
				t.text = append(append(t.text, v.Bytes(i)[len(whole):]...), " UTC"...)
			}
		}
		t.spare.AppendBytes(t.text)
	}
	*v, t.spare = t.spare, *v
}

// firstSecond refuses the nested times of a column that may have been a second earlier before the export.
type firstSecond string

// Convert implements typedfile.Caster.
func (column firstSecond) Convert(v *plugins.Vector, refused *plugins.Refusals) {
	mark := []byte(`"1970-01-01 00:00:00.`)
	if !bytes.Contains(v.Data, mark) {
		return
	}
	for i := range v.Len() {
		if !v.IsNull(i) && bytes.Count(v.Bytes(i), mark) > bytes.Count(v.Bytes(i), append(mark, "000"...)) {
			refused.Add(plugins.RowError{Index: i, Column: string(column), Code: plugins.RowConversion,
				Cause: "Hive exports a nested time in the last second of 1969 like one in the first second of 1970; select the time itself with query"})
		}
	}
}
