//go:build long

package migrate

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// randomPostgres changes a schema by templates. The server refuses many of them, as it would for a user.
type randomPostgres struct {
	*rand.Rand
	*postgresDatabase
	names int
	done  []string
}

// candidates has the query for each placeholder that stands for an object. %s is the table of the same template.
var candidates = map[string]string{
	"table":      "SELECT oid::regclass FROM pg_class WHERE oid >= 16384 AND relkind IN ('r', 'p') AND NOT relispartition",
	"column":     "SELECT quote_ident(attname) FROM pg_attribute WHERE attrelid = to_regclass('%s') AND attnum > 1 AND NOT attisdropped",
	"view":       "SELECT oid::regclass FROM pg_class WHERE oid >= 16384 AND relkind = 'v'",
	"index":      "SELECT indexrelid::regclass FROM pg_index WHERE indrelid = to_regclass('%s') AND NOT indisprimary",
	"constraint": "SELECT quote_ident(conname) FROM pg_constraint WHERE conrelid = to_regclass('%s') AND contype IN ('c', 'f', 'u')",
	"sequence":   "SELECT oid::regclass FROM pg_class WHERE relkind = 'S' AND relname NOT LIKE '%seq'",
	"enum":       "SELECT oid::regtype FROM pg_type WHERE typtype = 'e'",
	"domain":     "SELECT oid::regtype FROM pg_type WHERE oid >= 16384 AND typtype = 'd'",
	"composite":  "SELECT reltype::regtype FROM pg_class WHERE relkind = 'c'",
	"function":   "SELECT oid::regproc FROM pg_proc WHERE oid >= 16384 AND pronargs = 1",
	"type":       "SELECT oid::regtype::text FROM pg_type WHERE oid >= 16384 AND typtype IN ('e', 'd') UNION SELECT unnest('{int,text,varchar(20),numeric,date}'::text[])",
}

// creations and alterations are templates. {new} is a new name, {schema} a schema, {n} a number, and {a|b} one of its words.
var creations = []string{
	`CREATE TYPE {schema}.{new} AS ENUM ('a', 'b', 'c')`,
	`CREATE DOMAIN {schema}.{new} AS int {|DEFAULT 1} {|CONSTRAINT positive CHECK (VALUE > 0)}`,
	`CREATE TYPE {schema}.{new} AS (x int, y {type})`,
	`CREATE FUNCTION {schema}.{new}(n int) RETURNS int LANGUAGE sql IMMUTABLE {RETURN n + 1|AS 'SELECT n + 2'}`,
	`CREATE SEQUENCE {schema}.{new} INCREMENT {n} {|CYCLE} {|MAXVALUE 9999}`,
	`CREATE TABLE {schema}.{new} (id {int|serial|int GENERATED ALWAYS AS IDENTITY} PRIMARY KEY, e {enum}, d {domain}, c {composite}, v {type}, s text)`,
	`CREATE VIEW {schema}.{new} AS SELECT id, {column} AS x, {function}(id) AS y FROM {table}`,
	`CREATE {|MATERIALIZED} VIEW {schema}.{new} AS SELECT * FROM {view}`,
}

var alterations = []string{
	`ALTER TYPE {enum} ADD VALUE 'm{n}' {|BEFORE 'b'}`,
	`ALTER TYPE {enum} RENAME VALUE '{a|b|c}' TO 'r{n}'`,
	`ALTER TYPE {enum} RENAME TO {new}`,
	`ALTER TYPE {composite} {ADD ATTRIBUTE z int|DROP ATTRIBUTE x|RENAME ATTRIBUTE y TO w}`,
	`ALTER DOMAIN {domain} {DROP CONSTRAINT positive|ADD CHECK (VALUE < 5000)|SET DEFAULT 7|DROP DEFAULT}`,
	`DROP TYPE {enum} CASCADE`,
	`CREATE OR REPLACE FUNCTION {function}(n int) RETURNS int LANGUAGE sql IMMUTABLE RETURN n + {n}`,
	`DROP FUNCTION {function} CASCADE; CREATE FUNCTION {function}(n int) RETURNS {int|bigint} LANGUAGE sql IMMUTABLE RETURN n`,
	`ALTER FUNCTION {function} {RENAME TO|RENAME TO|SET SCHEMA lib --} {new}`,
	`ALTER SEQUENCE {sequence} INCREMENT {n} CACHE {n}; SELECT nextval('{sequence}')`,
	`DROP SEQUENCE {sequence}`,
	`DROP VIEW {view} CASCADE`,
	`DROP VIEW {view} CASCADE; CREATE VIEW {view} AS SELECT {column} AS x FROM {table}`,
	`ALTER VIEW {view} {RENAME x TO z|SET (security_barrier)|OWNER TO app}`,
	`ALTER TABLE {table} ADD {new} {type}`,
	`ALTER TABLE {table} DROP {column} CASCADE`,
	`ALTER TABLE {table} RENAME {column} TO {new}`,
	`ALTER TABLE {table} ALTER {column} TYPE {type} USING NULL`,
	`ALTER TABLE {table} ALTER {column} {SET STATISTICS 7|SET STORAGE MAIN|SET STATISTICS -1|SET (n_distinct = 5)}`,
	`ALTER TABLE {table} {SET (fillfactor = 60)|RESET (fillfactor)|REPLICA IDENTITY FULL|OWNER TO app|ENABLE ROW LEVEL SECURITY}`,
	`ALTER TABLE {table} ADD CHECK ({function}(id) > 0)`,
	`ALTER TABLE {table} DROP CONSTRAINT {constraint}`,
	`CREATE INDEX ON {table} ({function}(id)) {|WHERE id > 3}`,
	`CREATE INDEX ON {table} ({column})`,
	`DROP INDEX {index}`,
	`CREATE STATISTICS {new} ON id, {column} FROM {table}`,
	`CREATE POLICY {new} ON {table} USING ({column} IS NULL)`,
	`CREATE TRIGGER {new} BEFORE UPDATE OF {column} ON {table} FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()`,
	`COMMENT ON COLUMN {table}.{column} IS {'one'|'two'|NULL}`,
	`COMMENT ON VIEW {view} IS {'one'|'two'|NULL}`,
	`COMMENT ON TYPE {enum} IS {'one'|'two'|NULL}`,
	`{GRANT SELECT ON|GRANT ALL ON} {table} TO reader`,
	`REVOKE {SELECT|ALL} ON {table} FROM reader`,
}

