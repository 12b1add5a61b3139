package created

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// copyLacks checks that the plan and the run of a copy have the same list.
func copyLacks(d *dbrig.Database, target *dbrig.Database, want []string, flags ...string) {
	target.T.Helper()
	for _, more := range [][]string{{"--dry-run"}, nil} {
		if _, got := d.CopyTo(target, 0, append(more, flags...)...); !slices.Equal(got, want) {
			target.T.Errorf("weft copy %q %q lacks\n%q, want\n%q", more, flags, got, want)
		}
	}
}

func TestCopyNamesWhatItLacks(t *testing.T) {
	triggers := map[string][]string{
		"mysql":      {"CREATE TRIGGER bump BEFORE INSERT ON t FOR EACH ROW SET NEW.n = 1"},
		"postgresql": {"CREATE TRIGGER bump BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()"},
		"sqlite":     {"CREATE TRIGGER bump AFTER INSERT ON t BEGIN SELECT 1; END"},
	}
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := newDatabase(t)
		source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int DEFAULT 5, gone int, old int, twice int GENERATED ALWAYS AS (id * 2) STORED, CONSTRAINT small CHECK (n < 9))",
			"CREATE TABLE other (id int)", "CREATE VIEW v AS SELECT id FROM t", "CREATE UNIQUE INDEX one ON t (n)", "CREATE INDEX many ON t (old)").Exec(triggers[source.Plugin]...)
		const check = "small"
		copyLacks(source, newDatabase(t), []string{"tables: other", "columns: t.gone", "views: v", "triggers: t.bump", "keys: t.one", "checks: t." + check,
			"generated columns: t.twice", "defaults: t.n", "indexes: t.many"}, "-x", "other", "--drop", "t.gone")

		renamed := dbrig.NewJob(t, dbrig.Settings{"reader": source.Side(dbrig.Settings{"table": "t"}), "transform": dbrig.Settings{"rename": dbrig.Settings{"old": "new"}},
			"writer": newDatabase(t).Side(dbrig.Settings{"table": "t", "create": "missing", "createWith": []string{"key", "indexes", "defaults"}})})
		for verb, out := range map[string]string{"would lack": plan(renamed), "lacks": renamed.Run()} {
			want := fmt.Sprintf("\n\nnote       the target %s triggers, checks, generated columns (--missing-sql FILE writes their SQL)\n", verb)
			if !strings.HasSuffix(out, want) {
				t.Errorf("the output does not end with %s:\n%s", want, out)
			}
		}
	})
}

func TestWholeCopyLacksNothing(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		copyLacks(dbrig.NewShop(t, newDatabase), newDatabase(t), nil, "--with", "all")
	})
}

func TestCatalogueThatHidesTriggersIsNamed(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t (id int PRIMARY KEY)")
	source.User = "reader"
	source.Exec("CREATE USER IF NOT EXISTS reader IDENTIFIED BY 'test'", "GRANT SELECT ON "+source.Name+".* TO reader")
	copyLacks(source, dbrig.NewSQLite(t), []string{"unknown: the source shows its triggers only to an account with the privilege TRIGGER"})
}

