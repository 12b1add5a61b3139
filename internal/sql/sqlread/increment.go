package sqlread

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/rowdigest"
	"github.com/weft-hadoop/weft/plugins"
)

// Increment is the part of a table that a run of an incremental job reads:
// (From, Until], or [From, Until] where Inclusive.
type Increment struct {
	Column KeyColumn `json:"column"`
	From   string    `json:"from,omitempty"`
	Until  string    `json:"until,omitempty"`
	// Inclusive: rows equal to From are read, too.
	Inclusive bool `json:"inclusive,omitempty"`
	// HasNulls adds the rows whose column is NULL, or a zero date.
	HasNulls bool `json:"nulls,omitempty"`
	// HasValues leaves out the zero dates, which are below all other values.
	HasValues bool `json:"values,omitempty"`
	// Late adds the rows with these values.
	Late []string `json:"late,omitempty"`
	// Except leaves out the rows of the range with these values.
	Except []string `json:"except,omitempty"`
	// Lowest, if not nil, leaves out the rows below a value of another column.
	Lowest *LowestKey `json:"lowest,omitempty"`
	// IsRecent selects the rows of a sync instead: all from From on, and those with NULL.
	IsRecent bool `json:"recent,omitempty"`
	// Filter, if not nil, leaves out the rows that an earlier run has read. Such a split has no key.
	Filter *rowdigest.Filter `json:"filter,omitempty"`

	// filtered are the parts of the table's look-back that need splits of their own.
	filtered []Increment
}

// conditions returns the predicates. Without an Until there is nothing new.
func (increment Increment) conditions(s SQL) []string {
	if increment.IsRecent {
		return increment.recentConditions(s)
	}
	inRange := []string{"1 = 0"}
	if increment.Until != "" {
		inRange = append(increment.lower(s), s.AtOrBefore([]KeyColumn{increment.Column}, Tuple{increment.Until}))
	}
	if increment.HasValues && s.HasZeroDates {
		inRange = append(inRange, "NOT ("+s.hasNoValue(increment.Column)+")")
	}
	for _, value := range increment.Except {
		inRange = append(inRange, s.compare(increment.Column, " <> ", value))
	}
	if k := increment.Lowest; k != nil {
		inRange = append(inRange, s.AtOrAfter([]KeyColumn{k.Column}, Tuple{k.Value}))
	}
	var others []string
	if increment.HasNulls {
		others = append(others, s.hasNoValue(increment.Column))
	}
	for _, value := range increment.Late {
		others = append(others, s.compare(increment.Column, " = ", value))
	}
	if others != nil {
		return []string{"(" + strings.Join(inRange, " AND ") + " OR " + strings.Join(others, " OR ") + ")"}
	}
	return inRange
}

func (increment Increment) lower(s SQL) []string {
	key := []KeyColumn{increment.Column}
	switch {
	case increment.From == "":
		return nil
	case increment.Inclusive:
		return []string{s.AtOrAfter(key, Tuple{increment.From})}
	}
	return []string{s.After(key, Tuple{increment.From})}
}

// Location is where the next run starts.
func (increment Increment) Location() string {
	if increment.Inclusive { // a location is exclusive
		return increment.Until
	}
	return cmp.Or(increment.Until, increment.From)
}

// IncrementName returns the name of increColumn, which may be given by its
// place in column, from 0; empty without one.
func (j Job) IncrementName() string {
	name := string(j.IncreColumn)
	if i, err := strconv.Atoi(name); err == nil && i >= 0 && i < len(j.Column) {
		name = j.Column[i].Name
	}
	name, _ = j.Unquote(name)
	return name
}

// Increments has one Increment per table, in order. Each table has its own end, because their
// values are independent.
type Increments []Increment

// Location returns where the next run starts: one value, or a JSON list for several tables. It is
// empty if no table ever had rows.
func (increments Increments) Location() string {
	list, empty := make([]string, len(increments)), true
	for i, increment := range increments {
		list[i] = increment.Location()
		empty = empty && list[i] == ""
	}
	if len(increments) == 1 || empty {
		return list[0]
	}
	text, err := json.Marshal(list)
	if err != nil {
		panic(err) // strings always marshal
	}
	return string(text)
}

// tableReference finds the tables of a query. Only they identify the source, so adding a column does not
// read everything again.
var tableReference = lazyregexp.New(`(?i)\b(?:from|join)\s+([^\s,()]+)`)

