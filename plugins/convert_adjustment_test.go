package plugins

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A value counts if its row is written; those of refused rows do not.
func TestAdjustmentsOfRefusedRowsDoNotCount(t *testing.T) {
	from := []Column{{Name: "at", Kind: KindDatetime}, {Name: "n", Kind: KindString}}
	rules := RulesOf(DialectFlinkX, "text")
	to := []Column{{Name: "day", Kind: KindDate, Rules: rules}, {Name: "n", Kind: KindInt64, Rules: rules}}
	c, err := NewBatchConverter(from, to, nil)
	if err != nil {
		t.Fatal(err)
	}
	b := NewBatch(from)
	for i, number := range []string{"1", "none", "3", "4"} {
		b.Columns[0].AppendInt(int64(i) * microsPerSecond)
		b.Columns[1].AppendString(number)
		b.EndRow(1)
	}
	var refused Refusals
	refused.Reset(b.Rows)
	c.Convert(b, &refused)
	want := []Adjustment{{Column: "day", Change: "cut to the day", Values: 2, Before: "1970-01-01 00:00:01", After: "1970-01-01"}}
	if diff := cmp.Diff(want, b.Adjusted.Count(refused.Rows())); diff != "" || refused.Len() != 1 {
		t.Errorf("%d refused, adjusted (-want +got):\n%s", refused.Len(), diff)
	}
	b.Reset(from)
	if got := b.Adjusted.Count(nil); got != nil {
		t.Errorf("after Reset: %v", got)
	}
}

// A list stays short however many columns are changed, and its sum exact.
func TestAdjustmentsOfManyColumns(t *testing.T) {
	var list []Adjustment
	for range 2 {
		for i := range 3 * maxAdjustments {
			list = AddAdjustments(list, []Adjustment{{Column: fmt.Sprint("c", i), Change: "x", Values: 1}})
		}
	}
	var sum int64
	for _, a := range list {
		sum += a.Values
	}
	if sum != 6*maxAdjustments || len(list) != maxAdjustments+1 {
		t.Errorf("%d values in %d changes", sum, len(list))
	}
}

// A reader that takes refused rows out of its batch renumbers the others.
func TestAdjustmentsAfterRowsLeft(t *testing.T) {
	var a Adjustments
	for _, row := range []int{0, 2, 3, 5} {
		a.Add(row, "c", "x")
	}
	a.Leave([]RowError{{Index: 1}, {Index: 3}})
	if diff := cmp.Diff([]adjustmentMark{{0, 0}, {1, 0}, {3, 0}}, a.marks, cmp.AllowUnexported(adjustmentMark{})); diff != "" {
		t.Error(diff)
	}
}