func TestFirstCopyWarnsOnlyOfWhatIsAskedForOrLosesRows(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE c (id int AUTO_INCREMENT PRIMARY KEY, n int DEFAULT 1)",
		"CREATE TABLE o (id int PRIMARY KEY, c_id int, FOREIGN KEY (c_id) REFERENCES c (id))")
	source.Exec("CREATE USER IF NOT EXISTS reader IDENTIFIED BY 'test'", "GRANT SELECT ON "+source.Name+".* TO reader").User = "reader"
	user := dbrig.NewUser(t, nil)
	says := func(target *dbrig.Database, text string, flags ...string) string {
		return user.Says(0, text, append([]string{"copy", source.URL(), target.URL()}, flags...)...)
	}
	whole := dbrig.NewPostgres(t)
	plain := says(dbrig.NewPostgres(t), "the target lacks foreign keys, defaults, sequences, indexes (--with all adds them to new tables)")
	if out := plain + says(whole, "SUCCEEDED", "--with=all"); strings.Contains(strings.ToLower(out), "warn") || strings.Count(out, "lack") != 1 {
		t.Errorf("want one note and no warning:\n%s", out)
	}
	says(whole, "warning    the target may lack more", "--with=schema", "--replace")
	if out := says(dbrig.NewSQLite(t), "(the job leaves them out)", "--table=c"); strings.Contains(strings.ToLower(out), "warn") {
		t.Errorf("a table that is left out on purpose is a warning:\n%s", out)
	}
	if out := says(dbrig.NewSQLite(t), "columns: c.n", "--drop=c.n"); !strings.Contains(out, "warning    the target lacks columns") {
		t.Errorf("want a warning of the column:\n%s", out)
	}
}

func TestCatalogueThatCannotBeReadFailsNoCopy(t *testing.T) {
	source, target := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY)", "INSERT INTO t VALUES (1)", "GRANT SELECT ON t TO PUBLIC", "REVOKE SELECT ON pg_policy FROM PUBLIC"), dbrig.NewSQLite(t)
	source.AsOwner().CopySays(target, 0, "a catalog cannot be read")
	target.Expect("SELECT id FROM t", "1")
}

func TestCaselessKeysAreNamed(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE country (code char(2) PRIMARY KEY, name varchar(9)) COLLATE utf8mb4_general_ci", "INSERT INTO country VALUES ('DE', '')",
		"CREATE TABLE city (code char(2), FOREIGN KEY (code) REFERENCES country (code)) COLLATE utf8mb4_general_ci")
	copyLacks(source, dbrig.NewPostgres(t), []string{"collations of keys: city.code, country.code"}, "--with", "all")
	source.Exec("INSERT INTO city VALUES ('de')").CopySays(dbrig.NewPostgres(t), 1, "collations of keys", "--with", "all")
}

func TestDeferredConstraintsAreKeptOrNamed(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE t (id int PRIMARY KEY, n int UNIQUE DEFERRABLE INITIALLY DEFERRED, up int REFERENCES t DEFERRABLE INITIALLY DEFERRED)",
		"INSERT INTO t VALUES (1, 1), (2, 2)")
	same, file := dbrig.NewPostgres(t), dbrig.NewSQLite(t)
	copyLacks(source, same, nil, "--with", "all")
	same.Exec("UPDATE t SET n = 3 - n")
	copyLacks(source, file, []string{"deferred constraints: t.t_n_key"}, "--with", "all")
	copyLacks(file, dbrig.NewSQLite(t), nil, "--with", "all")
	copyLacks(file, dbrig.NewMariaDB(t), []string{"deferred constraints: t.up"}, "--with", "all")
}

func TestSchemasAreNamedOrCopied(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE p (id int PRIMARY KEY)", "INSERT INTO p VALUES (1)", "CREATE SCHEMA billing", "CREATE SCHEMA empty", "CREATE SCHEMA old",
		"CREATE TABLE old.p (id int)", "CREATE TABLE billing.invoice (p int REFERENCES p, note text)", "INSERT INTO billing.invoice VALUES (1, 'ab')")
	copyLacks(source, dbrig.NewPostgres(t), []string{"schemas: billing, old"})
	target, file := dbrig.NewPostgres(t), dbrig.NewSQLite(t)
	copyLacks(source, target, nil, "--schema", "*", "--with", "all")
	target.Expect("SELECT p, note FROM billing.invoice", "1|ab")
	copyLacks(source, file, []string{"schemas: old"}, "--schema", "public,billing", "--with", "all", "--mask", "invoice.note")
	file.Expect(`SELECT note, "table" FROM billing_invoice, pragma_foreign_key_list('billing_invoice')`, "xx|public_p")
	source.CopySays(dbrig.NewPostgres(t), 2, "no schema matches", "--schema", "new_*")
}