// Grows implements plugins.IncrementalReader for a reader: the tables, those of the query,
// and the column. Stream says the rest. Stored positions are found by this text, so it
// must not change.
func (j Job) Grows() string {
	name := j.IncrementName()
	if name == "" || j.HasQueries() {
		return ""
	}
	var list []string
	for s := range j.wholeSplits() {
		list = append(list, j.sourceName(s))
	}
	return strings.Join(list, ",") + "." + name
}

// sourceName names the table of a split, or those of its query, with the database.
func (j Job) sourceName(s Split) string {
	e := j.Endpoints[s.Endpoint]
	var subject string
	if len(e.Queries) > 0 {
		for _, named := range tableReference().FindAllStringSubmatch(j.RawQuery(s), -1) {
			subject += "+" + named[1]
		}
	} else {
		table := e.Tables[s.Table]
		if table.Schema == "" && len(e.Targets) > 0 {
			table.Schema = e.Targets[0].Schema
		}
		subject = table.Quoted(j.Quotes)
	}
	if len(e.Targets) > 0 {
		subject = e.Targets[0].Database + "." + subject
	}
	return subject
}

// Increments returns the ranges that a run reads, or nil if the job is not incremental. They end
// at the largest value. With useMaxFunc they end below the largest value of the whole table, because
// rows with that value may still arrive. Without new rows the location is unchanged.
func (j Job) Increments(ctx context.Context, q Querier, setup plugins.Setup) (Increments, error) {
	name := j.IncrementName()
	if name == "" || j.HasQueries() {
		return nil, nil
	}
	lowest, err := j.firstIncrement(ctx, q, setup, name)
	if err != nil {
		return nil, q.WrapError("read increColumn "+name, err)
	}
	locations, err := splitLocation(setup.StartLocation, j.sourceCount())
	if err != nil {
		return nil, err
	}
	var limits []string
	if setup.Until != nil {
		if limits, err = splitLocation(*setup.Until, j.sourceCount()); err != nil {
			return nil, err
		}
	}
	excludesMax := j.UseMaxFunc && !j.isPastWindow(time.Now().In(cmp.Or(setup.Zone, time.UTC)))
	today := j.openDay(lowest.Column, setup)
	var list Increments
	for s := range j.wholeSplits() {
		increment := lowest
		if end := locations[len(list)]; end != "" {
			increment.From, increment.Inclusive = end, false
		}
		if limits != nil {
			increment.Until, err = j.upperBoundUpTo(ctx, q, s, increment, limits[len(list)], excludesMax)
		} else {
			increment.Until, err = j.upperBound(ctx, q, s, increment, excludesMax)
			if err == nil && today != "" && increment.Until >= today {
				setup.Log.Warn(fmt.Sprintf("the rows with %s from %s on are held back, because that day is not over", name, today), "hint", "a run on the next day reads them")
				increment.Until, err = j.queryMax(ctx, q, s, increment.Column, append(j.selectedAbove(increment), j.Before([]KeyColumn{increment.Column}, Tuple{today})))
			}
		}
		if err != nil {
			return nil, q.WrapError("find the newest "+name+" of "+j.Subject(s), err)
		}
		if err := j.refuseMisordered(ctx, q, s, increment); err != nil {
			return nil, q.WrapError("compare the times in "+name+" of "+j.Subject(s), err)
		}
		if increment.Until == "" && locations[len(list)] != "" && limits == nil {
			if err := j.refuseRestart(ctx, q, s, increment); err != nil {
				return nil, q.WrapError("read the rows of "+j.Subject(s)+" that are new", err)
			}
		}
		list = append(list, increment)
	}
	return list, nil
}

// refuseMisordered returns an error if a time sorts below an end of the increment, although it is later. Below the lower
// end it would never be read. Below the upper end it would be read now, and the next run could not tell it from a new one.
func (j Job) refuseMisordered(ctx context.Context, q Querier, s Split, increment Increment) error {
	column := increment.Column
	if j.Misordered == nil || j.flinkX || column.Kind != plugins.KindDate && !HasFraction(column.Kind) {
		return nil
	}
	name := j.Quote(column.Name)
	for _, end := range []string{increment.From, increment.Until} {
		if end == "" {
			continue
		}
		predicates := append(j.selectedAbove(Increment{}), j.Misordered(name, j.Literal(column.Kind, end)))
		row, err := q.QueryRow(ctx, s.Endpoint, j.Limit("SELECT CAST("+name+" AS TEXT) FROM "+j.FromItem(s)+where(predicates), 1))
		if err != nil {
			return err
		}
		if row != nil {
			return sqlconn.Fatal("", plugins.ReasonPosition, remedy.Hint("%s; rewrite the later times in the spelling of %q, and leave the others as they are",
				remedy.NothingChanged, end),
				"the column has times in several spellings: %q is later than %q, but sorts before it", firstCell(row), end)
		}
	}
	return nil
}

