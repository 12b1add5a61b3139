package postgresql

import (
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

var (
	// castMember is a member of the list of an IN, as the server prints it after a restore.
	castMember = lazyregexp.New(`\(('(?:[^']|'')*'::character varying)\)::text`)
	// printedToken is a text, a name with the dot behind it, or any other character.
	printedToken = lazyregexp.New(`(?s)'(?:[^']|'')*'|(?:"(?:[^"]|"")*"|\w+)\.?|.`)
)

// isRespelled is sqlschema.System.IsRespelled. A restore moves the casts in the list of an IN. From release 16 on, a
// query of one table is printed without that table before its columns.
func isRespelled(have, want sqlschema.Object) bool {
	tokensOf := func(o sqlschema.Object) []string {
		return printedToken().FindAllString(castMember().ReplaceAllString(asWritten(o.Definition), "$1"), -1)
	}
	isQuery := want.Kind == "view" || want.Kind == kindMaterialized || want.Kind == "rule"
	if want.Role != sqlschema.Standalone || want.Kind == "function" || want.Kind == "procedure" {
		return false
	}
	rest := tokensOf(have)
	for _, token := range tokensOf(want) {
		switch isQualifier := len(token) > 1 && token[len(token)-1] == '.' && (token[0] < '0' || token[0] > '9'); {
		case len(rest) > 0 && rest[0] == token:
			rest = rest[1:]
		case !isQuery || !isQualifier:
			return false
		}
	}
	return len(rest) == 0
}
