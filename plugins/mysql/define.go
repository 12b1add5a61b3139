package mysql

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/omission"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
	"github.com/weft-hadoop/weft/plugins/mysql/wire"
)

var _ sqlread.TableDefiner = (*Reader)(nil)

// DefineTable implements sqlread.TableDefiner. The keys and defaults come from SHOW CREATE TABLE. It opens only this
// table, has one form in all servers, and is the only source of the counter that MySQL 8 does not cache.
func (r *Reader) DefineTable(ctx context.Context, endpoint int, t sqlconn.Table) (*sqlread.TableDefinition, error) {
	conn, err := r.catalogConn(ctx, endpoint)
	if err != nil {
		return nil, err
	}
	row, err := conn.queryRow(ctx, "SELECT table_schema, table_name, table_type, table_comment, table_collation, VERSION(), "+serverZoneSQL+
		" FROM information_schema.tables WHERE "+thisTable, t.Schema, t.Name)
	if err != nil || row == nil {
		return nil, err
	}
	d := &sqlread.TableDefinition{Definition: plugins.Definition{System: "mysql"}}
	var tableType, version string
	var zone serverZone
	sqlconn.Scan(row, &d.Schema, &d.Name, &tableType, &d.Comment, &d.Collation, &version, &zone.name, &zone.ofSystem)
	d.Product = serverfacts.FlavorOf(version).Product
	isView := strings.Contains(tableType, "VIEW")

	columns, err := readColumns(ctx, conn.query, t, allFields)
	if err != nil {
		return nil, err
	}
	for _, c := range columns {
		d.Declared = append(d.Declared, r.declaredColumn(c, isView))
	}
	if isView {
		d.Comment = "" // it is "VIEW"
		return d, nil
	}
	server := familyOf(version)
	shown, err := showTable(ctx, conn.query, t, server)
	if wire.IsServerError(err, wire.ErrTableDenied) {
		omission.Add(&d.Definition, plugins.Omission{Kind: omission.PrimaryKey,
			Text: "primary key, indexes and defaults: the account has privileges only on columns of the table"})
		for i, c := range columns {
			if c.has("virtual") || c.has("stored") || c.has("persistent") {
				d.Declared[i].Omit(omission.Expression, becomesPlain)
			}
		}
		return d, nil
	}
	if err != nil {
		return nil, err
	}
	parts := partReader{TableDefinition: d, shown: shown, keepsZeroDates: func(column string) bool { return r.zeroPolicyOf(column) == zeroSpecial }}
	if err := r.readStoredInZone(ctx, conn, t, zone, &parts); err != nil {
		return nil, err
	}
	parts.readParts()
	if server.IsRelative() { // it has options and partitions of its own
		d.Options, d.Partitioning = "", ""
	}
	return d, nil
}

// sampledRows is the number of rows at each end of a table that show in which zone the application writes.
const sampledRows = 10_000

// readStoredInZone finds out whether a target could compute the stored columns that depend on the time zone.
func (r *Reader) readStoredInZone(ctx context.Context, conn *catalogConn, t sqlconn.Table, server serverZone, p *partReader) (err error) {
	var areEqual, order []string
	for _, c := range p.shown.columns {
		if expression, isStored := c.generation(); isStored && p.shown.isGeneratedInZone(&c) {
			areEqual = append(areEqual, quote(c.name)+" <=> ("+expression.Text()+")")
		}
	}
	if areEqual == nil {
		return nil
	}
	zone := server.ofApplication(r.Setup.SessionZone)
	if p.seasons, err = seasonsOf(ctx, conn.query, zone.name); err != nil || server.isUTC() && zone.isUTC() {
		return err
	}
	for _, part := range cmp.Or(p.shown.index(primaryKeyName), new(shownIndex)).parts {
		order = append(order, quote(part.Name())+" DESC")
	}
	sample := "SELECT " + strings.Join(areEqual, " AND ") + " AS is_equal FROM " + t.Quoted(quotes)
	rows, err := conn.queryInZone(ctx, zone.name, fmt.Sprintf("SELECT 1 FROM ((%[1]s LIMIT %[2]d) UNION ALL (%[1]s ORDER BY %[3]s LIMIT %[2]d)) sample WHERE NOT is_equal LIMIT 1",
		sample, sampledRows, cmp.Or(strings.Join(order, ", "), "NULL")))
	if p.hasOtherZone = len(rows) > 0 || wire.ServerErrorOf(err) != nil && !isLockConflict(err); p.hasOtherZone {
		return nil
	}
	return err
}

