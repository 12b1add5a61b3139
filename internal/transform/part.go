package transform

import (
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform/expr"
	"github.com/weft-hadoop/weft/plugins"
)

// Part is the last step of a job that loads one part of its target, such as a day. It makes sure that each row belongs there.
type Part struct {
	// Values select the part of the target.
	Values plugins.Part `json:"values"`
	// Place says where the target keeps these values.
	Place plugins.PartPlace `json:"place"`
}

// Part returns nil if the job loads its whole target.
func (list Steps) Part() *Part {
	if len(list) == 0 {
		return nil
	}
	return list[len(list)-1].Part
}

// part checks each column of the Part that the rows have. It adds the others, unless the target has them in a name.
func (c *compiler) part() error {
	if c.step.Part == nil {
		return nil
	}
	for _, v := range c.step.Part.Values {
		var err error
		if slices.ContainsFunc(c.Columns, named(v.Column)) {
			err = c.requireValue(v)
		} else if c.step.Part.Place == plugins.PartInRows {
			c.partColumns = append(c.partColumns, v.Column)
			err = c.column(0, Computed{Name: v.Column, Expression: literalOf(v)})
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// literalOf gives a new column the type date if its value is one. plugins.SplitPartition has refused quotes and backslashes.
func literalOf(v plugins.PartValue) string {
	if v.NextDay() != "" {
		return "cast('" + v.Value + "' as date)"
	}
	return "'" + v.Value + "'"
}

// requireValue lets a row with another value fail the run. Such a row is not dirty: it shows that the job reads the wrong rows.
func (c *compiler) requireValue(v plugins.PartValue) error {
	condition := expr.Quote(v.Column) + " = '" + v.Value + "'"
	_, program, err := c.expression(condition, nil, "partition", (*expr.Expr).CompileCondition)
	if err != nil {
		return err
	}
	for _, input := range program.Inputs() {
		c.use(input)
	}
	hint := remedy.Hint("read only the rows of that partition, with %s", remedy.Where.To(v.Column+" = '"+v.Value+"'"))
	kind := c.Columns[slices.IndexFunc(c.Columns, named(v.Column))].Kind
	if next := v.NextDay(); next != "" && (kind == plugins.KindDatetime || kind == plugins.KindTimestamp) { // = would select only midnight
		hint = remedy.Hint("the column has times of day. Select the day with %s, and keep only its date with %s",
			remedy.Where.To(fmt.Sprintf("%[1]s >= '%s' AND %[1]s < '%[3]s'", v.Column, v.Value, next)),
			remedy.Column.To(v.Column+"=cast("+v.Column+" as date)"))
	}
	failure := (&plugins.Error{Class: plugins.Fatal, Reason: plugins.ReasonConfig,
		Err: fmt.Errorf("the run loads the partition %s, but a row has another value in the column %q", plugins.Part{v}, v.Column)}).WithAdvice(hint)
	c.stage.demands = append(c.stage.demands, demand{program.Filter, failure})
	return nil
}

// demand is a condition that each row must meet.
type demand struct {
	condition filter
	failure   error
}

// checkDemands returns the failure of the first demand that a row breaks. A row that is refused anyway does not count.
func (s *stage) checkDemands() error {
	for _, d := range s.demands {
		s.meeting = d.condition(s.in, append(s.meeting[:0], s.rows...), "", &s.refused)
		if len(s.meeting) == len(s.rows) {
			continue
		}
		for _, row := range s.rows {
			if _, meets := slices.BinarySearch(s.meeting, row); !meets && !s.refused.Has(int(row)) {
				return d.failure
			}
		}
	}
	return nil
}

// PartCheck checks the values of a part in the rows that a writer gets. It serves Hive, whose jobs have no step Part: their
// stored runs and positions know a job by its steps.
type PartCheck struct {
	stage *stage
	in    []*plugins.Vector
	rows  []int32
}

// NewPartCheck takes the columns of the rows, which include those of the part.
func NewPartCheck(part plugins.Part, columns []plugins.Column, zone *time.Location) (*PartCheck, error) {
	p, err := Compile([]Step{{Part: &Part{Values: part, Place: plugins.PartInNames}}}, columns, Env{Zone: zone, MaxRowBytes: math.MaxInt32})
	if err != nil {
		return nil, err
	}
	return &PartCheck{stage: p.stages[0]}, nil
}

// Check fails if a row has another value. It does not change the batch.
func (c *PartCheck) Check(b *plugins.Batch) error {
	c.in, c.rows = c.in[:0], c.rows[:0]
	for i := range b.Columns {
		c.in = append(c.in, &b.Columns[i])
	}
	for row := range int32(b.Rows) {
		c.rows = append(c.rows, row)
	}
	return c.stage.run(c.in, c.rows, math.MaxInt32)
}

// definePart adds the new columns of the Part to each unique key, because each part may have all rows of the source.
func (p *Program) definePart(d *plugins.Definition) {
	if len(p.partColumns) == 0 {
		return
	}
	if len(d.Key) > 0 {
		d.Key = slices.Concat(d.Key, p.partColumns)
	}
	for _, name := range p.partColumns {
		d.Columns[slices.IndexFunc(p.Columns, named(name))].NotNull = true
		for i := range d.Indexes {
			if index := &d.Indexes[i]; index.Unique {
				index.Columns = append(index.Columns, plugins.IndexColumn{Name: name})
			}
		}
	}
	for _, key := range d.ForeignKeys {
		omission.Add(d, omission.New(omission.ForeignKey, key.Name, "each partition has its own copy of the parent"))
	}
	d.ForeignKeys = nil
}
