package lint

import (
	"go/ast"
	"go/token"
	"path"
	"regexp"
	"testing"
)

// foreignKeyWords match the SQL that reads foreign keys from the catalog of each database.
var foreignKeyWords = map[string]*regexp.Regexp{
	"plugins/postgresql": regexp.MustCompile(`\bconf(relid|key|deltype|updtype|matchtype|delsetcols)\b|contype = 'f'`),
	"plugins/mysql":      regexp.MustCompile(`(?i)key_column_usage|referential_constraints|referenced_(table|column)_`),
	"plugins/sqlite":     regexp.MustCompile(`(?i)foreign_key_list`),
	"plugins/sqlserver":  regexp.MustCompile(`(?i)sys\.foreign_key`),
	"plugins/oracle":     regexp.MustCompile(`(?i)\br_(owner|constraint_name)\b|constraint_type (= |IN \([^)]*)'R'`),
}

// Each plugin reads its foreign keys in one file. A second query would soon differ from the first in a case such as
// partitions or hidden tables.
func TestForeignKeysAreReadInOneFile(t *testing.T) {
	const home = "foreignkeys.go"
	hasReader := map[string]bool{}
	for _, f := range parsed(t) {
		words := foreignKeyWords[f.Dir]
		if words == nil || f.Test() {
			continue
		}
		ast.Inspect(f.Syntax, func(n ast.Node) bool {
			text, isLiteral := n.(*ast.BasicLit)
			switch {
			case !isLiteral || text.Kind != token.STRING || !words.MatchString(text.Value):
			case path.Base(f.Path) == home:
				hasReader[f.Dir] = true
			default:
				t.Errorf("%s:%d: SQL with %s reads foreign keys: derive that from the reader in %s", f.Path, f.Line(n.Pos()), words.FindString(text.Value), home)
			}
			return true
		})
	}
	for dir := range foreignKeyWords {
		if !hasReader[dir] {
			t.Errorf("%s/%s reads no foreign keys: the test looks at nothing", dir, home)
		}
	}
}
