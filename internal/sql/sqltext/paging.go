package sqltext

import (
	"strconv"
	"strings"
)

// Paging is how a database limits a query to its first rows. %d stands for their
// number. The zero value is LIMIT, as MySQL, PostgreSQL and SQLite have it.
type Paging struct {
	// Top follows SELECT: "TOP (%d) ".
	Top string
	// Suffix stands at the end: " FETCH FIRST %d ROWS ONLY".
	Suffix string
}

// Limit returns a query for the first n rows of one that begins with SELECT.
func (p Paging) Limit(query string, n int) string {
	number := strconv.Itoa(n)
	if p == (Paging{}) {
		return query + " LIMIT " + number
	}
	return "SELECT " + strings.Replace(p.Top, "%d", number, 1) + strings.TrimPrefix(query, "SELECT ") + strings.Replace(p.Suffix, "%d", number, 1)
}
