package binlog

import (
	"context"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// binlog_do_db and binlog_ignore_db judge a statement by the default database of its session. So the log may lack a
// TRUNCATE or an ALTER of any table. InnoDB gives a table a new id whenever it empties or rebuilds it.

// escapedCharacter is how the name of a file spells punctuation and Chinese characters.
var escapedCharacter = lazyregexp.New(`@[0-9a-f]{4}`)

// readStorage returns the ids of each InnoDB table and its partitions. It returns none unless the log has a filter.
func (in *inspection) readStorage(ctx context.Context) (map[sqlconn.Table]string, error) {
	if in.status.only == "" && in.status.ignored == "" {
		return nil, nil
	}
	rows, err := in.query(ctx, "SELECT name, table_id FROM information_schema."+in.flavor.InnoDBTables+" ORDER BY table_id")
	ids := map[sqlconn.Table]string{}
	for _, row := range rows {
		file, _, _ := strings.Cut(sqlconn.Text(row[0]), "#") // the name of a partition follows
		schema, name, _ := strings.Cut(file, "/")
		ids[in.nameOf(unescapeFileName(schema), unescapeFileName(name))] += sqlconn.Text(row[1]) + " "
	}
	return ids, err
}

// unescapeFileName returns the name of a table or a database from the name of its file. It does not know the short codes of
// accented, Greek and Cyrillic letters. So such a table gets no id, and only the audit finds a change that the log lacks.
func unescapeFileName(name string) string {
	return escapedCharacter().ReplaceAllStringFunc(name, func(escaped string) string {
		code, _ := strconv.ParseUint(escaped[1:], 16, 16) // the pattern has only digits
		return string(rune(code))
	})
}
