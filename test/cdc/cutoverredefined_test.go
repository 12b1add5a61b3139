//go:build long

package cdc

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// redefinitions change no row. Each has a table of its name, which its statements call @.
var redefinitions = []alteration{
	{"index_dropped", "DROP INDEX @_n ON @", "DROP INDEX @_n"},
	{"index_added", "CREATE INDEX @_s ON @ (s)", "CREATE INDEX @_s ON @ (s)"},
	{"index_changed", "ALTER TABLE @ DROP INDEX @_n, ADD INDEX @_n (n, s)", "DROP INDEX @_n; CREATE INDEX @_n ON @ (n, s)"},
	{"index_renamed", "ALTER TABLE @ RENAME INDEX @_n TO @_new", "ALTER INDEX @_n RENAME TO @_new"},
	{"check_dropped", "ALTER TABLE @ DROP CONSTRAINT @_check", "ALTER TABLE @ DROP CONSTRAINT @_check"},
	{"check_added", "ALTER TABLE @ ADD CONSTRAINT @_new CHECK (u < 9)", "ALTER TABLE @ ADD CONSTRAINT @_new CHECK (u < 9)"},
	{"check_changed", "ALTER TABLE @ DROP CONSTRAINT @_check; ALTER TABLE @ ADD CONSTRAINT @_check CHECK (n > -5)",
		"ALTER TABLE @ DROP CONSTRAINT @_check, ADD CONSTRAINT @_check CHECK (n > -5)"},
	{"default_dropped", "ALTER TABLE @ ALTER s DROP DEFAULT", "ALTER TABLE @ ALTER s DROP DEFAULT"},
	{"default_added", "ALTER TABLE @ ALTER u SET DEFAULT 4", "ALTER TABLE @ ALTER u SET DEFAULT 4"},
	{"default_changed", "ALTER TABLE @ ALTER s SET DEFAULT 'A'", "ALTER TABLE @ ALTER s SET DEFAULT 'A'"},
	{"link_dropped", "ALTER TABLE @ DROP FOREIGN KEY @_link", "ALTER TABLE @ DROP CONSTRAINT @_link"},
	{"link_added", "ALTER TABLE @ ADD CONSTRAINT @_new FOREIGN KEY (n) REFERENCES parent (id)", "ALTER TABLE @ ADD CONSTRAINT @_new FOREIGN KEY (n) REFERENCES parent (id)"},
	{"link_changed", "ALTER TABLE @ DROP FOREIGN KEY @_link; ALTER TABLE @ ADD CONSTRAINT @_link FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE",
		"ALTER TABLE @ DROP CONSTRAINT @_link, ADD CONSTRAINT @_link FOREIGN KEY (p) REFERENCES parent (id) ON DELETE CASCADE"},
	{"unique_dropped", "ALTER TABLE @ DROP INDEX @_u", "ALTER TABLE @ DROP CONSTRAINT @_u"},
	{"unique_added", "ALTER TABLE @ ADD CONSTRAINT @_new UNIQUE (n, u)", "ALTER TABLE @ ADD CONSTRAINT @_new UNIQUE (n, u)"},
	{"null_allowed", "ALTER TABLE @ MODIFY n int", "ALTER TABLE @ ALTER n DROP NOT NULL"},
	{"null_refused", "ALTER TABLE @ MODIFY u int NOT NULL", "ALTER TABLE @ ALTER u SET NOT NULL"},
	{"comment_added", "ALTER TABLE @ COMMENT 'new'", "COMMENT ON TABLE @ IS 'new'"},
}

func execOn(d *dbrig.Database, table, statements string) {
	d.Exec(strings.Split(strings.ReplaceAll(statements, "@", table), "; ")...)
}

// redefinitionsFor returns the redefinitions that a way of meeting them gets. The last sync of a cut-over is an ordinary one,
// so one redefinition of each kind of object is enough there.
func redefinitionsFor(meeter string) []alteration {
	if !strings.HasPrefix(meeter, "cut-over") {
		return redefinitions
	}
	var usual, further []alteration
	for _, a := range redefinitions {
		if slices.Contains([]string{"index_added", "check_dropped", "default_changed", "link_changed", "unique_dropped", "null_allowed"}, a.name) {
			usual = append(usual, a)
		} else {
			further = append(further, a)
		}
	}
	return rig.Sample(usual, further...)
}

func createRedefinedTables(source *dbrig.Database, changes []alteration) {
	source.Exec("CREATE TABLE parent (id int PRIMARY KEY)", "INSERT INTO parent VALUES (1)")
	for _, a := range append([]alteration{{name: "untouched"}}, changes...) {
		execOn(source, a.name, "CREATE TABLE @ (id int PRIMARY KEY, n int NOT NULL, u int, s varchar(9) DEFAULT 'a', p int, CONSTRAINT @_u UNIQUE (u), "+
			"CONSTRAINT @_check CHECK (n > 0)); CREATE INDEX @_n ON @ (n); CREATE INDEX @_p ON @ (p); "+
			"ALTER TABLE @ ADD CONSTRAINT @_link FOREIGN KEY (p) REFERENCES parent (id); INSERT INTO @ VALUES (1, 1, 1, 'x', 1)")
	}
}

