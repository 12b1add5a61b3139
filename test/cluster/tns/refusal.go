package tns

import (
	"regexp"
	"slices"
	"strings"
)

// This file has what Oracle refuses, although PostgreSQL would run its translation.

var (
	// A simple CASE demands one type for all compared values, and a bind is no national text.
	caseOfBinds = regexp.MustCompile(`^UPDATE (?:"[^"]+"\.)?"([^"]+)" SET .* CASE "([^"]+)" WHEN :`)
	severalRows = regexp.MustCompile(`^INSERT INTO [^']* VALUES \([^()']*\), ?\(`)
	textLiteral = regexp.MustCompile(`'[^']*'`)
	longName    = regexp.MustCompile(`^"[^"]{31,}"$|^\w{31,}$`)
	name        = regexp.MustCompile(`"[^"]*"|\w+`)
)

// refusalOf returns the error with which Oracle would answer a statement; nil if there is none.
func (s *session) refusalOf(statement string) error {
	sql := textLiteral.ReplaceAllString(statement, "''")
	switch {
	case strings.Contains(strings.ToUpper(sql), "GV$SESSION") && !s.ShowsSessions:
		return &oraError{942, "table or view does not exist"}
	case strings.HasPrefix(sql, "ALTER SYSTEM") && !s.ShowsSessions:
		return &oraError{1031, "insufficient privileges"}
	case strings.Contains(strings.ToUpper(sql), "ORACLE_MAINTAINED") && s.server.Release.Load() < 12:
		return &oraError{904, `"ORACLE_MAINTAINED": invalid identifier`}
	case severalRows.MatchString(sql):
		return &oraError{933, "SQL command not properly ended"}
	}
	if s.ShortNames || s.server.Release.Load() < 12 {
		if slices.ContainsFunc(name.FindAllString(sql, -1), longName.MatchString) {
			return &oraError{972, "identifier is too long"}
		}
	}
	if m := caseOfBinds.FindStringSubmatch(sql); m != nil && s.backend.isNational(m[1], m[2]) {
		return &oraError{12704, "character set mismatch"}
	}
	return nil
}

// isNational reports whether the account sees a table whose column has national texts.
func (b *backend) isNational(table, column string) bool {
	const query = `SELECT 1 FROM "SYS"."ALL_TAB_COLS" WHERE "TABLE_NAME" = $1 AND "COLUMN_NAME" = $2 AND "DATA_TYPE" LIKE 'N%CHAR%'`
	return len(b.pg.ExecParams(b.ctx, query, [][]byte{[]byte(table), []byte(column)}, nil, nil, nil).Read().Rows) > 0
}
