package phrase

import "testing"

func TestConstraintIn(t *testing.T) {
	for cause, want := range map[string]string{
		`commit: ERROR: new row for relation "t" violates check constraint "small": Failing row`: "small",
		"for example constraint: constraint failed: CHECK constraint failed: small (275): {}":    "small",
		"commit: CONSTRAINT `small` failed for `shop`.`t`":                                       "small",
		"for example column a: too_long: PRIVATE (x): y":                                         "",
	} {
		if got := ConstraintIn(cause); got != want {
			t.Errorf("%q gives %q, want %q", cause, got, want)
		}
	}
}
