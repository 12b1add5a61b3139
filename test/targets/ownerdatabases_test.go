package targets

import (
	"database/sql"
	"fmt"
	"net/url"
	"os/exec"
	"regexp"
	"strings"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// Each source has wider types than these tables, and all its values fit them.
var (
	wideNote   = column{name: "note", sqlType: "varchar(200)", values: note.values}
	wideAmount = column{name: "amount", sqlType: "decimal(20,4)", values: []string{"19.99", "0.5"}, spell: spellNumber}
	state      = column{name: "state", sqlType: "varchar(30)", values: []string{"'PENDING'", "'COMPLETED'"}}
	tags       = column{name: "tags", sqlType: "json", values: []string{`'["a"]'`, `'{"b":1}'`}, spell: spellJSON}

	ownersOfDatabases = []ownerTable{
		// After flow_run of Prefect: jsonb with an index, an enum, times with defaults, and a partial index.
		{name: "runs of an application", target: "postgresql", columns: []column{wideNote, state, tags}, isOfPostgres: true,
			create: ownedInPostgres(`CREATE TYPE state_type AS ENUM ('PENDING', 'COMPLETED')`,
				`CREATE TABLE %s (id integer PRIMARY KEY, night smallint CHECK (night > 0), note varchar(20), state state_type, tags jsonb,
					created timestamptz NOT NULL DEFAULT now(), note_length integer GENERATED ALWAYS AS (length(note)) STORED)`,
				`CREATE INDEX ON %s USING gin (tags)`, `CREATE INDEX ON %s (night) WHERE state = 'PENDING'`,
				`COMMENT ON COLUMN %s.tags IS 'what users search for'`, `GRANT SELECT ON %s TO PUBLIC`)},
		// After payment of Pagila: partitions by a range, and a view.
		{name: "partitions and a view", target: "postgresql", columns: []column{wideAmount},
			refuses: map[*mode]refusal{replace: {exit: 2, code: "E3006", words: "it has partitions"}},
			create: ownedInPostgres(`CREATE TABLE %s (id integer PRIMARY KEY, night integer, amount numeric(5,2)) PARTITION BY RANGE (id)`,
				`CREATE TABLE first PARTITION OF %s FOR VALUES FROM (0) TO (200)`, `CREATE TABLE later PARTITION OF %s DEFAULT`,
				`CREATE VIEW sales AS SELECT night, sum(amount) FROM %s GROUP BY 1`)},
		// After film of Sakila: unsigned numbers, an enum, a time of the last update, and a full-text index.
		{name: "films of a shop", target: "mariadb", columns: []column{wideNote, state, wideAmount},
			create: ownedInMariaDB(`CREATE TABLE %s (id smallint unsigned NOT NULL AUTO_INCREMENT PRIMARY KEY, night tinyint unsigned,
				note varchar(20) COLLATE utf8mb4_unicode_ci COMMENT 'the title', state enum('PENDING', 'COMPLETED') DEFAULT 'PENDING',
				amount decimal(5,2) DEFAULT 4.99, last_update timestamp NOT NULL DEFAULT current_timestamp ON UPDATE current_timestamp,
				doubled decimal(6,2) AS (2 * amount) VIRTUAL, CONSTRAINT paid CHECK (amount >= 0), KEY by_state (state), FULLTEXT KEY words (note))`)},
		// After the tables of Django and Rails in SQLite: lengths, checks, defaults and an index on an expression.
		{name: "rows of a web application", target: "sqlite", columns: []column{wideNote, tags}, isOfPostgres: true,
			create: ownedInSQLite(`CREATE TABLE %s (id integer NOT NULL PRIMARY KEY AUTOINCREMENT, night smallint unsigned CHECK (night >= 0),
				note varchar(20) COLLATE NOCASE, tags text CHECK (json_valid(tags) OR tags IS NULL), created datetime NOT NULL DEFAULT CURRENT_TIMESTAMP)`,
				`CREATE INDEX by_note ON %s (lower(note))`, `CREATE VIEW notes AS SELECT note FROM %s`)},
	}
)

// declare runs statements in which %s stands for the table.
func (p *play) declare(db *sql.DB, statements []string) {
	for _, statement := range statements {
		dbrig.Must(db.ExecContext(p.t.Context(), strings.ReplaceAll(statement, "%s", p.place.table())))(p.t)
	}
}

// database returns the database of a target in PostgreSQL or MariaDB.
func (p *play) database() *dbrig.Database {
	location := dbrig.Must(url.Parse(p.place.url))(p.t)
	return &dbrig.Database{T: p.t, Plugin: location.Scheme, Address: location.Host, Name: p.place.container()}
}

// declarations cuts a definition into lines that do not depend on their place in a list.
func declarations(text string) (lines []string) {
	for line := range strings.Lines(text) {
		if line = strings.Trim(line, " \t\n,;()"); line != "" {
			lines = append(lines, line)
		}
	}
	return lines
}

// ownedInPostgres lets pg_dump print all objects but weft's own.
func ownedInPostgres(statements ...string) func(*play) func() []string {
	return func(p *play) func() []string {
		d := p.database()
		p.declare(d.Connections(), statements)
		return func() (lines []string) {
			dump := exec.CommandContext(p.t.Context(), "pg_dump", "--schema-only", "--exclude-table=_weft_*",
				fmt.Sprintf("postgresql://test:test@%s/%s", d.Address, d.Name))
			for _, line := range declarations(string(dbrig.Must(dump.Output())(p.t))) {
				if !strings.HasPrefix(line, `\`) { // \restrict has a random key
					lines = append(lines, line)
				}
			}
			return lines
		}
	}
}

func ownedInMariaDB(statements ...string) func(*play) func() []string {
	return func(p *play) func() []string {
		db := p.database().Connections()
		p.declare(db, statements)
		return func() []string {
			shown := dbrig.Must(queryRows(p.t.Context(), db, "SHOW CREATE TABLE "+p.place.table()))(p.t)
			return declarations(nextNumber.ReplaceAllString(shown[0]["Create Table"], ""))
		}
	}
}

var nextNumber = regexp.MustCompile(` AUTO_INCREMENT=\d+`)

func ownedInSQLite(statements ...string) func(*play) func() []string {
	return func(p *play) func() []string {
		db := (&dbrig.Database{T: p.t, Plugin: "sqlite", Name: p.place.folder + "/file.db"}).Connections()
		p.declare(db, statements)
		return func() []string {
			const query = `SELECT sql FROM sqlite_schema WHERE tbl_name NOT LIKE '\_weft%' ESCAPE '\' ORDER BY name`
			texts := dbrig.Must(firstValues(queryRows(p.t.Context(), db, query)))(p.t)
			return declarations(strings.ReplaceAll(strings.Join(texts, "\n"), ",", "\n"))
		}
	}
}
