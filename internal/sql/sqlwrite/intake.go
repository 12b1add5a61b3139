package sqlwrite

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// Intake converts the batches of one attempt for sending, and records refused rows:
//
//	Take    convert to the target's types; refuse what the checks refuse
//	Rows    the rows to send, in the order of the key where they may meet others
//	        -- the plugin sends them, and refuses those that the server refuses --
//	Done    leave in the batch what is hashed; name the refused rows
//
// It is not safe for concurrent use.
type Intake struct {
	columns    []TargetColumn
	key        []int
	rules      []plugins.Rules
	converter  *plugins.BatchConverter
	normalizer *Normalizer
	refused    plugins.Refusals
	order      []int32
	spare      []plugins.Vector // buffers for parsed columns
	writer     *Writer
}

// Check tests whether the server would refuse or silently change the converted value i. It returns
// "" for a good value. It is not called for NULL.
type Check func(v *plugins.Vector, i int) (plugins.RowCode, string)

// newIntake returns the intake of an attempt. columns match a.Target. key has the indexes of the
// key columns for update and replace, or is nil.
func (w *Writer) newIntake(a plugins.Attempt, columns []TargetColumn, key []int) (*Intake, error) {
	target := slices.Clone(a.Target)
	for i, c := range columns {
		if c.Form == Unwritten && i < len(a.Columns) {
			target[i] = a.Columns[i]
		}
	}
	converter, err := plugins.NewBatchConverter(a.Columns, target, w.Setup.Zone)
	if err != nil {
		return nil, err
	}
	blank := false
	if BlankIsNull(w.Config.EmptyAsNull, w.Setup.Dialect) {
		converter.BlankIsNull()
		blank = true
	}
	forms, rules := make([]Form, len(columns)), make([]plugins.Rules, len(columns))
	columns = slices.Clone(columns)
	for i, c := range columns {
		forms[i], rules[i] = c.Form, a.Target[i].Rules
		columns[i].Blank = c.Blank && blank && target[i].Nullable
	}
	return &Intake{columns: columns, key: key, rules: rules, converter: converter, normalizer: NewNormalizer(forms), spare: make([]plugins.Vector, len(columns)), writer: w}, nil
}

// Take converts the batch and refuses rows that cannot be sent as they are.
func (n *Intake) Take(b *plugins.Batch) {
	n.refused.Reset(b.Rows)
	n.converter.Convert(b, &n.refused)
	n.parseTexts(b)
	for c := range n.columns {
		switch {
		case n.columns[c].Blank:
			n.nulls(&b.Columns[c], &n.spare[c], b.Rows, func(text []byte) bool { return len(bytes.TrimSpace(text)) == 0 })
		case n.writer.System.EmptyIsNull:
			n.nulls(&b.Columns[c], &n.spare[c], b.Rows, func(text []byte) bool { return len(text) == 0 })
		}
		n.inspect(&b.Columns[c], n.columns[c], n.rules[c], b.Rows)
		n.countReplaced(&b.Columns[c], &n.columns[c], b.Rows)
	}
}

// countReplaced counts the NULLs that the server will replace.
func (n *Intake) countReplaced(v *plugins.Vector, c *TargetColumn, rows int) {
	if c.ForNull == "" || v.Nulls == 0 {
		return
	}
	change := "NULL replaced by " + c.ForNull
	for i := range rows {
		if v.IsNull(i) && !n.refused.Has(i) {
			n.refused.Adjust(i, c.Name, change)
		}
	}
}

