package client

import (
	"errors"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// afterGiveUp corrects a hint that promises that nothing was changed. run is the run that was given up before; "" if there is none.
func afterGiveUp(hint plugins.Advice, run string) plugins.Advice {
	if run == "" {
		return hint
	}
	return remedy.Withdraw(hint, "run "+run+" was given up, and nothing else was changed")
}

// noteGiveUp applies afterGiveUp to the hints of an Error.
func noteGiveUp(err error, run string) {
	if e, ok := errors.AsType[*Error](err); ok && run != "" {
		e.Hint, e.Advice = afterGiveUp(remedy.Of(e.Hint, e.Advice), run).Fields()
		for i := range e.Checks {
			check := &e.Checks[i]
			check.Hint, check.Advice = afterGiveUp(check.Remedies(), run).Fields()
		}
	}
}
