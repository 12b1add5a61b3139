package postgresql

import (
	"bytes"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/sql/sqlwrite"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Types without an encoder are sent as text. The server silently rounds or cuts some of them to
// their modifier: interval(0), interval day, timetz(0), numeric(5,1)[]. An exactFunc accepts most
// values. The server checks the others:
//
//	SELECT ... WHERE x::interval IS DISTINCT FROM x::interval(0)
//
// Some types without a modifier also change values: date[] drops the time. They are compared with
// the type in losslessTypes.

// exactFunc reports whether a text is certainly stored as it is.
type exactFunc func(text []byte) bool

// Modifier of an interval (src/include/utils/timestamp.h): the fields in the upper
// half, the digits of seconds in the lower one.
const (
	allFields    = 0x7fff
	fromDayOn    = 1<<3 | 1<<10 | 1<<11 | 1<<12 // day, hour, minute, second
	allPrecision = 0xffff
)

// losslessTypes maps a lossy type to one that keeps the whole value.
var losslessTypes = map[string]string{
	"real": "double precision", "date": "timestamp", "name": "text",
	"real[]": "double precision[]", "date[]": "timestamp[]", "daterange": "tsrange", "datemultirange": "tsmultirange",
	"daterange[]": "tsrange[]", "name[]": "text[]", `"char"`: "text", `"char"[]`: "text[]",
}

// exactOf returns nil for types that change nothing.
func exactOf(c columnInfo) exactFunc {
	switch c.bareType {
	case "real", "real[]":
		return exactReals
	case "date", "date[]", "daterange", "datemultirange", "daterange[]":
		return func(text []byte) bool { return !bytes.Contains(text, []byte(":")) }
	case "name", "name[]":
		return func(text []byte) bool { return len(text) <= 63 }
	case `"char"`, `"char"[]`:
		return func(text []byte) bool { return len(text) <= 1 }
	}
	if c.typmod < 0 {
		return nil
	}
	switch c.element {
	case oidInterval:
		fields, digits := int(c.typmod)>>16&allFields, int(c.typmod)&allPrecision
		return func(text []byte) bool { return exactInterval(text, fields, digits) }
	case oidTime, oidTimetz, oidTimestamp, oidTimestamptz:
		return func(text []byte) bool { return fractionWithin(text, int(c.typmod)) }
	case oidNumeric:
		_, scale := numericTypmod(c.typmod)
		return func(text []byte) bool {
			return scale >= 0 && !bytes.ContainsAny(text, "eE") && fractionWithin(text, scale)
		}
	case oidVarchar: // spaces beyond the length are cut
		return func(text []byte) bool {
			return !bytes.HasSuffix(text, []byte(" ")) && !bytes.Contains(text, []byte(` "`)) && !bytes.Contains(text, []byte(`\ `))
		}
	}
	return nil
}

// timeTypes are the types of times that go as text.
var timeTypes = lazyregexp.New(`^(interval|time with|time without|timestamp|date|ts.*range)`)

// isTime reports whether the type is one of timeTypes, and not a user's type with a similar name.
func (c columnInfo) isTime() bool {
	const firstUserOID = 16384
	return c.element < firstUserOID && timeTypes().MatchString(c.bareType)
}

// relativeTime finds the words that the server replaces by a time of today.
var relativeTime = lazyregexp.New(`(?i)\b(now|today|tomorrow|yesterday)\b`)

var (
	// zonelessTypes ignore an offset in their text.
	zonelessTypes = lazyregexp.New(`without time zone|^ts(multi)?range`)
	// timeOffset finds an offset other than 0 after a time of day.
	timeOffset = lazyregexp.New(`:[\d.]+ ?[+-][0:]*[1-9]`)
	// calendarDay finds a date, which the types of a time of day ignore.
	calendarDay = lazyregexp.New(`-\d\d?-\d`)
)

// timeCheck returns checkTimeText, and also refuses an offset or a date that the type would drop.
func (c columnInfo) timeCheck() sqldb.ValueCheck {
	dropsOffset, dropsDay := zonelessTypes().MatchString(c.bareType), strings.HasPrefix(c.bareType, "time with")
	return func(v *plugins.Vector, i int) (plugins.RowCode, string) {
		switch {
		case dropsOffset && timeOffset().Match(v.Bytes(i)):
			return plugins.RowPrecision, sqldb.QuoteValue(v, i) + " has an offset, which " + c.bareType + " does not keep"
		case dropsDay && calendarDay().Match(v.Bytes(i)):
			return plugins.RowPrecision, sqldb.QuoteValue(v, i) + " has a date, which " + c.bareType + " does not keep"
		}
		return checkTimeText(v, i)
	}
}

// checkTimeText refuses times that are finer than microseconds or relative to today.
func checkTimeText(v *plugins.Vector, i int) (plugins.RowCode, string) {
	value := v.Bytes(i)
	if !fractionWithin(value, 6) {
		return plugins.RowPrecision, sqldb.QuoteValue(v, i) + " has more digits than microseconds"
	}
	if bytes.ContainsAny(value, "wyWY") && relativeTime().Match(value) {
		return plugins.RowConversion, sqldb.QuoteValue(v, i) + " means another time on each day"
	}
	return "", ""
}

// exactReals reports whether every number of an array is one that a real keeps. The server
// itself prints the shortest text.
func exactReals(text []byte) bool {
	for number := range bytes.FieldsFuncSeq(text, func(r rune) bool { return strings.ContainsRune("{,}", r) }) {
		single, err1 := strconv.ParseFloat(string(number), 32)
		double, err2 := strconv.ParseFloat(string(number), 64)
		if err1 != nil || err2 != nil {
			return false // NULL, or no number
		}
		if shortest, _ := strconv.ParseFloat(strconv.FormatFloat(single, 'g', -1, 32), 64); shortest != double {
			return false
		}
	}
	return true
}

// fractionWithin reports whether no number in the text has more digits after its point.
func fractionWithin(text []byte, digits int) bool {
	for {
		at := bytes.IndexByte(text, '.')
		if at < 0 {
			return true
		}
		text = text[at+1:]
		if significantDigits(text) > digits {
			return false
		}
	}
}

// exactInterval knows the texts that the server itself prints, such as
// "1 year 2 mons -3 days 04:05:06.7", and whole numbers, which count the last field.
func exactInterval(text []byte, fields, digits int) bool {
	if len(bytes.Trim(text, "0123456789")) == 0 {
		return true
	}
	if len(bytes.Trim(text, "0123456789 :+-.yearsmond")) > 0 || bytes.Contains(text, []byte("ms")) || !fractionWithin(text, digits) {
		return false
	}
	return fields == allFields || fields&fromDayOn != 0 && !bytes.ContainsAny(text, ":.")
}

// CheckBatch implements sqlwrite.Sender. It refuses values that the server would change, also in
// FlinkX and DataX jobs: those tools have no conversion into such types. In their jobs, a
// composite value with a rounded field is written and counted.
func (s *sender) CheckBatch(ctx context.Context, b *plugins.Batch) error {
	for i := range s.columns {
		c := &s.columns[i]
		if c.exact == nil && c.fields == nil {
			continue
		}
		values := textValues{Vector: &b.Columns[c.batchIndex], column: c.Name, rows: make([]int, b.Rows)}
		for row := range values.rows {
			values.rows[row] = row
		}
		if c.fields != nil && !s.Native {
			values.rounded = make([]bool, b.Rows)
		}
		if err := s.checkValues(ctx, &c.columnInfo, c.exact, values); err != nil {
			return err
		}
	}
	return nil
}

// textValues are the values of a column, or of one field of its composite type.
type textValues struct {
	*plugins.Vector
	column  string
	rows    []int  // the batch row of each value
	rounded []bool // by batch row; nil if a rounded value makes its row dirty
}

// reportValue refuses the row of value i, or counts it as rounded. stored is what the server would
// store; "" if that is unknown.
func (s *sender) reportValue(v textValues, i int, stored string, e plugins.RowError) {
	e.Index, e.Column = v.rows[i], v.column
	switch {
	case v.rounded == nil:
		s.Refuse(e)
	case e.Code == plugins.RowPrecision && !v.rounded[e.Index]:
		v.rounded[e.Index] = true
		if a := s.CountRounded(e.Index, v.column); a != nil {
			a.Show(v.Bytes(i), []byte(stored))
		}
	}
}

// checkValues refuses the values that the type of c would change.
func (s *sender) checkValues(ctx context.Context, c *columnInfo, exact exactFunc, v textValues) error {
	if exact == nil {
		return s.checkFields(ctx, c, v)
	}
	var unsure []int
	for i, row := range v.rows {
		if !v.IsNull(i) && !s.Refused(row) && !exact(v.Bytes(i)) {
			unsure = append(unsure, i)
		}
	}
	return sqlwrite.Bisection{
		Insert:     func(ctx context.Context, from, to int) error { return s.checkOnServer(ctx, c, v, unsure[from:to]) },
		IsRowError: s.IsRowError,
		Refuse: func(at int, err error) {
			e, _ := rowError(&s.LoadTarget, err)
			s.reportValue(v, unsure[at], "", e)
		},
	}.Run(ctx, len(unsure))
}

func (s *sender) checkOnServer(ctx context.Context, c *columnInfo, v textValues, rows []int) error {
	var list strings.Builder
	for n, row := range rows {
		if n > 0 {
			list.WriteByte(',')
		}
		list.WriteString(sqltext.QuoteText(string(v.Bytes(row))))
	}
	plain := c.bareType
	if wide := losslessTypes[plain]; wide != "" {
		plain = wide
	}
	query := fmt.Sprintf("SELECT n, (x::%[1]s)::text FROM unnest(ARRAY[%[3]s]::text[]) WITH ORDINALITY AS u (x, n) WHERE x::%[2]s IS DISTINCT FROM x::%[1]s::text::%[2]s",
		c.SourceType, plain, list.String())
	var found [][]*string
	ask := func() (err error) {
		found, err = s.session.Query(ctx, query)
		return err
	}
	if s.session.InTransaction() {
		if err := sqldb.WithSavepoint(ctx, s.session, "weft_exact", ask); err != nil {
			return err
		}
		if _, err := s.session.Exec(ctx, "RELEASE SAVEPOINT weft_exact"); err != nil {
			return err
		}
	} else if err := ask(); err != nil {
		return err
	}
	for _, r := range found {
		n, err := strconv.Atoi(sqlconn.Text(r[0]))
		if err != nil || n < 1 || n > len(rows) {
			return fmt.Errorf("ask which values are exact: the answer names row %q", sqlconn.Text(r[0]))
		}
		row := rows[n-1]
		s.reportValue(v, row, sqlconn.Text(r[1]), plugins.RowError{Code: plugins.RowPrecision,
			Cause: fmt.Sprintf("%s does not fit %s, which would store %q", sqldb.QuoteValue(v.Vector, row), c.SourceType, sqlconn.Text(r[1]))})
	}
	return nil
}
