package expr

import (
	"errors"
	"time"

	"github.com/weft-hadoop/weft/plugins"
)

// Env is what an expression knows besides the row.
type Env struct {
	// Zone is where instants become wall-clock times, and the reverse. Nil means UTC.
	Zone *time.Location
	// Now is the time of the run.
	Now time.Time
	// Schema, Table and File are where the rows come from. They may change between evaluations.
	Schema, Table, File string
	// Keys are the keys of hmac by name.
	Keys map[string]plugins.Secret
	// Pseudonyms is the version of the results of mask_unique. 0 means the first one. Compile reads it.
	Pseudonyms int
	// MaxRowBytes limits the size of a value. 0 means 64 MiB.
	MaxRowBytes int
	// ExpandsCase lets upper and lower map a character to several, as Java does: ß becomes SS. Compile reads it.
	ExpandsCase bool
	// RefusesHiveEscapes makes Compile refuse a regular expression that doubles its backslashes, as in Hive.
	RefusesHiveEscapes bool
}

// ErrBatchTooLarge says that the results of all rows together are too large, though none is alone.
var ErrBatchTooLarge = errors.New("the results of an expression for one batch of rows take more than 64 MiB and more than twice maxRowBytes: make them shorter, or raise maxRowBytes")

// Bounds of the budget for texts. Offsets have 32 bits.
const (
	minBudget = 64 << 20
	maxBudget = 1 << 30
	// sharedBudget is for rows that are computed together. Only a single row gets more.
	sharedBudget = 8 << 20
)

// Program is an expression that was compiled for certain columns. It reuses its memory, so only
// one goroutine may use it at a time.
type Program struct {
	root    *node
	m       *machine
	result  plugins.Column
	inputs  []int
	printed []int
	rows    [window]row
}

// Result returns the type of the values, without a name.
func (p *Program) Result() plugins.Column { return p.result }

// Inputs returns the indices of the columns that the program reads, in ascending order.
func (p *Program) Inputs() []int { return p.inputs }

// Printed returns the inputs that are inferred decimals, and that the program uses as text. If there are any, Eval and Filter
// need a second vector for each column after the first ones. It has the digits that the file has.
func (p *Program) Printed() []int { return p.printed }

// Eval resets out and appends one value for each of the rows, which are ascending indices into
// the vectors. A row that fails gets NULL, and is added to refused with its index in the vectors
// and with name as its column. The only error is ErrBatchTooLarge.
func (p *Program) Eval(in []plugins.Vector, rows []int32, out *plugins.Vector, name string, refused *plugins.Refusals) error {
	out.Reset(p.result.Kind)
	complete := p.each(in, rows, name, refused, func(part []row) bool {
		if len(out.Data)+p.size(part) > p.m.budget {
			return false
		}
		p.root.appendTo(out, part)
		return true
	})
	if !complete {
		return ErrBatchTooLarge
	}
	return nil
}

// size returns the bytes of the texts that the rows have got.
func (p *Program) size(rows []row) int {
	if p.root.starts == nil {
		return 0
	}
	size, _, _ := p.root.span(rows)
	return size
}

// Filter returns those of the rows for which a condition is true, in the memory of rows. A row
// that fails is left out and added to refused, as in Eval.
func (p *Program) Filter(in []plugins.Vector, rows []int32, name string, refused *plugins.Refusals) []int32 {
	kept := rows[:0]
	var rooms [2][window]row
	p.each(in, rows, name, refused, func(part []row) bool {
		v, base := p.root.vector, int32(p.m.base)
		chosen, _ := split(part, &rooms, func(i row) bool { return v.is(i, 1) })
		for _, i := range chosen {
			kept = append(kept, base+int32(i))
		}
		return true
	})
	return kept
}

// each computes the rows window by window, and passes them to use. It stops if use returns false.
func (p *Program) each(in []plugins.Vector, rows []int32, name string, refused *plugins.Refusals, use func([]row) bool) bool {
	m := p.m
	m.in, m.column, m.refused = in, name, refused
	for len(rows) > 0 {
		base := rows[0] &^ (window - 1)
		part := everyRow[:]
		if len(rows) < window || rows[window-1] != base+window-1 {
			part = p.rows[:0]
			for _, i := range rows {
				if i >= base+window {
					break
				}
				part = append(part, row(i))
			}
		}
		m.base, rows = int(base), rows[len(part):]
		if !p.compute(part, use) {
			return false
		}
	}
	return true
}

var everyRow = func() (rows [window]row) {
	for i := range rows {
		rows[i] = row(i)
	}
	return rows
}()

// compute halves the rows until their texts fit the budget. So the result for a row does not
// depend on its neighbours.
func (p *Program) compute(rows []row, use func([]row) bool) bool {
	m, root := p.m, p.root
	if m.left = sharedBudget; len(rows) == 1 {
		m.left = m.budget
	}
	root.run(rows)
	if m.left < 0 && len(rows) > 1 {
		return p.compute(rows[:len(rows)/2], use) && p.compute(rows[len(rows)/2:], use)
	}
	if m.left < 0 {
		m.left = 0
		root.fail(rows[0], plugins.RowTooLarge, "the texts in the expression have more than twice maxRowBytes together")
	}
	if m.refused.Len() > 0 && !root.constant {
		// COALESCE or IS NULL may have made a value of the NULL of a failed row.
		for _, i := range rows {
			if m.refused.Has(m.base + int(i)) {
				root.setNull(i)
			}
		}
	}
	return use(rows)
}
