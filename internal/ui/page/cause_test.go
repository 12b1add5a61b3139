package page

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

func TestEachCodeHasACauseAndAStep(t *testing.T) {
	texts, err := NewKit().Texts()
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range append(errcode.Table(), errcode.Entry{}) {
		cause := CauseOf(e.Code)
		if (cause == otherCause) != (e.Code == "") {
			t.Errorf("%s has the cause %v", e.Code, cause)
		}
		for _, key := range []string{"cause." + cause.Kind, "step." + cause.Step} {
			if _, err := texts.Text(Chinese, key); err != nil {
				t.Errorf("%s: %v", e.Code, err)
			}
		}
	}
}
