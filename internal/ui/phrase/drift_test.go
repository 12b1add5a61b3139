package phrase

import "testing"

func TestKeysOfDriftAreValues(t *testing.T) {
	const message = `drift in t: 2 extra rows, with the key `
	if got := WithoutValues(message+`mail = a"b, c`, ""); got != message+Omitted {
		t.Errorf("the warning is %q", got)
	}
	if got := LogWithoutValues(`msg="` + message + `mail = a\"b, c" subject=audit`); got != `msg="`+message+Omitted+`" subject=audit` {
		t.Errorf("the line is %q", got)
	}
}
