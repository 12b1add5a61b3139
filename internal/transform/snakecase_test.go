package transform

import "testing"

func TestGuardsSeeThroughSnakeCase(t *testing.T) {
	steps := Steps{{Columns: []Computed{{"UserName", "mask(UserName)"}, {"At", "now()"}}, Rename: []Rename{{"At", "LoadedAt"}}}, {SnakeCase: true}}
	if !steps.HasRepeatingMask("user_name") || !steps.Changes("user_name") || !steps.DependsOnTime("loaded_at") || !steps.Changes("OrderID") {
		t.Error("a new name hides the change of a column")
	}
	if steps.HasRepeatingMask("order_id") || steps.Changes("order_id") || steps.DependsOnTime("user_name") || steps.Hides("OrderID") {
		t.Error("a new name counts as a change of values")
	}
}