const becomesPlain = "a generated column becomes a plain one"

// declaredColumn describes a column for a definition.
func (r *Reader) declaredColumn(from catalogColumn, isView bool) sqlread.DeclaredColumn {
	c := sqlread.DeclaredColumnOf(from.Column)
	c.Type = strings.TrimSuffix(c.Type, " /* mariadb-5.3 */") // the old storage format of times
	switch base := baseType(c.Type); base {
	case "date", "datetime", "timestamp":
		c.Nulled = pick.If(r.zeroPolicy() == zeroNull, "zero dates (zeroDate)", "")
	case "enum", "set":
		if mayHideCharacters(c.Type, c.Collation) {
			c.Type = ""
			c.Omit(omission.Type, "the server shows the labels of its "+base+" with ?, which may stand for other characters")
		}
	case "float", "double":
		if isView {
			c.Type = base // the digits of a computed column are only a display width
		}
	}
	if isView {
		return c
	}
	if from.has("auto_increment") {
		c.Identity = &plugins.Identity{}
	}
	if from.has("on update") {
		c.Default = &plugins.Default{UpdatesToNow: true}
	}
	return c
}

// baseType returns the first word of a declared type.
func baseType(declared string) string {
	if end := strings.IndexAny(declared, "( "); end >= 0 {
		return declared[:end]
	}
	return declared
}

// mayHideCharacters reports whether a text of the catalog may differ from that of the table. The catalog has three
// bytes for a character, and shows ? for longer ones.
func mayHideCharacters(text, collation string) bool {
	return strings.Contains(text, "?") && slices.ContainsFunc([]string{"utf8mb4", "utf16", "utf32", "gb18030", "binary"},
		func(charset string) bool { return strings.HasPrefix(collation, charset) })
}

func isZeroDate(text string) bool {
	return strings.HasPrefix(text, "0000-") || strings.Contains(text, "-00")
}

// setDefault reads what follows DEFAULT.
func setDefault(c *sqlread.DeclaredColumn, value sqltext.Tokens) {
	text, base := value.Text(), baseType(c.Type)
	isBytes := strings.HasSuffix(base, "binary") || strings.HasSuffix(base, "blob")
	d := plugins.Default{Expression: text, UpdatesToNow: c.Default != nil}
	for len(value) > 2 && value.HasPrefix("(") { // MySQL 8 has DEFAULT (_utf8mb4'a') and DEFAULT (curdate())
		inner, rest := value.Group()
		if len(rest) > 0 {
			break
		}
		value = inner
	}
	if len(value) == 2 && strings.HasPrefix(value[0].Text, "_utf8") {
		value = value.From(1)
	}
	word := strings.ToLower(value.Text())
	switch name, digits, _ := strings.Cut(strings.TrimSuffix(word, ")"), "("); {
	case word == "null":
		return
	case slices.Contains([]string{"current_timestamp", "now", "curdate", "curtime"}, name) && len(digits) <= 1:
		d.IsNow = true
	case len(value) == 1 && word[0] == '\'':
		literal := unescape(value.Text())
		if c.Nulled != "" && isZeroDate(literal) {
			c.HasNulledDefault = true
			return
		}
		if mayHideCharacters(literal, pick.If(isBytes, "binary", c.Collation)) || isBytes && strings.ContainsFunc(literal, func(r rune) bool { return r > '~' }) {
			c.Omit(omission.Default, "the server does not show it exactly")
			return
		}
		d.Literal = new(pick.If(isBytes, base64.StdEncoding.EncodeToString([]byte(literal)), literal))
	case strings.HasPrefix(word, "b'"):
		if n, err := strconv.ParseUint(strings.Trim(word[1:], "'"), 2, 64); err == nil && base == "bit" {
			d.Literal = new(strconv.FormatUint(n, 10))
		}
	case strings.HasPrefix(word, "0x"), strings.HasPrefix(word, "x'"):
		if data, err := hex.DecodeString(strings.Trim(word[2:], "'")); err == nil && isBytes {
			d.Literal = new(base64.StdEncoding.EncodeToString(data))
		} else if err == nil && strings.HasPrefix(c.Collation, "utf8") {
			d.Literal = new(string(data))
		}
	case name == "nextval":
		c.Omit(omission.Default, "it needs a sequence")
		return
	case !isBytes && sqlread.IsNumber(word):
		d.Literal = &word
	}
	c.Default = &d
}
