package sqlconn

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	// setting matches one statement that sets variables, without a call and without a comment.
	setting = lazyregexp.New(`(?is)^(SET|USE|ALTER\s+SESSION\s+SET)\s[^(;#]*$`)
	// beyondSession matches what lets such a statement outlast its session, or run another one. SQL Server needs no
	// semicolon between statements.
	beyondSession = lazyregexp.New(`(?i)/\*|--|read_only|\b(global|persist|persist_only|password|default\s+role|statement|write|` +
		`select|insert|update|delete|merge|truncate|drop|create|exec|execute|grant|revoke|deny|kill|shutdown|backup|restore|dbcc|next\s+value)\b|\s(alter|disable|enable)\s`)
)

// RequireSettings refuses session statements that may do more than set a variable of the session.
func RequireSettings(statements []string) error {
	for _, statement := range statements {
		if text := strings.Trim(statement, "; \t\r\n"); !setting().MatchString(text) || beyondSession().MatchString(text) {
			return Fatal("preview", plugins.ReasonConfig, `a preview runs only plain settings such as SET x = 1; remove this one from "session" meanwhile`,
				"the session statement %q could change data", statement)
		}
	}
	return nil
}
