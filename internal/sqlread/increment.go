package sqlread

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Increment is the part of a table that a run of an incremental job reads:
// (From, Until], or [From, Until] where Inclusive. Rows whose column is NULL
// are in no increment.
type Increment struct {
	Column KeyColumn `json:"column"`
	From   string    `json:"from,omitempty"`
	Until  string    `json:"until,omitempty"`
	// Inclusive: rows equal to From are read, too.
	Inclusive bool `json:"inclusive,omitempty"`
}

// conditions returns the predicates. Without an Until there is nothing new.
func (n Increment) conditions(s SQL) []string {
	if n.Until == "" {
		return []string{"1 = 0"}
	}
	return append(n.lower(s), s.UpTo([]KeyColumn{n.Column}, Tuple{n.Until}))
}

func (n Increment) lower(s SQL) []string {
	key := []KeyColumn{n.Column}
	switch {
	case n.From == "":
		return nil
	case n.Inclusive:
		return []string{s.From(key, Tuple{n.From})}
	}
	return []string{s.After(key, Tuple{n.From})}
}

// Location is where the next run starts.
func (n Increment) Location() string { return cmp.Or(n.Until, n.From) }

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
func (l Increments) Location() string {
	list, empty := make([]string, len(l)), true
	for i, n := range l {
		list[i] = n.Location()
		empty = empty && list[i] == ""
	}
	if len(l) == 1 || empty {
		return list[0]
	}
	text, err := json.Marshal(list)
	if err != nil {
		panic(err) // strings always marshal
	}
	return string(text)
}

// readFrom finds the tables of a query. Only they identify the source, so adding a column does not
// read everything again.
var readFrom = lazyregexp.New(`(?i)\b(?:from|join)\s+([^\s,()]+)`)

// Grows implements plugins.Incrementer for a reader: the tables, those of the query,
// and the column. Stream says the rest. Stored positions are found by this text, so it
// must not change.
func (j Job) Grows() string {
	name := j.IncrementName()
	if name == "" || j.HasQueries() {
		return ""
	}
	var list []string
	for s := range j.tables() {
		list = append(list, j.sourceName(s))
	}
	return strings.Join(list, ",") + "." + name
}

