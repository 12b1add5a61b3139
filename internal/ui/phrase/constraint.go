package phrase

import (
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// namedConstraint finds the name of a constraint. The forms are the
// messages of PostgreSQL, MySQL, MariaDB, SQLite, SQL Server and Oracle, which a failed commit passes on.
var namedConstraint = lazyregexp.New(`violates [a-z -]*constraint "([^"]+)"` +
	`|Check constraint '([^']+)'` +
	"|CONSTRAINT `([^`]+)`" +
	`|CHECK constraint failed: (.+?) \(\d+\)` +
	`|(?:CHECK|KEY|REFERENCE) constraint ['"]([^'"]+)['"]` +
	`|constraint \(([^()]+)\) violated`)

// ConstraintIn returns the name of the constraint that has refused a row, from the message of a server in a cause. It returns "" if
// the cause names none. The first name counts, because the values of the row follow it.
func ConstraintIn(cause string) string {
	found := namedConstraint().FindStringSubmatch(cause) // the words of the servers
	if found == nil {
		return ""
	}
	return strings.Join(found[1:], "")
}