func TestHiddenValuesTakeNoOtherWay(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source := newDatabase(t).Exec("CREATE TABLE u (id int PRIMARY KEY, email varchar(50) UNIQUE, low varchar(50) GENERATED ALWAYS AS (lower(email)) STORED)",
			"INSERT INTO u (id, email) VALUES (1, 'ann@a')", "CREATE TABLE post (author varchar(50), FOREIGN KEY (author) REFERENCES u (email))",
			"CREATE VIEW named AS SELECT id, email AS contact FROM u", "CREATE VIEW plain AS SELECT id, email FROM u", "CREATE VIEW ids AS SELECT id FROM u",
			"CREATE VIEW above AS SELECT contact FROM named")
		target := dbrig.NewSQLite(t)
		for text, flags := range map[string]string{"the generated column low": "-t u --mask u.email", "generated column low": "-t u --drop u.email",
			"foreign key post.author": "--mask u.email,u.low", "view named": "-t u,named --mask u.email,u.low", "view above": "-t u,above --drop u.email,u.low",
			"reads table u": "-t u,named --mask named.contact"} {
			source.CopySays(target, 2, text, strings.Fields(flags)...)
		}
		dbrig.NewJob(t, dbrig.Settings{"reader": source.Side(dbrig.Settings{"table": "u"}), "writer": target.Side(dbrig.Settings{"table": "u", "create": "missing"}),
			"transform": dbrig.Settings{"drop": []string{"email"}}}).Fails("generated column low")
		source.CopyTo(target, 0, "-t", "u,plain,ids", "--mask", "u.email,u.low,plain.email")
		target.Expect("SELECT u.email, low, plain.email FROM u, plain", "xxx@x|xxx@x|xxx@x")
		source.CopyTo(dbrig.NewSQLite(t), 0, "-t", "u", "--mask", "u.email", "--column", "u.low=low")
	})
}

func TestHiddenValuesDoNotPassThroughRelatives(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE doc (secret text)", "CREATE TABLE memo (body text) INHERITS (doc)",
		"CREATE TABLE log (id int, ip text) PARTITION BY RANGE (id)", "CREATE TABLE log_1 PARTITION OF log DEFAULT")
	source.CopySays(dbrig.NewSQLite(t), 2, "table memo holds the same rows", "--mask", "doc.secret")
	source.CopySays(dbrig.NewSQLite(t), 2, "table log holds the same rows", "--mask", "log_1.ip")
	copyLacks(source, dbrig.NewSQLite(t), []string{"partitions: log_1"}, "--mask", "memo.secret", "--mask", "log.ip")
}

func TestAllColumnsAreCopied(t *testing.T) {
	source := dbrig.NewMariaDB(t).Exec("CREATE TABLE t_1 (id int PRIMARY KEY, token varchar(9) INVISIBLE, early int NOT NULL)", "INSERT INTO t_1 (id, token, early) VALUES (1, 'keep', 7)",
		"CREATE TABLE t_2 (discount int NOT NULL, id int PRIMARY KEY)", "INSERT INTO t_2 VALUES (5, 2)")
	middle, target := dbrig.NewPostgres(t), dbrig.NewSQLite(t)
	copyLacks(source, middle, nil)
	for name, from := range map[string]*dbrig.Database{"a": source, "b": middle} {
		from.CopySays(target, 0, "has no column discount", "--merge", "--as", name)
		target.Expect("SELECT id, token, early, discount FROM "+name+" ORDER BY id", "1|keep|7|NULL", "2|NULL|NULL|5")
	}
}