// tablePartsOf returns the columns, indexes, constraints and comments of all tables but those of weft.
func tablePartsOf(d *dbrig.Database) (parts []string, _ error) {
	queries := map[string][]string{"postgresql": {
		"SELECT concat_ws(' ', table_name, column_name, data_type, is_nullable, column_default) FROM information_schema.columns WHERE table_schema = 'public'",
		"SELECT concat_ws(' ', tablename, indexdef) FROM pg_indexes WHERE schemaname = 'public'",
		"SELECT concat_ws(' ', conrelid::regclass, conname, pg_get_constraintdef(oid)) FROM pg_constraint WHERE connamespace = 'public'::regnamespace",
		"SELECT concat_ws(' ', relname, obj_description(oid)) FROM pg_class WHERE relkind = 'r' AND relnamespace = 'public'::regnamespace",
	}, "mysql": {
		"SELECT concat_ws(' ', table_name, column_name, column_type, is_nullable, column_default) FROM information_schema.columns WHERE table_schema = DATABASE()",
		"SELECT concat_ws(' ', table_name, index_name, non_unique, seq_in_index, column_name) FROM information_schema.statistics WHERE table_schema = DATABASE()",
		"SELECT concat_ws(' ', table_name, constraint_name, check_clause) FROM information_schema.check_constraints WHERE constraint_schema = DATABASE()",
		"SELECT concat_ws(' ', table_name, constraint_name, delete_rule) FROM information_schema.referential_constraints WHERE constraint_schema = DATABASE()",
		"SELECT concat_ws(' ', table_name, table_comment) FROM information_schema.tables WHERE table_schema = DATABASE()",
	}}
	for _, query := range queries[d.Plugin] {
		rows, err := d.Query(query)
		if err != nil {
			return nil, err
		}
		for _, row := range rows {
			parts = append(parts, *row[0])
		}
	}
	return slices.DeleteFunc(parts, func(part string) bool { return strings.HasPrefix(part, "_weft_") }), nil
}

// onlyIn returns the rows that the other list lacks.
func onlyIn(rows, other []string) []string {
	return slices.DeleteFunc(slices.Clone(rows), func(row string) bool { return slices.Contains(other, row) })
}

// tablesWithRuns returns the tables that a run has planned, and those of them that it has compared.
func (m move) tablesWithRuns(args ...string) (planned, compared []string) {
	m.T.Helper()
	var result struct {
		Tables []struct {
			Table           string
			Idle            bool
			ComparedBecause string `json:"compared_because"`
		}
	}
	ran := m.Start(append(args, "-o", "json")...).Wait(m.T)
	if err := json.Unmarshal([]byte(ran.Stdout), &result); err != nil || ran.Code != 0 || len(result.Tables) == 0 {
		m.T.Fatalf("weft %q ended with %d, %v:\n%s%s", args, ran.Code, err, ran.Stdout, ran.Stderr)
	}
	for _, t := range result.Tables {
		if !t.Idle {
			planned = append(planned, t.Table)
		}
		if t.ComparedBecause != "" {
			compared = append(compared, t.Table)
		}
	}
	slices.Sort(planned)
	return planned, compared
}

func (m move) syncArgs() []string {
	return []string{"sync", m.source.URL(), m.target.URL(), "--by=log", "--with=schema"}
}

