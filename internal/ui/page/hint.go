package page

import (
	"cmp"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// remedies returns a hint as data. Its advice follows it, if the owner of the hint has that field.
func remedies(hint string, advice ...plugins.Advice) plugins.Advice {
	return remedy.Of(hint, cmp.Or(advice...))
}

// beforeCommands returns the clauses of a hint before the first one that has a command or a flag.
func beforeCommands(hint plugins.Advice) string { return remedy.BeforeCommands(hint).String() }
