//go:build long

package fleet

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// order is a row of the table orders. A column that it lacks is NULL.
type order map[string]string

// shop is the source of a job. It makes each change both in its database and in its own rows.
type shop struct {
	db     *dbrig.Database
	random *rand.Rand
	rows   map[int64]order
	// added has the columns that the table has got since the first night.
	added []string
	// isNew and isChanged have the rows that were inserted or updated today.
	isNew, isChanged map[int64]bool

	hasFax       bool
	neverUpdates bool
	lastID, step int64
	now          time.Time
}

// ordersTable returns the statement that creates the table of the source.
func ordersTable(db *dbrig.Database) string {
	return strings.ReplaceAll(`CREATE TABLE orders (id bigint NOT NULL PRIMARY KEY, customer varchar(40), amount int,
		created_at TIME NOT NULL, updated_at TIME NULL, fax varchar(30))`, "TIME", timeType(db))
}

func timeType(db *dbrig.Database) string {
	if db.Plugin == "postgresql" {
		return "timestamp"
	}
	return "datetime"
}

func newShop(db *dbrig.Database, random *rand.Rand) *shop {
	db.Exec(ordersTable(db), "CREATE INDEX by_time ON orders (updated_at)")
	return &shop{db: db, random: random, rows: map[int64]order{}, hasFax: true, step: 2, now: time.Date(2024, 2, 20, 0, 0, 0, 0, time.UTC)}
}

// day returns today's date, or that of a later day.
func (s *shop) day(later int) string { return s.now.AddDate(0, 0, later).Format(time.DateOnly) }

// tick returns a time of today after all earlier ones.
func (s *shop) tick() string {
	s.now = s.now.Add(time.Duration(1+s.random.IntN(300)) * time.Second)
	return s.now.Format(time.DateTime)
}

func (s *shop) beginDay() {
	s.now = s.now.Truncate(24*time.Hour).AddDate(0, 0, 1)
	s.isNew, s.isChanged = map[int64]bool{}, map[int64]bool{}
}

// trade is the business of a day: one row goes, some change, and more come.
func (s *shop) trade() {
	if old := slices.DeleteFunc(slices.Sorted(maps.Keys(s.rows)), s.isBusy); len(old) > 0 {
		s.random.Shuffle(len(old), func(i, j int) { old[i], old[j] = old[j], old[i] })
		s.db.Exec(fmt.Sprint("DELETE FROM orders WHERE id = ", old[0]))
		delete(s.rows, old[0])
		for i := 1; i < 4 && !s.neverUpdates; i++ {
			s.update(old[i], order{"amount": strconv.Itoa(s.random.IntN(1000)), "updated_at": s.tick()})
		}
	}
	for range 10 + s.random.IntN(10) {
		s.insert(s.nextID(), nil)
	}
}

// isBusy reports whether an event works with a row.
func (s *shop) isBusy(id int64) bool { return s.isChanged[id] || s.rows[id]["updated_at"] == "" }

// nextID leaves a gap for a late row.
func (s *shop) nextID() int64 {
	s.lastID += s.step
	return s.lastID
}

// insert adds a row with random values, apart from the given ones.
func (s *shop) insert(id int64, given order) {
	now := s.tick()
	row := order{"id": fmt.Sprint(id), "customer": fmt.Sprint("customer ", s.random.IntN(500)), "amount": strconv.Itoa(s.random.IntN(1000)),
		"created_at": now, "updated_at": now}
	if s.hasFax {
		row["fax"] = fmt.Sprint("555-", s.random.IntN(1000))
	}
	for _, column := range s.added {
		row[column] = fmt.Sprint(column, " ", s.random.IntN(50))
	}
	maps.Copy(row, given)
	columns := slices.Sorted(maps.Keys(row))
	var values []string
	for _, column := range columns {
		values = append(values, literal(row[column]))
	}
	s.db.Exec("INSERT INTO orders (" + strings.Join(columns, ", ") + ") VALUES (" + strings.Join(values, ", ") + ")")
	s.rows[id], s.isNew[id], s.isChanged[id] = row, true, true
}

func (s *shop) update(id int64, values order) {
	var assignments []string
	for column, value := range values {
		assignments = append(assignments, column+" = "+literal(value))
	}
	s.db.Exec(fmt.Sprint("UPDATE orders SET ", strings.Join(assignments, ", "), " WHERE id = ", id))
	maps.Copy(s.rows[id], values)
	s.isChanged[id] = true
}

func (s *shop) addColumn(name string) {
	s.db.Exec("ALTER TABLE orders ADD " + name + " varchar(30)")
	s.added = append(s.added, name)
}

func literal(value string) string {
	if value == "" {
		return "NULL"
	}
	return "'" + value + "'"
}

// line returns some columns as dbrig.Database.Rows does.
func (o order) line(columns []string) string {
	values := make([]string, len(columns))
	for i, column := range columns {
		values[i] = cmp.Or(o[column], "NULL")
	}
	return strings.Join(values, "|")
}

// rule says what a night does to the rows of a target.
type rule int

const (
	mirrors       rule = iota // it gets all rows of the source, and keeps no others
	takesAll                  // it gets all rows, and keeps the deleted ones
	takesChanged              // it gets the rows that are new or changed
	takesInserted             // it gets the new rows
)

// apply brings the expected rows of a target through one night.
func (r rule) apply(expected map[int64]order, s *shop) {
	if r == mirrors {
		clear(expected)
	}
	for id, row := range s.rows {
		if r == mirrors || r == takesAll || r == takesChanged && s.isChanged[id] || s.isNew[id] {
			expected[id] = maps.Clone(row)
		}
	}
}
