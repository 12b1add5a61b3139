package sqlwrite

import (
	"bytes"
	"fmt"
	"math"
	"slices"

	"github.com/weft-hadoop/weft/internal/sql/readback"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/special"
	"github.com/weft-hadoop/weft/plugins"
)

// Converter prepares the batches of one attempt for sending, and records refused rows:
//
//	Convert convert to the target's types; refuse what the checks refuse
//	Rows    the rows to send, in the order of the key where they may meet others
//	        -- the plugin sends them, and refuses those that the server refuses --
//	Done    leave in the batch what is hashed; name the refused rows
//
// It is not safe for concurrent use.
type Converter struct {
	columns     []sqldb.TargetColumn
	key         []int
	findingKeys [][]int // the result of Writer.findingKeys
	points      []int   // the columns for which becomesPoint holds
	rules       []plugins.Rules
	converter   *special.BatchConverter
	Normalizer  *readback.Normalizer
	Refusals    plugins.Refusals
	order       []int32
	spare       []plugins.Vector // buffers for parsed columns
	writer      *Writer
	namedRows   int // the rows that reportReplaced has seen
}

// NewConverter returns the intake of an attempt. columns match a.Target. key has the indexes of the
// key columns for update and replace, or is nil.
func (w *Writer) NewConverter(a plugins.Attempt, columns []sqldb.TargetColumn, key []int) (*Converter, error) {
	target := slices.Clone(a.Target)
	source := slices.Clone(a.Columns)
	var points []int
	for i, c := range columns {
		if i < len(source) && c.Form != readback.Computed && becomesPoint(source[i], c) {
			source[i].Kind = plugins.KindBytes
			points = append(points, i)
		}
		if c.Form == readback.Computed && i < len(a.Columns) {
			target[i] = a.Columns[i]
		}
	}
	converter, err := special.NewBatchConverter(source, target, w.Setup)
	if err != nil {
		return nil, err
	}
	blank := false
	if BlankIsNull(w.Config.EmptyAsNull, w.Setup.Dialect) {
		converter.BlankIsNull()
		blank = true
	}
	forms, rules := make([]readback.Form, len(columns)), make([]plugins.Rules, len(columns))
	columns = slices.Clone(columns)
	for i, c := range columns {
		forms[i], rules[i] = c.VerifiedForm(a.Target[i].Rules, w.Setup), a.Target[i].Rules
		columns[i].RejectsBlank = c.RejectsBlank && blank && target[i].Nullable
	}
	return &Converter{columns: columns, key: key, points: points, rules: rules, converter: converter,
		Normalizer: readback.NewNormalizer(forms), spare: make([]plugins.Vector, len(columns)), writer: w}, nil
}

// Convert converts the batch and refuses rows that cannot be sent as they are.
func (cv *Converter) Convert(b *plugins.Batch) {
	cv.Refusals.Reset(b.Rows)
	cv.convertPoints(b)
	cv.converter.Convert(b, &cv.Refusals)
	cv.parseTexts(b)
	for c := range cv.columns {
		switch {
		case cv.columns[c].RejectsBlank:
			cv.emptyToNull(&b.Columns[c], &cv.spare[c], b.Rows, func(text []byte) bool { return len(bytes.TrimSpace(text)) == 0 })
		case cv.writer.System.EmptyIsNull:
			cv.emptyToNull(&b.Columns[c], &cv.spare[c], b.Rows, func(text []byte) bool { return len(text) == 0 })
		}
		cv.runChecks(&b.Columns[c], cv.columns[c], cv.rules[c], b.Rows)
		cv.keepQueryable(b, c)
		cv.refuseRoundedJSON(b, c)
		cv.countReplaced(&b.Columns[c], &cv.columns[c], b.Rows)
	}
	cv.refuseNullKeys(b)
}

// countReplaced counts the NULLs that the server will replace.
func (cv *Converter) countReplaced(v *plugins.Vector, c *sqldb.TargetColumn, rows int) {
	if c.NullReplacement == "" || v.Nulls == 0 {
		return
	}
	change := "NULL replaced by " + c.NullReplacement
	for i := range rows {
		if v.IsNull(i) && !cv.Refusals.Has(i) {
			cv.Refusals.Adjust(i, c.Name, change)
		}
	}
}

// parseTexts parses vectors in text form, unless their kind is sent as text.
func (cv *Converter) parseTexts(b *plugins.Batch) {
	for c := range b.Columns {
		v := &b.Columns[c]
		if !v.Text {
			continue
		}
		if v.Kind == plugins.KindString || v.Kind == plugins.KindJSON || v.Kind == plugins.KindDecimal {
			v.Text = false
			continue
		}
		to := &cv.spare[c]
		to.Reset(v.Kind)
		for i := range b.Rows {
			if v.IsNull(i) {
				to.AppendNull()
			} else if err := plugins.ParseText(to, v.Bytes(i)); err != nil {
				cv.Refuse(plugins.RowError{Index: i, Column: cv.columns[c].Name, Code: plugins.RowConversion, Cause: err.Error()})
				to.AppendNull()
			}
		}
		*v, *to = *to, *v
	}
}

