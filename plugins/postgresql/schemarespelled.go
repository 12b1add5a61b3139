package postgresql

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

var (
	// castMember is a member of the list of an IN, as the server prints it after a restore.
	castMember = lazyregexp.New(`\(('(?:[^']|'')*'::character varying)\)::text`)
	// printedToken is a text, a name with the dot behind it, or any other character.
	printedToken = lazyregexp.New(`(?s)'(?:[^']|'')*'|(?:"(?:[^"]|"")*"|\w+)\.?|.`)
	// newKeyword is a name that only releases from 16 on put in quotes. After a dot it needs none.
	newKeyword = lazyregexp.New(`\."(json[a-z_]*|merge_action|system_user)"`)
	// arrayCast is the cast of a whole array. plainName is a name that is in quotes only because it is a keyword.
	arrayCast = lazyregexp.New(`\]::([\w ."]+)\[\]`)
	plainName = lazyregexp.New(`^"([a-z_]+)"(\.?)$`)
)

// isRespelled is sqlschema.System.IsRespelled. A restore moves the casts in the list of an IN. From release 16 on, a
// query of one table is printed without that table before its columns.
func isRespelled(have, want sqlschema.Object) bool {
	if want.Role == sqlschema.TablePart {
		return isSamePart(have.Definition, want.Definition)
	}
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

// isSamePart compares two definitions of a table part. A restore moves the cast of an array to its members.
func isSamePart(have, want string) bool {
	var moved []string
	for _, cast := range arrayCast().FindAllStringSubmatch(have+"\n"+want, -1) {
		moved = append(moved, "::"+cast[1]+"[]", "", "::"+cast[1], "")
	}
	tokensOf := func(definition string) []string {
		tokens := printedToken().FindAllString(strings.NewReplacer(moved...).Replace(definition), -1)
		for i, token := range tokens {
			tokens[i] = plainName().ReplaceAllString(token, "$1$2")
		}
		return tokens
	}
	return slices.Equal(tokensOf(have), tokensOf(want))
}
