package sqlconn

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// setsScope finds statements that choose a schema or a role, or set a variable that a query can read.
var setsScope = lazyregexp.New(`(?i)search_path|schema|set_config|context|\b(use|role|authorization|container|attach)\b|[^@]@\w|\bset\s+\w+\.\w`)

// Scope returns plugins.Stream.Scope for connections that begin with the statements of session.
// It has only a hash of them, because they may contain secrets.
func (e Endpoint) Scope(session []string) string {
	var url Target
	if len(e.Targets) > 0 {
		url = e.Targets[0]
	}
	var parts []string
	lacksSchema := len(e.Queries) > 0 || slices.ContainsFunc(e.Tables, func(t Table) bool { return t.Schema == "" })
	switch {
	case !lacksSchema || e.system.DatabaseIsSchema:
	case url.Schema != "":
		parts = append(parts, "schema "+url.Schema)
	case e.User != "":
		parts = append(parts, "user "+e.User)
	}
	if statements := scopeStatements(url, session); len(statements) > 0 {
		parts = append(parts, fmt.Sprintf("session %.4x", sha256.Sum256([]byte(strings.Join(statements, "\n")))))
	}
	if len(parts) == 0 {
		return "the default session"
	}
	return strings.Join(parts, " and ")
}

// scopeStatements returns the statements and the options of the URL that may change what a query reads.
func scopeStatements(url Target, session []string) []string {
	statements := append([]string{url.Parameters["options"], url.Parameters["sessionvariables"]}, session...)
	return slices.DeleteFunc(statements, func(s string) bool { return !setsScope().MatchString(" " + s) })
}
