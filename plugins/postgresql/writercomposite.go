package postgresql

import (
	"bytes"
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
)

// checkFields splits composite values, or arrays of them, and checks each field like a column.
// The server refuses malformed values later.
func (s *sender) checkFields(ctx context.Context, c *columnInfo, v textValues) error {
	if len(c.fields) == 0 {
		return nil
	}
	fields := make([]textValues, len(c.fields))
	for n := range fields {
		fields[n] = textValues{Vector: new(plugins.Vector), column: v.column, rounded: v.rounded}
		fields[n].Reset(plugins.KindString)
	}
	for i, row := range v.rows {
		if v.IsNull(i) || s.Refused(row) {
			continue
		}
		records := [][]byte{v.Bytes(i)}
		if c.element != c.oid {
			records = splitQuoted(v.Bytes(i), "{,}")
		}
		for _, record := range records {
			record, ok := bytes.CutPrefix(bytes.TrimSpace(record), []byte("("))
			if !ok { // NULL, or the bounds of an array
				continue
			}
			for n, value := range splitQuoted(record, ",)") {
				if n < len(fields) && len(value) > 0 {
					fields[n].AppendBytes(value)
					fields[n].rows = append(fields[n].rows, row)
				}
			}
		}
	}
	for n, values := range fields {
		field := &c.fields[n]
		if check := fieldCheck(field); check != nil {
			for i := range values.rows {
				if code, cause := check(values.Vector, i); code != "" {
					s.reportValue(values, i, "", plugins.RowError{Code: code, Cause: cause})
				}
			}
		}
		if err := s.checkValues(ctx, field, exactOf(*field), values); err != nil {
			return err
		}
	}
	return nil
}

// fieldCheck returns the check of a field that needs no server, or nil.
func fieldCheck(c *columnInfo) sqldb.ValueCheck {
	switch {
	case c.oid == oidMoney:
		return c.money.checkNested
	case c.element == oidMoney:
		return c.money.checkElements
	case c.isTime():
		return c.timeCheck()
	}
	return nil
}

// splitQuoted returns the text before each unquoted delimiter, without quotes and escapes.
func splitQuoted(text []byte, delimiters string) (parts [][]byte) {
	part, quoted := make([]byte, 0, len(text)), false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case i+1 < len(text) && (c == '\\' || quoted && c == '"' && text[i+1] == '"'):
			i++
			part = append(part, text[i])
		case c == '"':
			quoted = !quoted
		case !quoted && strings.IndexByte(delimiters, c) >= 0:
			parts, part = append(parts, part), part[len(part):]
		default:
			part = append(part, c)
		}
	}
	return parts
}
