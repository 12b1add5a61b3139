package phrase

import "testing"

func TestWithoutRowValuesKeepsNames(t *testing.T) {
	for text, want := range map[string]string{
		`apply: Duplicate entry 'it's' for key 'token' (1062)`:                       `apply: Duplicate entry […] for key 'token' (1062)`,
		`violates check constraint "c": Failing row contains (1, a` + "\nb).":        `violates check constraint "c": Failing row contains […]`,
		`constraint "u": Key (a, lower(b))=(1, x) already exists.`:                   `constraint "u": Key (a, lower(b))=[…]`,
		`unique index 'i'. The duplicate key value is (x). (2601)`:                   `unique index 'i'. The duplicate key value is […]`,
		`E11000 duplicate key error index: mail_1 dup key: { mail: "x" }`:            `E11000 duplicate key error index: mail_1 dup key: […]`,
		`2 rows refused, the first, row 0 of the batch, column "n": overflow: 1e99`:  `2 rows refused, the first, row 0 of the batch, column "n": overflow: […]`,
		`for example column "n": too_long: the row with the key id="7"; in all: n 1`: `for example column "n": too_long: the row with the key id="7"; in all: n 1`,
	} {
		if got := WithoutRowValues(text); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
