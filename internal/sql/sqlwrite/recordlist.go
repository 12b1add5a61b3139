package sqlwrite

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
)

// recordList is the SyncedTable beside the target of a writer. It implements changelog.Records.
type recordList struct {
	writer  *Writer
	session Session
}

func (l recordList) exec(ctx context.Context, statement string, args ...any) (int64, error) {
	return l.session.Exec(ctx, l.writer.inOwnTable(SyncedTable, statement), args...)
}

func (l recordList) query(ctx context.Context, columns, condition string, args ...any) ([][]*string, error) {
	system := &l.writer.System
	query := "SELECT " + columns + " FROM {}" + system.LockHint + " WHERE " + condition + system.LockClause
	return l.session.Query(ctx, l.writer.inOwnTable(SyncedTable, query), args...)
}

func (l recordList) wrap(err error) error {
	return l.writer.System.WrapError("use the positions in "+SyncedTable, err)
}

// eachCondition selects some entries, or all if entries is nil.
func eachCondition(entries []string, use func(condition string, args []any) error) error {
	if entries == nil {
		return use("{position} IS NOT NULL", nil)
	}
	for names := range slices.Chunk(entries, keysPerStatement) {
		args := make([]any, len(names))
		for i, name := range names {
			args[i] = name
		}
		if err := use("{name} IN (?"+strings.Repeat(", ?", len(names)-1)+")", args); err != nil {
			return err
		}
	}
	return nil
}

// Get implements changelog.Records.
func (l recordList) Get(ctx context.Context, entry string) (string, error) {
	text, err := sqlconn.FirstValue(l.query(ctx, "{position}", "{name} = ?", entry))
	return text, l.wrap(err)
}

// Insert implements changelog.Records.
func (l recordList) Insert(ctx context.Context, entry, text string) error {
	_, err := l.exec(ctx, "INSERT INTO {} ({name}, {position}) VALUES (?, ?)", entry, text)
	return l.wrap(err)
}

// Update implements changelog.Records.
func (l recordList) Update(ctx context.Context, entry, text string) (bool, error) {
	rows, err := l.exec(ctx, "UPDATE {} SET {position} = ? WHERE {name} = ?", text, entry)
	return rows == 1, l.wrap(err)
}

// Delete implements changelog.Records.
func (l recordList) Delete(ctx context.Context, entry string) error {
	_, err := l.exec(ctx, "DELETE FROM {} WHERE {name} = ?", entry)
	return l.wrap(err)
}

// CountWith implements changelog.Records.
func (l recordList) CountWith(ctx context.Context, entries []string, part string) (count int, _ error) {
	err := eachCondition(entries, func(condition string, args []any) error {
		rows, err := l.query(ctx, "1", condition+" AND {position} LIKE ?", append(args, "%"+part+"%")...)
		count += len(rows)
		return err
	})
	return count, l.wrap(err)
}

// Replace implements changelog.Records.
func (l recordList) Replace(ctx context.Context, entries []string, from, to string) error {
	return l.wrap(l.replace(ctx, entries, from, to))
}

func (l recordList) replace(ctx context.Context, entries []string, from, to string) error {
	return eachCondition(entries, func(condition string, args []any) error {
		_, err := l.exec(ctx, "UPDATE {} SET {position} = REPLACE({position}, ?, ?) WHERE "+condition, append([]any{from, to}, args...)...)
		return err
	})
}
