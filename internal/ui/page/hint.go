package page

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

var command = lazyregexp.New(`(^|[\s(])--[a-z]|repeat the command|\bweft (check|clean|copy|diff|dirty|kill|list|logs|plan|position|resume|run|status|submit|sync|verify)\b`)

// beforeCommands returns the clauses of a hint before the first one that has a command or a flag.
func beforeCommands(hint string) string {
	found := command().FindStringIndex(hint)
	if found == nil {
		return hint
	}
	before := hint[:found[1]]
	return hint[:max(strings.LastIndex(before, "; "), strings.LastIndex(before, ". "), strings.LastIndex(before, ", then "), 0)]
}