func TestUntypedValuesKeepTheirTypes(t *testing.T) {
	source, target := dbrig.NewSQLite(t).Exec("CREATE TABLE t (id integer PRIMARY KEY, v DEFAULT 0)", "CREATE TABLE s (v ANY) STRICT", "INSERT INTO s VALUES ('9'), (9)",
		`INSERT INTO t (v) VALUES (10), (1.5), (2.0), (1e999), ('9'), ('1.5'), (x'41'), (x'ff00'), (x''), ('x''41'), ('''a'), (''), ('-'), (NULL), (-9223372036854775808)`), dbrig.NewSQLite(t)
	for _, mode := range []string{"--append", "--replace"} {
		source.CopyTo(target, 0, mode, "--with", "defaults")
		for _, query := range []string{"SELECT quote(v) FROM t ORDER BY id", "SELECT quote(v) FROM s ORDER BY 1", "SELECT dflt_value FROM pragma_table_info('t')"} {
			dbrig.Same(t, query, source.Rows(query), target.Rows(query))
		}
	}
	typed := dbrig.NewSQLite(t).Exec("CREATE TABLE s (v text)")
	source.CopyTo(typed, 0, "-t", "s")
	typed.Expect("SELECT v FROM s", "9", "9")
}

func TestOddDeclarationsOfSQLite(t *testing.T) {
	source, target := dbrig.NewSQLite(t).Exec("CREATE TABLE u (id integer PRIMARY KEY)", `CREATE TABLE t (id integer PRIMARY KEY, u int REFERENCES u, a text DEFAULT "new", b text DEFAULT old, n text COLLATE NOCASE)`,
		"INSERT INTO t (id, n) VALUES (1, 'a')", "PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'NOCASE', 'APP')"), dbrig.NewSQLite(t)
	copyLacks(source, target, []string{"tables: u", "foreign keys: t.u (0)"}, "--with", "all", "-x", "u")
	target.Exec("PRAGMA foreign_keys = ON; INSERT INTO t (u) VALUES (1)").Expect("SELECT a, b, n FROM t ORDER BY id", "new|old|a", "new|old|NULL")
}

func TestForeignKeysFitTheirParents(t *testing.T) {
	source := dbrig.NewPostgres(t).Exec("CREATE TABLE p (id bigint PRIMARY KEY, code char(5) UNIQUE)", "INSERT INTO p VALUES (1, 'ab')",
		"CREATE TABLE c (p int REFERENCES p, code varchar(5) REFERENCES p (code))", "INSERT INTO c VALUES (1, 'ab')")
	for _, target := range []*dbrig.Database{dbrig.NewMariaDB(t), dbrig.NewSQLite(t)} {
		copyLacks(source, target, nil, "--with", "all")
		target.Expect("SELECT count(*) FROM p JOIN c ON p.code = c.code WHERE p.code = 'ab'", "1")
	}
}

func TestCountersFollowTheRows(t *testing.T) {
	tables := []string{"CREATE SEQUENCE late", "CREATE SEQUENCE down INCREMENT -1", "CREATE TABLE a (id serial PRIMARY KEY, n int DEFAULT nextval('down'))",
		"CREATE TABLE b (id int PRIMARY KEY DEFAULT nextval('late'::text), n int GENERATED BY DEFAULT AS IDENTITY)"}
	source := dbrig.NewPostgres(t).Exec(tables...).Exec("INSERT INTO a DEFAULT VALUES", "INSERT INTO a DEFAULT VALUES", "INSERT INTO b DEFAULT VALUES")
	existing, created := dbrig.NewPostgres(t).Exec(tables...).Exec("ALTER TABLE b ALTER n RESTART WITH 50"), dbrig.NewPostgres(t)
	copyLacks(source, existing, nil)
	existing.Expect("INSERT INTO a DEFAULT VALUES RETURNING *", "3|-3")
	existing.Expect("INSERT INTO b DEFAULT VALUES RETURNING *", "2|50")
	copyLacks(source, created, []string{"sequences: down, late"}, "--with", "all")
	source.Exec("INSERT INTO b DEFAULT VALUES").CopyTo(created, 0, "--upsert")
	created.Expect("INSERT INTO b DEFAULT VALUES RETURNING *", "3|3")
}

