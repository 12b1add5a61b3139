package cli

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// A command such as weft resume RUN finds its run only with the --state-dir of that run. So the hints repeat the flag.

// runArguments returns the arguments with which a command finds a run.
func (e *env) runArguments(run string) string {
	if e.stateFlag == "" {
		return run
	}
	return run + " " + e.stateFlag
}

// withStateFlag completes the commands in a pair of fields Hint and Advice.
func (e *env) withStateFlag(hint string, advice plugins.Advice) (string, plugins.Advice) {
	if e.stateFlag == "" || advice.String() != hint {
		return hint, advice
	}
	parts := remedy.WithRunFlag(advice, e.stateFlag).Parts()
	for i, p := range parts {
		if strings.HasPrefix(p.Remedy.Value, "weft dirty ") {
			parts[i].Text += " " + e.stateFlag
		}
	}
	return plugins.NewAdvice(parts...).Fields()
}