// writtenDay matches a day in a condition.
var writtenDay = lazyregexp.New(`(19|20)\d\d-?[01]\d-?[0-3]\d`)

// openDay returns today for a column of dates, which gets further rows with that value. Of the job's zone and the machine's it takes
// the earlier day. It returns "" for FlinkX, which holds nothing back, and for a condition with a day: a later run has another one,
// and would not read the rows either.
func (j Job) openDay(column KeyColumn, setup plugins.Setup) string {
	if column.Kind != plugins.KindDate || j.Dialect() == plugins.DialectFlinkX || writtenDay().MatchString(j.Where+" "+j.CustomSQL) || j.limitsColumn() {
		return ""
	}
	now := time.Now()
	return min(now.Format(time.DateOnly), now.In(cmp.Or(setup.Zone, time.UTC)).Format(time.DateOnly))
}

var _ plugins.IncrementKindReporter = (*Reader)(nil)

// IncrementKind returns the kind of increColumn, after Until.
func (r *Reader) IncrementKind() plugins.Kind { return r.increments[0].Column.Kind }

// splitLocation splits a Location into the previous end of each table.
func splitLocation(location string, tables int) ([]string, error) {
	list := make([]string, tables)
	if tables == 1 || location == "" {
		list[0] = location
		return list, nil
	}
	if err := json.Unmarshal([]byte(location), &list); err != nil || len(list) != tables {
		return nil, sqlconn.Fatal("", plugins.ReasonChanged, "", "the last run ended at %s, which is no place in %d tables", location, tables)
	}
	return list, nil
}

// firstIncrement finds out the kind of the column and where the first run starts.
func (j Job) firstIncrement(ctx context.Context, q Querier, setup plugins.Setup, name string) (Increment, error) {
	column, err := j.incrementColumn(ctx, q, name)
	increment := Increment{Column: column, Inclusive: j.UseMaxFunc}
	if err != nil {
		return increment, err
	}
	if increment.From, err = j.parseLocation(ctx, q, column, string(j.StartLocation), setup.Zone); err != nil {
		return increment, fmt.Errorf("startLocation: %w", err)
	}
	return increment, nil
}

// parseLocation converts a value that is written like startLocation to the text of a location.
func (j Job) parseLocation(ctx context.Context, q Querier, column KeyColumn, text string, zone *time.Location) (string, error) {
	value, err := parseStartLocation(column.Kind, text, zone)
	if err != nil {
		return "", sqlconn.Fatal("", plugins.ReasonConfig, "give a number, or 2006-01-02 15:04:05", "%w", err)
	}
	if !j.TimesAreText || !strings.Contains(value, " ") {
		return value, nil
	}
	// The value must be spelled like those of the column. Without the CAST the driver respells them.
	name := j.Quote(column.Name)
	row, err := q.QueryRow(ctx, 0, j.Limit("SELECT CAST("+name+" AS TEXT) FROM "+j.FromItem(Split{})+" WHERE "+name+" IS NOT NULL", 1))
	if strings.Contains(firstCell(row), "T") {
		value = strings.Replace(value, " ", "T", 1)
	}
	if strings.HasSuffix(firstCell(row), "Z") {
		value += "Z"
	}
	return value, err
}

// Locate implements plugins.RangeReader. A location of several tables stays as it is.
func (r *Reader) Locate(ctx context.Context, text string) (string, error) {
	j, a := r.Job, r.db
	if _, err := splitLocation(text, j.sourceCount()); err == nil && j.sourceCount() > 1 {
		return text, nil
	}
	column, err := j.incrementColumn(ctx, a, j.IncrementName())
	if err == nil {
		text, err = j.parseLocation(ctx, a, column, text, r.Setup.Zone)
	}
	if err != nil {
		return "", a.WrapError("read increColumn "+j.IncrementName(), err)
	}
	return Increments(slices.Repeat([]Increment{{Until: text}}, j.sourceCount())).Location(), nil
}