// parseTexts parses vectors in text form, unless their kind is sent as text.
func (n *Intake) parseTexts(b *plugins.Batch) {
	for c := range b.Columns {
		v := &b.Columns[c]
		if !v.Text {
			continue
		}
		if v.Kind == plugins.KindString || v.Kind == plugins.KindJSON || v.Kind == plugins.KindDecimal {
			v.Text = false
			continue
		}
		to := &n.spare[c]
		to.Reset(v.Kind)
		for i := range b.Rows {
			if v.IsNull(i) {
				to.AppendNull()
			} else if err := plugins.ParseText(to, v.Bytes(i)); err != nil {
				n.Refuse(plugins.RowError{Index: i, Column: n.columns[c].Name, Code: plugins.RowConversion, Cause: err.Error()})
				to.AppendNull()
			}
		}
		*v, *to = *to, *v
	}
}

// nulls replaces empty values with NULL.
func (n *Intake) nulls(v, to *plugins.Vector, rows int, empty func(text []byte) bool) {
	if v.Kind != plugins.KindString && (v.Kind != plugins.KindBytes || !n.writer.System.EmptyIsNull) {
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

// inspect runs the checks. In FlinkX and DataX jobs, rounding by Round or of a number in JSON is
// only counted, because those tools let the server round.
func (n *Intake) inspect(v *plugins.Vector, c TargetColumn, rules plugins.Rules, rows int) {
	if len(c.Checks) == 0 || c.Form == Unwritten || c.Fine != nil && c.Fine(v) {
		return
	}
	for _, look := range c.Checks {
		for i := range rows {
			if v.IsNull(i) || n.refused.Has(i) {
				continue
			}
			code, cause := look(v, i)
			switch rounds := code == plugins.RowPrecision && rules != ""; {
			case rounds && c.Round != nil:
				c.Round(v, i)
				n.refused.Adjust(i, c.Name, "rounded")
			case rounds && c.Form == Structure:
				n.ServerRounds(i, c.Name)
			case code != "":
				n.Refuse(plugins.RowError{Index: i, Column: c.Name, Code: code, Cause: cause})
			}
		}
	}
}

// Refuse refuses a row of the batch that was taken.
func (n *Intake) Refuse(e plugins.RowError) { n.refused.Add(e) }

// ServerRounds counts a value of row i that the server will round. It returns an adjustment that
// needs an example, or nil.
func (n *Intake) ServerRounds(i int, column string) *plugins.Adjustment {
	return n.refused.Adjust(i, column, "rounded by the server")
}

// Refused reports whether row i was refused.
func (n *Intake) Refused(i int) bool { return n.refused.Has(i) }

// Rows returns the rows to send. They are valid until the next call.
func (n *Intake) Rows(b *plugins.Batch) []int32 {
	if n.key != nil {
		n.order = Order(n.order, b, n.key)
	} else {
		n.order = n.order[:0]
		for i := range b.Rows {
			n.order = append(n.order, int32(i))
		}
	}
	if n.refused.Len() == 0 {
		return n.order
	}
	return slices.DeleteFunc(n.order, func(i int32) bool { return n.refused.Has(int(i)) })
}

// Done ends the batch: it returns *plugins.RowErrors if rows were refused.
func (n *Intake) Done(b *plugins.Batch) error {
	n.writer.sample.take(b, n.refused.Has)
	n.normalizer.Normalize(b)
	return n.refused.Err()
}

// unchanged returns an error if a target column has changed since the run was planned. there is
// true if it still exists.
func unchanged(table string, planned, now plugins.Column, there bool) error {
	if there && now.Kind == planned.Kind && now.SourceType == planned.SourceType {
		return nil
	}
	found := now.SourceType
	if !there {
		found = "not there"
	}
	return &plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonChanged, Op: "open table " + table, Hint: "start a new run",
		Err: fmt.Errorf("column %s was %s when the run was planned, and is %s now", planned.Name, planned.SourceType, found)}
}

// Shown quotes a value for a message.
func Shown(v *plugins.Vector, i int) string {
	value := plugins.AppendText(nil, v, i, 6)
	if len(value) > 60 {
		cut := 60
		for cut > 0 && !utf8.RuneStart(value[cut]) {
			cut--
		}
		return strconv.Quote(string(value[:cut])) + "..."
	}
	return strconv.Quote(string(value))
}
