package client

import (
	"errors"
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// A caller asks for an *Error, however the internal package has returned its error.
func TestEachErrorBecomesAnError(t *testing.T) {
	refusal := apierror.Refusal("job", "a hint", "it is wrong")
	for _, err := range []error{refusal, fmt.Errorf("load: %w", refusal), apierror.Usage("job", "a hint", "it is wrong"), asError(refusal)} {
		if e, ok := errors.AsType[*Error](asError(err)); !ok || e.Code != string(errcode.Usage) || e.Hint != "a hint" {
			t.Errorf("%v becomes %#v", err, asError(err))
		}
	}
	if err := asError(nil); err != nil {
		t.Errorf("no error becomes %#v", err)
	}
}