// incrementColumn returns increColumn with its kind.
func (j Job) incrementColumn(ctx context.Context, q Querier, name string) (KeyColumn, error) {
	columns, err := q.QueryColumns(ctx, 0, "SELECT "+j.Quote(name)+" FROM "+j.FromItem(Split{}))
	if err != nil {
		return KeyColumn{}, err
	}
	c := columns[0]
	switch c.Kind {
	case plugins.KindString:
		if j.Dialect() != plugins.DialectFlinkX { // FlinkX compares texts, and refuseFuture accepts only times
			break
		}
		fallthrough
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal, plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		k := KeyColumn{Name: name, Kind: c.Kind}
		if j.TypedLiteral != nil {
			k.Type = c.SourceType
		}
		return k, nil
	}
	return KeyColumn{}, sqlconn.Fatal("", plugins.ReasonConfig, "use a number, date or time that only grows", "%s does not count up", c.SourceType)
}

// upperBound returns the largest value of the column above increment's lower end, "" if there is none. excludesMax
// leaves out the largest value of the whole table.
func (j Job) upperBound(ctx context.Context, q Querier, s Split, increment Increment, excludesMax bool) (string, error) {
	key, predicates := []KeyColumn{increment.Column}, j.selectedAbove(increment)
	value, err := j.queryMax(ctx, q, s, increment.Column, predicates)
	if err != nil || value == "" {
		return "", err
	}
	if excludesMax {
		later, err := q.QueryRow(ctx, s.Endpoint, j.Limit("SELECT 1 FROM "+j.FromItem(s)+" WHERE "+j.After(key, Tuple{value}), 1))
		if err == nil && later == nil {
			value, err = j.queryMax(ctx, q, s, increment.Column, append(predicates, j.Before(key, Tuple{value})))
		}
		if err != nil {
			return "", err
		}
	}
	return value, refuseFuture(increment.Column.Kind, value)
}

// upperBoundUpTo is upperBound with a limit. It returns the limit itself if the selected rows have reached it, so that
// neighbouring ranges leave no gap.
func (j Job) upperBoundUpTo(ctx context.Context, q Querier, s Split, increment Increment, limit string, excludesMax bool) (string, error) {
	if limit == "" {
		return "", nil
	}
	atLimit, err := q.QueryRow(ctx, s.Endpoint, j.Limit("SELECT 1 FROM "+j.FromItem(s)+where(append(j.selectedAbove(increment), j.AtOrAfter([]KeyColumn{increment.Column}, Tuple{limit}))), 1))
	if err != nil || atLimit != nil {
		return limit, err
	}
	value, err := j.upperBound(ctx, q, s, increment, excludesMax)
	if err != nil || value == "" {
		return "", err
	}
	// A row beyond the limit may have arrived since the first question.
	return j.queryMax(ctx, q, s, increment.Column, append(j.selectedAbove(increment), j.AtOrBefore([]KeyColumn{increment.Column}, Tuple{limit}), j.AtOrBefore([]KeyColumn{increment.Column}, Tuple{value})))
}

// selectedAbove returns the predicates of the job's rows above increment's lower end.
func (j Job) selectedAbove(increment Increment) []string {
	predicates := increment.lower(j.SQL)
	if own := strings.TrimSpace(j.Where); own != "" {
		predicates = append(predicates, sqltext.Parenthesize(own))
	}
	return predicates
}

func (j Job) queryMax(ctx context.Context, q Querier, s Split, column KeyColumn, predicates []string) (string, error) {
	row, err := q.QueryRow(ctx, s.Endpoint, "SELECT "+j.KeyText(column.Kind, "MAX("+j.Quote(column.Name)+")")+" FROM "+j.FromItem(s)+where(predicates))
	return firstCell(row), err
}

// isPastWindow reports whether the job selects a period that is over, such as yesterday. No later run will
// read that period, so none of its rows may be held back.
func (j Job) isPastWindow(now time.Time) bool {
	query, _ := sqltext.SplitSelect(j.CustomSQL, j.Quotes)
	return sqltext.SelectsPastPeriod(cmp.Or(j.Where, query.Condition), j.Quotes, now)
}

// maxClockSkew is how far the source's clock may be ahead, including time zones.
const maxClockSkew = 48 * time.Hour

