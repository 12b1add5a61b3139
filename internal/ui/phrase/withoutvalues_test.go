package phrase

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestWithoutValues(t *testing.T) {
	for cause, want := range map[string]string{
		"2 dirty rows; too_long 2; for example column a: too_long: Ann\nLee": "2 dirty rows; too_long 2; for example […]",
		"Duplicate entry 'O' Neil' for key 'PRIMARY' (1062)":                 "Duplicate entry […] (1062)",
		"Key (mail)=(ann@example.com) already exists":                        "Key (mail)=[…]",
		`parse "a text that was cut`:                                         "parse […]",
		"the table doesn't answer":                                           "the table doesn't answer",
	} {
		if got := WithoutValues(cause, ""); got != want {
			t.Errorf("%q gives %q, want %q", cause, got, want)
		}
	}
	if cause := "Table 'shop.orders' doesn't exist"; WithoutValues(cause, plugins.ReasonNotFound) != cause {
		t.Error("the name of a missing table is hidden")
	}
	if got := LogWithoutValues(`msg="attempt failed" err="parse \"Ann\": no number" split=1`); got != `msg="attempt failed" err="parse […]: no number" split=1` {
		t.Error(got)
	}
}