func TestOwnerLoadsTablesWithForeignKeys(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		source, target := dbrig.NewShop(t, newDatabase), newDatabase(t).AsOwner()
		source.Exec("INSERT INTO users (id, email) VALUES (60, 'x')")
		for i, mode := range []string{"--replace", "--upsert", "--replace"} {
			if i == 2 {
				source.Exec("DELETE FROM orders WHERE id > 2", "DELETE FROM users WHERE id = 70", "UPDATE orders SET parent = 2 WHERE id = 1")
			}
			source.Exec(fmt.Sprintf("INSERT INTO users (id, email) VALUES (%d, 'n%[1]d')", 70+i), fmt.Sprintf("INSERT INTO orders (id, user_id) VALUES (%d, %d)", 10+i, 70+i))
			source.CopyTo(target, 0, mode, "--with", "all")
			sameShop(t, source, target)
		}
		target.Expect("INSERT INTO users (email) VALUES ('c') RETURNING id", "73")
	})
}

func TestRowsMayComeBeforeTheirParents(t *testing.T) {
	dbrig.EachSystem(t, func(t *testing.T, newDatabase func(*testing.T) *dbrig.Database) {
		const table = "CREATE TABLE staff (id int PRIMARY KEY, boss int, FOREIGN KEY (boss) REFERENCES staff (id))"
		source, target := newDatabase(t).Exec(table), newDatabase(t).Exec(table)
		for i, mode := range []string{"--incremental=id", "--upsert"} {
			source.Exec(fmt.Sprintf("INSERT INTO staff VALUES (%[1]d3, NULL), (%[1]d2, %[1]d3), (%[1]d1, %[1]d2)", i+1))
			source.CopyTo(target, 0, mode)
			dbrig.Same(t, mode, source.Rows("SELECT * FROM staff ORDER BY id"), target.Rows("SELECT * FROM staff ORDER BY id"))
		}
	})
}

func TestCycleOfForeignKeysIsReplaced(t *testing.T) {
	for _, name := range []string{"mariadb", "postgresql"} {
		source, target := dbrig.Systems[name](t), dbrig.Systems[name](t).AsOwner()
		source.Exec("CREATE TABLE a (id int PRIMARY KEY, b int)", "CREATE TABLE b (id int PRIMARY KEY, a int, FOREIGN KEY (a) REFERENCES a (id))",
			"ALTER TABLE a ADD FOREIGN KEY (b) REFERENCES b (id)").CopyTo(target, 0, "--with", "all")
		source.Exec("INSERT INTO a VALUES (1, NULL)", "INSERT INTO b VALUES (2, 1)", "UPDATE a SET b = 2").CopyTo(target, 0, "--replace")
		target.Expect("SELECT a.b, b.a FROM a, b", "2|1")
		dbrig.Same(t, "catalogue", source.Catalogue(), target.Catalogue())
	}
}

func TestReplacedRowsMustFitTheirForeignKeys(t *testing.T) {
	for _, name := range []string{"mariadb", "postgresql"} {
		t.Run(name, func(t *testing.T) {
			source, target := dbrig.NewShop(t, dbrig.Systems[name]), dbrig.Systems[name](t).AsOwner()
			source.CopyTo(target, 0, "--with", "all")
			source.Exec("DELETE FROM users WHERE id = 7")
			dbrig.NewJob(t, dbrig.Settings{"reader": source.Side(dbrig.Settings{"table": "users"}), "writer": target.Side(dbrig.Settings{"table": "users", "mode": "staging"})}).Fails("buyer", "has its old rows")
			target.Expect("SELECT (SELECT count(*) FROM users), (SELECT count(*) FROM orders)", "2|2")
			source.CopySays(target, 1, "buyer", "--replace", "-t", "users")
			target.Expect("SELECT (SELECT count(*) FROM users), (SELECT count(*) FROM orders)", "1|2")
			source.CopyTo(target, 0, "--replace")
			sameShop(t, source, target)
		})
	}
}