var placeholder = regexp.MustCompile(`\{[^{}]*\}`)

func (r *randomPostgres) oneOf(texts ...string) string { return texts[r.IntN(len(texts))] }

// try runs a template. An object that it names twice is the same one.
func (r *randomPostgres) try(template string) {
	chosen := map[string]string{}
	choose := func(kind string) string {
		if chosen[kind] == "" {
			names := r.Rows("SELECT x::text FROM (" + strings.Replace(candidates[kind], "('%s')", "('"+chosen["table"]+"')", 1) + ") c (x) ORDER BY 1")
			chosen[kind] = r.oneOf(append(names, "none")[:max(len(names), 1)]...)
		}
		return chosen[kind]
	}
	if strings.Contains(template, "{table}") || strings.Contains(template, "{index}") {
		choose("table")
	}
	statement := placeholder.ReplaceAllStringFunc(template, func(word string) string {
		switch word = strings.Trim(word, "{}"); {
		case word == "new":
			r.names++
			return fmt.Sprintf(r.oneOf("o%d", `"O %d"`), r.names)
		case word == "schema":
			return r.oneOf("public", "lib")
		case word == "n":
			return fmt.Sprint(1 + r.IntN(99))
		case candidates[word] != "":
			return choose(word)
		}
		return r.oneOf(strings.Split(word, "|")...)
	})
	if _, err := r.Query(statement); err == nil {
		r.done = append(r.done, statement)
	}
}

// addRows gives each table a row, with the newest member of its enum.
func (r *randomPostgres) addRows() {
	r.Exec(r.Rows(`SELECT format('INSERT INTO %s (id%s) OVERRIDING SYSTEM VALUE SELECT count(*) + 1%s FROM %1$s', c.oid::regclass, ', ' || quote_ident(attname), ', ' || quote_literal(label))
		FROM pg_class c LEFT JOIN LATERAL (SELECT attname, enumlabel AS label FROM pg_attribute JOIN pg_enum e ON enumtypid = atttypid
			WHERE attrelid = c.oid ORDER BY e.oid DESC LIMIT 1) e ON true WHERE c.oid >= 16384 AND relkind = 'r' ORDER BY 1`)...)
}

func TestRandomSchemasOfPostgreSQL(t *testing.T) {
	var stream uint64
	eachPostgres(t, func(t *testing.T, source, target *postgresDatabase) {
		stream++
		r := &randomPostgres{Rand: seeded(t, stream), postgresDatabase: source}
		defer func() {
			if t.Failed() {
				t.Logf("the source has got:\n%s", strings.Join(r.done, ";\n"))
			}
		}()
		source.Exec("CREATE SCHEMA lib; CREATE PUBLICATION weft FOR ALL TABLES")
		for range 3 {
			for _, template := range creations {
				r.try(template)
			}
		}
		flags := []string{"--prune"}
		if stream != 1 {
			flags = append(flags, "--by", "log")
		}
		for range *dbrig.SyncNights {
			r.addRows()
			r.done = append(r.done, "-- sync")
			out := source.syncTo(target, flags...)
			source.wantSameRows(target)
			if lines := source.obstacles(target); lines != nil || t.Failed() {
				t.Fatalf("the target lacks %q:\n%s", lines, out)
			}
			for range 12 {
				r.try(r.oneOf(alterations...))
			}
			r.try(r.oneOf(creations...))
		}
		source.syncTo(target, flags...)
		source.finish(target)
	})
}
