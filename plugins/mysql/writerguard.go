package mysql

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

// ON DUPLICATE KEY UPDATE changes the row that any unique key finds, and takes no condition. So its first assignment adds
// 1 to the largest number if that row is the wrong one. The overflow fails the statement, and bisection finds the row.
const (
	largestNumber = "18446744073709551615"
	errOutOfRange = 1690
)

// keyGuard adds that assignment to those of the columns, unless every row that the server finds is the right one.
func (s *sender) keyGuard(updates []string) []string {
	var faults, equal, respelled []string
	var name string
	for _, c := range s.columns {
		if slices.Contains(s.NamedKey, c.batchIndex) {
			name = quote(c.Name)
			faults = append(faults, "NOT ("+name+" <=> VALUES("+name+"))")
		}
		if slices.Contains(s.ExactKey, c.batchIndex) {
			equal = append(equal, quote(c.Name)+" <=> VALUES("+quote(c.Name)+")")
		}
		if slices.Contains(s.ExactColumns, c.batchIndex) && c.charset != "" {
			name = quote(c.Name)
			respelled = append(respelled, "CAST("+name+" AS BINARY) <> CAST(VALUES("+name+") AS BINARY)")
		}
	}
	if respelled != nil {
		faults = append(faults, "("+strings.Join(equal, " AND ")+" AND ("+strings.Join(respelled, " OR ")+")) IS TRUE")
	}
	if faults == nil {
		return updates
	}
	value := name
	if s.family.assignsOnce {
		at := slices.IndexFunc(s.columns, func(c targetColumn) bool { return quote(c.Name) == name })
		value = strings.TrimPrefix(updates[at], name+" = ")
		updates = slices.Delete(updates, at, at+1)
	}
	return slices.Insert(updates, 0, name+" = IF("+largestNumber+" + ("+strings.Join(faults, " OR ")+") > 1, "+value+", NULL)")
}

// isGuardError reports whether keyGuard has failed a statement. The message quotes the sum in every language.
func isGuardError(err error) bool {
	return wire.IsServerError(err, errOutOfRange) && strings.Contains(wire.ServerErrorOf(err).Message, largestNumber+" + ")
}