// emptyToNull replaces empty values with NULL.
func (cv *Converter) emptyToNull(v, to *plugins.Vector, rows int, empty func(text []byte) bool) {
	if v.Kind != plugins.KindString && (v.Kind != plugins.KindBytes || !cv.writer.System.EmptyIsNull) {
		return
	}
	to.Reset(v.Kind)
	for i := range rows {
		if v.IsNull(i) || empty(v.Bytes(i)) {
			to.AppendNull()
		} else {
			to.AppendBytes(v.Bytes(i))
		}
	}
	*v, *to = *to, *v
}

// runChecks runs the checks. In FlinkX and DataX jobs, rounding by Round or of a number in JSON is
// only counted, because those tools let the server round.
func (cv *Converter) runChecks(v *plugins.Vector, c sqldb.TargetColumn, rules plugins.Rules, rows int) {
	if len(c.Checks) == 0 || c.Form == readback.Computed || c.AllValid != nil && c.AllValid(v) {
		return
	}
	for _, look := range c.Checks {
		for i := range rows {
			if v.IsNull(i) || cv.Refusals.Has(i) {
				continue
			}
			code, cause := look(v, i)
			switch rounds := code == plugins.RowPrecision && rules != ""; {
			case rounds && c.Round != nil:
				c.Round(v, i)
				cv.Refusals.Adjust(i, c.Name, "rounded")
			case rounds && (c.Form == readback.JSONContent || c.Form == readback.RoundedJSON):
				cv.CountRounded(i, c.Name)
			case code != "" && cv.writer.Setup.Syncs && v.Kind != plugins.KindDecimal && special.Is(v, i):
				// Such a date is outside of every range, so the server decides.
			case code != "" && isNotFinite(v, i):
				advice := remedy.InCause(cv.writer.Setup, "A column of texts keeps it: %s", remedy.Type.To("column "+c.Name+"=text"))
				cv.Refuse(plugins.RowError{Index: i, Column: c.Name, Code: code, Cause: cause + ". " + advice, Advice: advice})
			case code != "":
				cv.Refuse(plugins.RowError{Index: i, Column: c.Name, Code: code, Cause: cause})
			}
		}
	}
}

func isNotFinite(v *plugins.Vector, i int) bool {
	return (v.Kind == plugins.KindFloat32 || v.Kind == plugins.KindFloat64) && (math.IsNaN(v.Floats[i]) || math.IsInf(v.Floats[i], 0))
}

// Refuse refuses a row of the batch that was converted.
func (cv *Converter) Refuse(e plugins.RowError) { cv.Refusals.Add(e) }

// CountRounded counts a value of row i that the server will round. It returns an adjustment that
// needs an example, or nil.
func (cv *Converter) CountRounded(i int, column string) *plugins.Adjustment {
	return cv.Refusals.Adjust(i, column, "rounded by the server")
}

// Refused reports whether row i was refused.
func (cv *Converter) Refused(i int) bool { return cv.Refusals.Has(i) }

// Rows returns the rows to send. They are valid until the next call.
func (cv *Converter) Rows(b *plugins.Batch) []int32 {
	if cv.key != nil {
		cv.order = SortByKey(cv.order, b, cv.key)
	} else {
		cv.order = cv.order[:0]
		for i := range b.Rows {
			cv.order = append(cv.order, int32(i))
		}
	}
	if cv.Refusals.Len() == 0 {
		return cv.order
	}
	return slices.DeleteFunc(cv.order, func(i int32) bool { return cv.Refusals.Has(int(i)) })
}

// Done ends the batch: it returns *plugins.RowErrors if rows were refused.
func (cv *Converter) Done(b *plugins.Batch) error {
	cv.writer.sampler.addBatch(b, cv.Refusals.Has)
	cv.Normalizer.Normalize(b)
	return cv.Refusals.Err()
}

// checkColumnUnchanged returns an error if a target column has changed since the run was planned. exists is
// true if it still exists.
func checkColumnUnchanged(table string, planned, now plugins.Column, exists bool) error {
	if exists && now.Kind == planned.Kind && now.SourceType == planned.SourceType {
		return nil
	}
	found := now.SourceType
	if !exists {
		found = "not there"
	}
	return (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Op: "open table " + table,
		Err: fmt.Errorf("column %s was %s when the run was planned, and is %s now", planned.Name, planned.SourceType, found)}).
		WithAdvice(remedy.Hint("%s", remedy.NewRun))
}

// BlankIsNull reports whether blank text becomes NULL in non-text columns. The setting emptyAsNull
// decides. Its default is true in FlinkX and DataX jobs.
func BlankIsNull(setting *bool, d plugins.Dialect) bool {
	if setting != nil {
		return *setting
	}
	return d == plugins.DialectFlinkX || d == plugins.DialectDataX
}
