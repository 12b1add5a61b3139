package mysql

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// A staging table takes the place of its target only if weft can show that nothing else is lost. The target must be a
// plain table, which has nothing but its definition, its rows and its AUTO_INCREMENT. The staging table must have the same
// definition, and it gets that AUTO_INCREMENT.

// Swap implements sqldb.Stager, by one RENAME.
func (writerSQL) Swap(ctx context.Context, c sqldb.Conn, target, staging, replaced sqlconn.Table, _ func() error) error {
	staged, err := likenessOf(ctx, c, staging)
	if err == nil {
		err = requirePlainTable(ctx, c, target)
	}
	if err == nil {
		err = prepareSuccessor(ctx, c, target, staging, &staged)
	}
	if err == nil {
		err = shiftNames(ctx, c, staging, target, replaced)
	}
	if err != nil {
		rows, qerr := c.Query(ctx, "SELECT 1 FROM information_schema.tables WHERE "+thisTable, staging.Schema, staging.Name)
		if qerr == nil && len(rows) == 0 {
			return sqldb.ErrStagingGone
		}
		return errors.Join(err, qerr)
	}
	// No lock lasts from the comparison to the RENAME, which may have waited for an ALTER TABLE or an INSERT.
	err = prepareSuccessor(ctx, c, replaced, target, &staged)
	if _, isUnsafe := errors.AsType[*sqldb.UnsafeSwapError](err); isUnsafe {
		return cmp.Or(shiftNames(ctx, c, replaced, target, staging), err)
	}
	return err
}

// specialTypeOf returns the type of a table in lower case, such as "system versioned"; "" for a plain table.
func specialTypeOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	return sqlconn.FirstValue(c.Query(ctx, "SELECT LOWER(table_type) FROM information_schema.tables WHERE "+thisTable+" AND table_type <> 'BASE TABLE'", t.Schema, t.Name))
}

// requirePlainTable returns a sqldb.UnsafeSwapError for a table that has more than SHOW CREATE TABLE and its rows tell:
// a history, or the histograms that a user has asked for.
func requirePlainTable(ctx context.Context, c sqldb.Conn, t sqlconn.Table) error {
	tableType, err := specialTypeOf(ctx, c, t)
	if err != nil {
		return err
	}
	if tableType != "" {
		return &sqldb.UnsafeSwapError{Why: "it is " + tableType}
	}
	if s := c.(*writeSession); !s.flavor.ShowsHistograms || s.family.IsRelative() {
		return nil
	}
	column, err := sqlconn.FirstValue(c.Query(ctx, "SELECT column_name FROM information_schema.column_statistics WHERE schema_name = "+schemaOrDefault+
		" AND table_name = ? LIMIT 1", t.Schema, t.Name))
	if err != nil || column == "" {
		return err
	}
	return &sqldb.UnsafeSwapError{Why: "it has a histogram of column " + column}
}

// prepareSuccessor gives the table next, whose likeness is staged, the AUTO_INCREMENT of the table old. It returns a
// sqldb.UnsafeSwapError if old has another definition, or a trigger.
func prepareSuccessor(ctx context.Context, c sqldb.Conn, old, next sqlconn.Table, staged *likeness) error {
	trigger, err := triggerOf(ctx, c, old)
	if err != nil {
		return err
	}
	have, err := likenessOf(ctx, c, old)
	switch {
	case err != nil:
		return err
	case trigger != "":
		return &sqldb.UnsafeSwapError{Why: "it has the trigger " + trigger}
	case !slices.Equal(have.lines, staged.lines):
		return &sqldb.UnsafeSwapError{Why: "its definition differs from that of a copy"}
	case !slices.Equal(have.checks, staged.checks):
		return &sqldb.UnsafeSwapError{Why: "its checks have other names than those of a copy"}
	case have.nextID <= staged.nextID:
		return nil
	}
	staged.nextID = have.nextID
	return setNextID(ctx, c, next, have.nextID)
}

// setNextID sets the AUTO_INCREMENT of a table. The server keeps it above the rows.
func setNextID(ctx context.Context, c sqldb.Conn, t sqlconn.Table, id uint64) error {
	return sqldb.ExecAll(ctx, c, "ALTER TABLE "+t.Quoted(quotes)+" AUTO_INCREMENT = "+strconv.FormatUint(id, 10))
}

// nextID returns the AUTO_INCREMENT of a table; 0 if it has none, or has never used it.
func (t *shownTable) nextID() uint64 {
	for _, option := range t.options {
		if option.HasPrefix("AUTO_INCREMENT", "=") {
			id, _ := strconv.ParseUint(option.From(2).Text(), 10, 64) // the server has printed a number
			return id
		}
	}
	return 0
}

// shiftNames puts the table next in the place of the target, which gets the name aside.
func shiftNames(ctx context.Context, c sqldb.Conn, next, target, aside sqlconn.Table) error {
	return sqldb.ExecAll(ctx, c, "RENAME TABLE "+target.Quoted(quotes)+" TO "+aside.Quoted(quotes)+", "+next.Quoted(quotes)+" TO "+target.Quoted(quotes))
}

// comparedApart matches what the lines of a likeness leave out. That is the counters, the names of checks, and what
// CREATE TABLE LIKE spells in another way: a character set before its collation, and that of a literal.
var comparedApart = lazyregexp.New("(?m) AUTO_(INCREMENT|RANDOM_BASE) ?= ?[0-9]+|/\\*T!\\[auto_rand_base\\][^*]*\\*/|^  CONSTRAINT (`[^`]*`)+|" +
	`CHARACTER SET \w+ (?P<kept>COLLATE )|\b_utf8(mb[34])?\b`)

// likeness is what SHOW CREATE TABLE says about a table, without its name.
type likeness struct {
	lines []string
	// checks has the names of the checks. MySQL names a check after its table, and renames it with the table. Such a name
	// stands here without that of the table.
	checks []string
	nextID uint64
}

func likenessOf(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (likeness, error) {
	text, err := showCreateTable(ctx, c.Query, t, c.(*writeSession).family)
	if err != nil {
		return likeness{}, err
	}
	_, body, _ := strings.Cut(text, " (\n")
	var columns, others []string
	for line := range strings.Lines(body) {
		isColumn := strings.HasPrefix(line, "  `")
		line = strings.TrimRight(comparedApart().ReplaceAllString(line, "${kept}"), ", \n")
		if isColumn {
			columns = append(columns, line)
		} else {
			others = append(others, line)
		}
	}
	slices.Sort(others)

	shown := parseTable(text)
	var checks []string
	for _, check := range shown.checks {
		name := check.name
		if number, isGenerated := strings.CutPrefix(name, t.Name+"_chk_"); isGenerated && !c.(*writeSession).flavor.IsMariaDB() {
			name = "_chk_" + number
		}
		checks = append(checks, name)
	}
	slices.Sort(checks)
	return likeness{lines: append(columns, others...), checks: checks, nextID: shown.nextID()}, nil
}

// findInterference is sqldb.System.FindInterference.
func findInterference(ctx context.Context, c sqldb.Conn, t sqlconn.Table) (string, error) {
	return sqlconn.FirstValue(c.Query(ctx, "SELECT CONCAT('the trigger ', trigger_name) FROM information_schema.triggers WHERE event_object_schema = "+schemaOrDefault+
		" AND event_object_table = ? AND event_manipulation <> 'UPDATE' LIMIT 1", t.Schema, t.Name))
}