// sourceName names the table of a split, or those of its query, with the database.
func (j Job) sourceName(s Split) string {
	e := j.Ends[s.Endpoint]
	var subject string
	if len(e.Queries) > 0 {
		for _, named := range readFrom().FindAllStringSubmatch(j.RawQuery(s), -1) {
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
// at the largest value. With useMaxFunc they end at the second largest, because rows with the
// largest may still arrive. Without new rows the location is unchanged.
func (j Job) Increments(ctx context.Context, a Asker, setup plugins.Setup) (Increments, error) {
	name := j.IncrementName()
	if name == "" || j.HasQueries() {
		return nil, nil
	}
	lowest, err := j.lowerEnd(ctx, a, setup, name)
	if err != nil {
		return nil, a.Fault("read increColumn "+name, err)
	}
	ends, err := endsOf(setup.StartLocation, j.count())
	if err != nil {
		return nil, err
	}
	var list Increments
	for s := range j.tables() {
		n := lowest
		if end := ends[len(list)]; end != "" {
			n.From, n.Inclusive = end, false
		}
		if n.Until, err = j.newest(ctx, a, s, n); err != nil {
			return nil, a.Fault("find the newest "+name+" of "+j.Subject(s), err)
		}
		if n.Until == "" && ends[len(list)] != "" {
			if err := j.refuseRestart(ctx, a, s, n); err != nil {
				return nil, a.Fault("read the rows of "+j.Subject(s)+" that are new", err)
			}
		}
		list = append(list, n)
	}
	return list, nil
}

// endsOf splits a Location into the previous end of each table.
func endsOf(location string, tables int) ([]string, error) {
	list := make([]string, tables)
	if tables == 1 || location == "" {
		list[0] = location
		return list, nil
	}
	if err := json.Unmarshal([]byte(location), &list); err != nil || len(list) != tables {
		return nil, fatal(plugins.ReasonChanged, "", "the last run ended at %s, which is no place in %d tables", location, tables)
	}
	return list, nil
}

// lowerEnd finds out the kind of the column and where the first run starts.
func (j Job) lowerEnd(ctx context.Context, a Asker, setup plugins.Setup, name string) (Increment, error) {
	column, err := j.incrementColumn(ctx, a, name)
	n := Increment{Column: column, Inclusive: j.UseMaxFunc}
	if err != nil {
		return n, err
	}
	if n.From, err = startOf(column.Kind, string(j.StartLocation), setup.Zone); err != nil {
		return n, fatal(plugins.ReasonConfig, "give a number, or 2006-01-02 15:04:05", "startLocation: %w", err)
	}
	return n, nil
}

// incrementColumn returns increColumn with its kind.
func (j Job) incrementColumn(ctx context.Context, a Asker, name string) (KeyColumn, error) {
	columns, err := a.Columns(ctx, 0, "SELECT "+j.Quote(name)+" FROM "+j.Relation(Split{}))
	if err != nil {
		return KeyColumn{}, err
	}
	c := columns[0]
	switch c.Kind {
	case plugins.KindInt64, plugins.KindUint64, plugins.KindDecimal, plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp:
		k := KeyColumn{Name: name, Kind: c.Kind}
		if j.Bound != nil {
			k.Type = c.SourceType
		}
		return k, nil
	}
	return KeyColumn{}, fatal(plugins.ReasonConfig, "use a number, date or time that only grows", "%s does not count up", c.SourceType)
}

// newest returns the largest value of the column above n's lower end, "" if
// there is none.
func (j Job) newest(ctx context.Context, a Asker, s Split, n Increment) (string, error) {
	query := "SELECT " + j.Text(n.Column.Kind, "MAX("+j.Quote(n.Column.Name)+")") + " FROM " + j.Relation(s)
	among := n.lower(j.SQL)
	if own := strings.TrimSpace(j.Where); own != "" {
		among = append(among, Enclosed(own))
	}
	row, err := a.Row(ctx, s.Endpoint, query+where(among))
	if err == nil && cell(row) != "" && j.UseMaxFunc {
		row, err = a.Row(ctx, s.Endpoint, query+where(append(among, j.Before([]KeyColumn{n.Column}, Tuple{*row[0]}))))
	}
	if err != nil {
		return "", err
	}
	return cell(row), refuseFuture(n.Column.Kind, cell(row))
}

// ahead is how far the source's clock may be ahead, including time zones.
const ahead = 48 * time.Hour

// refuseFuture returns an error if the newest value is in the future, infinite or not a number.
// Later rows would be below the position and never be read.
func refuseFuture(kind plugins.Kind, text string) error {
	var v plugins.Vector
	v.Reset(kind)
	if text == "" {
		return nil
	}
	good := plugins.ParseText(&v, []byte(text)) == nil // else infinity, or no number
	limit := time.Now().Add(ahead)
	switch kind {
	case plugins.KindDate:
		good = good && v.Ints[0] <= limit.Unix()/86_400
	case plugins.KindDatetime, plugins.KindTimestamp:
		good = good && v.Ints[0] <= limit.UnixMicro()
	}
	if good {
		return nil
	}
	return fatal(plugins.ReasonConfig, "correct the rows that have it, or leave them out by where",
		"it is %s: rows that are added later would lie below it, and never be read", text)
}

// cell returns the first text of a row, "" for none.
func cell(row []*string) string {
	if len(row) == 0 || row[0] == nil {
		return ""
	}
	return *row[0]
}

// startOf converts startLocation to the canonical text of the column's kind. As in FlinkX, a time
// of 10, 13, 16 or 19 digits counts seconds, milli-, micro- or nanoseconds. Such numbers and
// TIMESTAMP texts use the job's zone.
func startOf(kind plugins.Kind, text string, zone *time.Location) (string, error) {
	if text == "" {
		return "", nil
	}
	isClock := kind == plugins.KindDate || kind == plugins.KindDatetime || kind == plugins.KindTimestamp
	if isClock && isNumber(text) && len(text) >= 10 {
		return instantOf(kind, text, zone)
	}
	var v plugins.Vector
	v.Reset(kind)
	if err := plugins.ParseText(&v, []byte(text)); err != nil {
		return "", err
	}
	if kind == plugins.KindTimestamp && zone != nil {
		wall := time.UnixMicro(v.Ints[0]).UTC()
		at := time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), wall.Nanosecond(), zone)
		return at.UTC().Format(clockForm), nil
	}
	return string(plugins.AppendText(nil, &v, 0, plugins.AnyScale)), nil
}

// clockForm has no zeros at its end: SQLite compares times as texts.
const clockForm = "2006-01-02 15:04:05.999999"

func instantOf(kind plugins.Kind, digits string, zone *time.Location) (string, error) {
	ticks, err := strconv.ParseInt(digits, 10, 64)
	unit := map[int]time.Duration{10: time.Second, 13: time.Millisecond, 16: time.Microsecond, 19: time.Nanosecond}[len(digits)]
	if err != nil || unit == 0 {
		return "", fmt.Errorf("%q is no time: 10 digits are seconds, 13 milliseconds", digits)
	}
	perSecond := int64(time.Second / unit)
	at := time.Unix(ticks/perSecond, ticks%perSecond*int64(unit))
	switch kind {
	case plugins.KindTimestamp:
		return at.UTC().Format(clockForm), nil
	case plugins.KindDate:
		return at.In(zone).Format(time.DateOnly), nil
	}
	return at.In(zone).Format(clockForm), nil
}