// longFraction matches a time with more digits than microseconds have.
var longFraction = lazyregexp.New(`:\d\d\.\d{7}`)

// refuseFuture returns an error if the newest value is in the future, infinite or not a number.
// Later rows would be below the position and never be read.
func refuseFuture(kind plugins.Kind, text string) error {
	if text == "" {
		return nil
	}
	if kind == plugins.KindString {
		if !sqltext.IsDatetime(text) {
			return sqlconn.Fatal("", plugins.ReasonConfig, "use a number, date or time that only grows", "it is the text %q: only texts of times count up", text)
		}
		if year, err := strconv.Atoi(text[:len("2006")]); err == nil && year <= time.Now().Add(maxClockSkew).Year() {
			return nil
		}
		kind = plugins.KindDatetime
	}
	var v plugins.Vector
	v.Reset(kind)
	good := plugins.ParseText(&v, []byte(plainTime(kind, text))) == nil // else infinity, or no number
	if !good && HasFraction(kind) && longFraction().MatchString(text) {
		return sqlconn.Fatal("", plugins.ReasonConfig, "use another column, or cut the times in the source to six digits after the second",
			"it is %s: a position keeps only microseconds", text)
	}
	limit := time.Now().Add(maxClockSkew)
	switch kind {
	case plugins.KindDate:
		good = good && v.Ints[0] <= limit.Unix()/86_400
	case plugins.KindDatetime, plugins.KindTimestamp:
		good = good && v.Ints[0] <= limit.UnixMicro()
	}
	if good {
		return nil
	}
	return sqlconn.Fatal("", plugins.ReasonConfig, "correct the rows that have it, or leave them out by where",
		"it is %s: rows that are added later would lie below it, and never be read", text)
}

// plainTime returns the text of a time without the T and the Z of ISO 8601.
func plainTime(kind plugins.Kind, text string) string {
	if kind != plugins.KindDatetime && kind != plugins.KindTimestamp {
		return text
	}
	return strings.Replace(strings.TrimSuffix(text, "Z"), "T", " ", 1)
}

// firstCell returns the first text of a row, "" for none.
func firstCell(row []*string) string {
	if len(row) == 0 || row[0] == nil {
		return ""
	}
	return *row[0]
}

// parseStartLocation converts startLocation to the canonical text of the column's kind. As in FlinkX, a time
// of 10, 13, 16 or 19 digits counts seconds, milli-, micro- or nanoseconds. Such numbers and
// TIMESTAMP texts use the job's zone.
func parseStartLocation(kind plugins.Kind, text string, zone *time.Location) (string, error) {
	if text == "" {
		return "", nil
	}
	isClock := kind == plugins.KindDate || kind == plugins.KindDatetime || kind == plugins.KindTimestamp
	if isClock && isNumber(text) && len(text) >= 10 {
		return parseEpochTime(kind, text, zone)
	}
	var v plugins.Vector
	v.Reset(kind)
	if err := plugins.ParseText(&v, []byte(plainTime(kind, text))); err != nil {
		return "", err
	}
	if kind == plugins.KindTimestamp && zone != nil {
		wall := time.UnixMicro(v.Ints[0]).UTC()
		at := time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), wall.Nanosecond(), zone)
		return at.UTC().Format(datetimeLayout), nil
	}
	return string(plugins.AppendText(nil, &v, 0, plugins.AnyScale)), nil
}

// datetimeLayout has no zeros at its end: SQLite compares times as texts.
const datetimeLayout = "2006-01-02 15:04:05.999999"

func parseEpochTime(kind plugins.Kind, digits string, zone *time.Location) (string, error) {
	ticks, err := strconv.ParseInt(digits, 10, 64)
	unit := map[int]time.Duration{10: time.Second, 13: time.Millisecond, 16: time.Microsecond, 19: time.Nanosecond}[len(digits)]
	if err != nil || unit == 0 {
		return "", fmt.Errorf("%q is no time: 10 digits are seconds, 13 milliseconds", digits)
	}
	perSecond := int64(time.Second / unit)
	at := time.Unix(ticks/perSecond, ticks%perSecond*int64(unit))
	switch kind {
	case plugins.KindTimestamp:
		return at.UTC().Format(datetimeLayout), nil
	case plugins.KindDate:
		return at.In(zone).Format(time.DateOnly), nil
	}
	return at.In(zone).Format(datetimeLayout), nil
}
