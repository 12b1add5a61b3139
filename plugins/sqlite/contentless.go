package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"slices"
	"strings"

	driver "modernc.org/sqlite"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseContentless refuses a result with a column of a contentless search table, also behind a view or a query. Such a
// table keeps only its index, and gives NULL for each text.
func refuseContentless(ctx context.Context, c *sql.Conn, result []driver.ColumnInfo) error {
	unstored := map[string][]string{"": nil}
	for _, column := range result {
		table := column.TableName
		if _, isKnown := unstored[table]; !isKnown {
			var statement string
			err := c.QueryRowContext(ctx, "SELECT sql FROM main.sqlite_schema WHERE type = 'table' AND rootpage = 0 AND name = ?1", table).Scan(&statement)
			if err != nil && !errors.Is(err, sql.ErrNoRows) {
				return err
			}
			unstored[table] = unstoredColumns(statement)
		}
		if slices.Contains(unstored[table], column.OriginName) {
			return sqlconn.Fatal("", plugins.ReasonConfig,
				remedy.Hint("exclude it, and let the application build its search index again. If %s names it, give that name to %s instead",
					remedy.Table, remedy.Exclude),
				"table %s is a contentless search index, which does not store its texts", table)
		}
	}
	return nil
}

// unstoredColumns returns the columns whose values a virtual table forgets, because it has the option content with an empty value.
func unstoredColumns(statement string) []string {
	terms := termsOf(statement)
	if len(terms) < 2 || !strings.EqualFold(terms[len(terms)-2].name(), "fts5") {
		return nil
	}
	var indexed, unindexed []string
	options := map[string]string{}
	for rest := terms[len(terms)-1].inner; len(rest) > 0; {
		end := slices.IndexFunc(rest, func(t term) bool { return t.is(",") })
		if end < 0 {
			end = len(rest)
		}
		switch argument := rest[:end]; {
		case end == 1:
			indexed = append(indexed, argument[0].name())
		case end > 1 && argument[1].is("="):
			options[strings.ToLower(argument[0].text)] = argument[end-1].name()
		case end > 1:
			unindexed = append(unindexed, argument[0].name())
		}
		rest = rest[min(end+1, len(rest)):]
	}
	switch content, isSet := options["content"]; {
	case !isSet, content != "" && content != "=": // "content=" has no value
		return nil
	case options["contentless_unindexed"] == "1":
		return indexed
	}
	return append(indexed, unindexed...)
}
