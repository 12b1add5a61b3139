package sqlread

import (
	"context"
	"math/big"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// Newest is how far the column of a sync has grown.
type Newest struct {
	// Values has the largest value in each table; "" if it has none.
	Values []string

	column   KeyColumn
	lookBack int64 // in the unit of placeOf
	// hasDefault says that the job names no look-back.
	hasDefault bool
}

// FindNewest asks for the largest values of a column, or else says why the column cannot select recent rows.
func (r *Reader) FindNewest(ctx context.Context, name string, settings rowsync.RecentSettings) (n Newest, why string, err error) {
	defer func() { err = r.db.WrapError("find the newest "+name, err) }()
	if why, err = r.checkRecent(ctx, name); why != "" || err != nil {
		return n, why, err
	}
	j := r.Job
	if n.column, err = j.incrementColumn(ctx, r.db, name); plugins.ReasonOf(err) == plugins.ReasonConfig {
		return n, name + " is no whole number, decimal, date or time", nil
	} else if err != nil {
		return n, "", err
	}
	if err := n.setLookBack(settings); err != nil {
		return n, "", err
	}
	ahead := 14 * time.Hour // the most that a time zone adds
	if n.column.Kind == plugins.KindTimestamp && !j.TimesAreText {
		ahead = 0
	}
	for s := range j.wholeSplits() {
		value, err := j.queryMax(ctx, r.db, s, n.column, j.selectedAbove(Increment{}))
		switch place := n.placeOf(value); {
		case err != nil:
			return n, "", err
		case value == "":
		case place == nil:
			return n, "the largest " + name + " is no ordinary number or time", nil
		case j.TimesAreText && n.isTime() && hasOffset(value):
			return n, "the largest " + name + " has an offset, so its text does not sort by time", nil
		case n.isTime() && place.Int64() > time.Now().Add(ahead+time.Minute).Unix(): // clocks differ a little
			return n, "the largest " + name + " is in the future", nil
		}
		n.Values = append(n.Values, value)
	}
	return n, "", nil
}

// checkRecent says why a condition on a column cannot select the recent rows of the job.
func (r *Reader) checkRecent(ctx context.Context, column string) (why string, _ error) {
	if err := r.Job.Resolve(ctx, r.db); err != nil {
		return "", err
	}
	j := r.Job
	if j.HasQueries() || j.CustomSQL != "" || j.SelectedExpressions() != "" || j.expandedPatterns || j.IncrementName() != "" {
		return "the reader has a query, an expression, a pattern of tables or increColumn", nil
	}
	for s := range j.wholeSplits() {
		if absent, err := r.absentColumns(ctx, s); err != nil || slices.Contains(absent, column) {
			return j.Subject(s) + " has no column " + column, err
		}
	}
	return "", nil
}

func (n *Newest) isTime() bool {
	return slices.Contains([]plugins.Kind{plugins.KindDate, plugins.KindDatetime, plugins.KindTimestamp}, n.column.Kind)
}

// hasOffset reports whether the text of a time ends with another offset than that of UTC.
func hasOffset(text string) bool {
	clock := text[min(len(text), len(time.DateOnly)):]
	return strings.ContainsAny(strings.TrimSuffix(clock, "+00:00"), "+-")
}

func (n *Newest) setLookBack(settings rowsync.RecentSettings) error {
	n.hasDefault = settings.LookBack == ""
	if d, ok := settings.LookBackTime(); ok && n.isTime() {
		n.lookBack = int64((d + time.Second - 1) / time.Second)
	} else if n.lookBack, ok = settings.LookBackNumber(); !ok || n.isTime() {
		return sqlconn.Fatal("", plugins.ReasonConfig, "write 90m for times, or 5000 for numbers; a rule of a job can give a table its own",
			"the look-back %s does not suit the type of the column", settings.LookBack)
	}
	return nil
}

// placeOf rounds a value down to a whole number, or to seconds since 1970. It returns nil for a text that is no value.
func (n *Newest) placeOf(text string) *big.Int {
	if !n.isTime() {
		number, ok := new(big.Rat).SetString(text)
		if !ok {
			return nil
		}
		return new(big.Int).Div(number.Num(), number.Denom())
	}
	for _, layout := range []string{time.DateOnly, time.DateTime, time.DateTime + "Z07:00", time.DateTime + "Z07"} {
		if t, err := time.Parse(layout, strings.Replace(text, "T", " ", 1)); err == nil {
			return big.NewInt(t.Unix())
		}
	}
	return nil
}

// startOf returns the value that lies the look-back below a place. It is "" if the column may have no such value.
func (n *Newest) startOf(place *big.Int) string {
	distance := n.lookBack
	if n.hasDefault && !n.isTime() {
		distance = max(distance, hourOfEpoch(place, time.Now()))
	}
	start := new(big.Int).Sub(place, big.NewInt(distance))
	switch at := time.Unix(start.Int64(), 0).UTC(); {
	case start.Sign() <= 0:
		return ""
	case !n.isTime():
		return start.String()
	case n.column.Kind == plugins.KindDate:
		return at.Format(time.DateOnly)
	default:
		return at.Format(time.DateTime)
	}
}

// lookBackRows is the least number of rows that the default look-back covers in a column of numbers. Ids may be far apart.
const lookBackRows = 1000

// startBelow returns where the look-back below a value of a table begins. It is "" if it has all rows up to the value.
func (r *Reader) startBelow(ctx context.Context, s Split, n *Newest, value string) (string, error) {
	j, place := r.Job, n.placeOf(value)
	start := n.startOf(place)
	if !n.hasDefault || n.isTime() || start == "" || hourOfEpoch(place, time.Now()) > 0 {
		return start, nil
	}
	below, err := r.valueBelow(ctx, s, n.column, []string{j.AtOrBefore([]KeyColumn{n.column}, Tuple{value})}, lookBackRows)
	if below == "" || err != nil {
		return "", err
	}
	if lowest := n.placeOf(below); lowest != nil && lowest.Cmp(n.placeOf(start)) < 0 {
		return lowest.String(), nil
	}
	return start, nil
}

// valueBelow returns the value of a column that follows its highest ones in so many rows, among those that pass some tests.
// It is "" if there are no more rows.
func (r *Reader) valueBelow(ctx context.Context, s Split, column KeyColumn, tests []string, rows int) (string, error) {
	j := r.Job
	name, predicates := j.Quote(column.Name), append(j.selectedAbove(Increment{}), tests...)
	newest := j.Limit("SELECT "+name+" FROM "+j.FromItem(s)+where(predicates)+" ORDER BY "+name+" DESC", rows+1)
	row, err := r.db.QueryRow(ctx, s.Endpoint, "SELECT "+j.KeyText(plugins.KindInt64, "COUNT(*)")+" AS weft_count, "+
		j.KeyText(column.Kind, "MIN("+name+")")+" AS weft_lowest FROM ("+newest+") weft_newest")
	if err != nil || firstCell(row) != strconv.Itoa(rows+1) {
		return "", r.db.WrapError("find the recent rows of "+j.Subject(s), err)
	}
	return firstCell(row[1:]), nil
}

// hourOfEpoch returns the length of an hour if a number looks like a recent time: in seconds, milliseconds, microseconds or
// nanoseconds since 1970. It returns 0 for any other number. Reading too many rows again costs only time.
func hourOfEpoch(number *big.Int, now time.Time) int64 {
	if !number.IsInt64() {
		return 0
	}
	for _, perSecond := range []int64{1, 1e3, 1e6, 1e9} {
		at := time.Unix(number.Int64()/perSecond, 0)
		if at.After(now.AddDate(-1, 0, 0)) && at.Before(now.AddDate(0, 0, 1)) {
			return 3600 * perSecond
		}
	}
	return 0
}

// FindRecent returns the rows that may have changed since the column had the earlier Values, or else why these are unknown.
func (r *Reader) FindRecent(ctx context.Context, n Newest, earlier []string) (recent Increments, why string, err error) {
	if len(earlier) != len(n.Values) || strings.Join(earlier, "") == "" {
		return nil, n.column.Name + " had no values at the last sync", nil
	}
	for i, s := range slices.Collect(r.Job.wholeSplits()) {
		rows := Increment{Column: n.column, IsRecent: true}
		if before := n.placeOf(earlier[i]); before != nil {
			if n.Values[i] == "" || n.placeOf(n.Values[i]).Cmp(before) < 0 {
				return nil, "all values of " + n.column.Name + " are below the position", nil
			}
			if rows.From, err = r.startBelow(ctx, s, &n, earlier[i]); err != nil {
				return nil, "", err
			}
		}
		recent = append(recent, rows)
	}
	return recent, "", nil
}

// ReadRecent limits the next Splits to a result of FindRecent.
func (r *Reader) ReadRecent(recent Increments) { r.increments = recent }

func (increment Increment) recentConditions(s SQL) []string {
	if increment.From == "" {
		return nil
	}
	column, name := increment.Column, s.Quote(increment.Column.Name)
	condition := s.AtOrAfter([]KeyColumn{column}, Tuple{increment.From}) + " OR " + s.hasNoValue(column)
	if s.Misordered != nil && (column.Kind == plugins.KindDate || HasFraction(column.Kind)) {
		condition += " OR " + s.Misordered(name, s.Literal(column.Kind, increment.From))
	}
	return []string{"(" + condition + ")"}
}