// The target must end as a first copy of the migrated source does.
func TestIdleTablesFollowTheirDefinitionsBetweenSystems(t *testing.T) {
	directions := map[string][2]func(*testing.T) *dbrig.Database{
		"to postgresql": {dbrig.NewLoggedMariaDB, dbrig.NewPostgres}, "to mariadb": {dbrig.NewLoggedPostgres, dbrig.NewMariaDB},
	}
	for direction, sides := range directions {
		for _, meeter := range []string{"follower", "sync", "cut-over", "cut-over without digests"} {
			t.Run(direction+" "+meeter, func(t *testing.T) {
				m := move{dbrig.NewUser(t, nil), sides[0](t), sides[1](t)}
				changes := redefinitionsFor(meeter)
				createRedefinedTables(m.source, changes)
				m.sync(0, "SUCCEEDED")
				planned, _ := m.tablesWithRuns(m.syncArgs()...)
				wantNo(t, "the planned tables of an unchanged source", planned)
				switch meeter {
				case "follower":
					followAs(m.User, m.source, m.target, "--with=schema").awaitStream() // a planned table would end the stream
				case "cut-over without digests": // as 0.8.0 leaves a mirror
					m.target.Exec("DROP TABLE _weft_objects")
				}
				var redefined []string
				for _, a := range changes {
					execOn(m.source, a.name, a.in(m.source))
					redefined = append(redefined, a.name)
				}
				slices.Sort(redefined)
				fresh := sides[1](t)
				m.Says(0, "SUCCEEDED", "sync", m.source.URL(), fresh.URL(), "--with=schema")
				want := dbrig.Must(tablePartsOf(fresh))(t)
				differences := func() []string {
					have := dbrig.Must(tablePartsOf(m.target))(t)
					return append(onlyIn(have, want), onlyIn(want, have)...)
				}
				switch meeter {
				case "follower":
					dbrig.Eventually(t, "the definitions of the source", func() bool {
						have, err := tablePartsOf(m.target) // PostgreSQL fails on an index that the follower drops during the query
						return err == nil && len(onlyIn(have, want))+len(onlyIn(want, have)) == 0
					})
				case "sync":
					planned, compared := m.tablesWithRuns(m.syncArgs()...)
					dbrig.Same(t, "the planned tables", redefined, planned)
					// Two rows may have had one key before MariaDB has got a unique key, or after PostgreSQL has lost one.
					dbrig.Same(t, "the compared tables", []string{pick.If(m.source.Plugin == "mysql", "unique_added", "unique_dropped")}, compared)
					wantNo(t, "the differences after the sync", differences())
					planned, _ = m.tablesWithRuns(m.syncArgs()...)
					wantNo(t, "the planned tables of the next sync", planned)
				}
				var report struct {
					State string
					Runs  []string
				}
				out := m.Start(m.cutoverArgs("--accept-missing=collations", "-o", "json")...).Wait(t).Stdout
				if err := json.Unmarshal([]byte(out), &report); err != nil || report.State != "done" {
					t.Fatalf("the cut-over is not done: %v\n%s", err, out)
				}
				if meeter == "cut-over" {
					planned, _ = m.tablesWithRuns("status", report.Runs[0])
					dbrig.Same(t, "the planned tables of the cut-over", redefined, planned)
				}
				wantNo(t, "the differences after the cut-over", differences())
				m.wantNothingLeft()
			})
		}
	}
}

func wantNo(t *testing.T, what string, found []string) {
	t.Helper()
	if len(found) > 0 {
		t.Errorf("%s:\n%s", what, strings.Join(found, "\n"))
	}
}

func TestIdleChildKeepsItsForeignKeyToARebuiltTable(t *testing.T) {
	m := toPostgres(t, "CREATE TABLE parent (id int PRIMARY KEY, n int)", "CREATE TABLE child (p int PRIMARY KEY, CONSTRAINT link FOREIGN KEY (p) REFERENCES parent (id))",
		"CREATE TABLE other (id int PRIMARY KEY)", "INSERT INTO parent VALUES (1, 20260101)", "INSERT INTO child VALUES (1)")
	m.sync(0, "SUCCEEDED")
	m.source.Exec("ALTER TABLE parent MODIFY n date")
	planned, _ := m.tablesWithRuns(m.syncArgs()...)
	dbrig.Same(t, "the planned tables", []string{"child", "parent"}, planned)
	m.target.Expect("SELECT conname FROM pg_constraint WHERE contype = 'f'", "link")
}

func TestDryRunSeesADroppedColumnBeforeAnySync(t *testing.T) {
	for name, newSource := range loggedSystems {
		t.Run(name, func(t *testing.T) {
			m := move{dbrig.NewUser(t, nil), newSource(t), dbrig.NewPostgres(t)}
			m.source.Exec("CREATE TABLE t (id int PRIMARY KEY, Token int, n int)", "INSERT INTO t VALUES (1, 7, 8)")
			m.sync(0, "SUCCEEDED")
			m.source.Exec("ALTER TABLE t DROP Token")
			m.cutOver(4, "dropped: stale columns: t.token\n", "--dry-run")
			m.cutOver(0, "the cut-over will drop stale columns: t.token", "--dry-run", "--prune")
			m.cutOver(4, "--prune would drop what you have accepted", "--prune", "--accept=t.token")
			m.target.Expect("SELECT token FROM t", "7")
		})
	}
}

func TestIdleTableOfMySQLFollowsTheExpressionOfAnIndex(t *testing.T) {
	m := move{dbrig.NewUser(t, nil), dbrig.NewMySQL(t, dbrig.Shared.LoggedMySQL(t)), dbrig.NewPostgres(t)}
	m.source.Exec("CREATE TABLE t (id int PRIMARY KEY, s varchar(9), KEY by_s ((lower(s))))", "CREATE TABLE other (id int PRIMARY KEY)")
	m.sync(0, "SUCCEEDED")
	m.source.Exec("ALTER TABLE t DROP KEY by_s, ADD KEY by_s ((upper(s)))")
	planned, _ := m.tablesWithRuns(m.syncArgs()...)
	dbrig.Same(t, "the planned tables", []string{"t"}, planned)
	m.target.Expect("SELECT indexname FROM pg_indexes WHERE tablename = 't' AND indexdef LIKE '%upper%'", "by_s")
}
