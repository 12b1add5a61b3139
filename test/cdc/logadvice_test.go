package cdc

import (
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var advisedSQL = regexp.MustCompile(`(?:run|into the log): ((?:CREATE|ALTER) .*)`)

// followsAdvice runs the SQL that a history of the table t prints, and writes to the source after each statement. It
// returns the output of the first run that has no advice.
func followsAdvice(d *dbrig.Database) string {
	d.T.Helper()
	u, target := dbrig.NewUser(d.T, nil), dbrig.NewSQLite(d.T)
	var flags []string
	for range 3 {
		ran := u.Start(append([]string{"copy", d.URL() + "/t", target.URL(), "--history"}, flags...)...).Wait(d.T)
		said := ran.Stdout + ran.Stderr
		advice := advisedSQL.FindStringSubmatch(said)
		if advice == nil {
			return said
		}
		for statement := range strings.SplitSeq(advice[1], "; ") {
			d.T.Log(statement)
			d.Exec(statement, increment.change, "DELETE FROM t WHERE id < 0")
		}
		flags = append(flags, strings.Fields(regexp.MustCompile(`--reader publication=\w+`).FindString(said))...)
	}
	d.T.Fatal("the advice does not end")
	return ""
}

// replaceKey is a migration that updates rows while the table t has no primary key.
const replaceKey = "ALTER TABLE t DROP CONSTRAINT t_pkey, ADD code text; UPDATE t SET code = 'T' || id; ALTER TABLE t ADD PRIMARY KEY (code, id)"

// adviceCase creates the table t. want is what weft says in the end, and later must succeed after that.
type adviceCase struct{ name, create, want, later string }

// checkAdvice tries each case without a publication, and with one that lacks the table.
func checkAdvice(t *testing.T, server *cluster.Postgres, cases ...adviceCase) {
	for _, c := range cases {
		for name, publication := range map[string]string{"new": "", "existing": "CREATE PUBLICATION weft"} {
			t.Run(c.name+"/"+name, func(t *testing.T) {
				source := dbrig.PostgresOn(t, server).Exec(c.create + "; INSERT INTO t VALUES (1, 1); " + publication)
				if said := followsAdvice(source); !strings.Contains(said, c.want) {
					t.Errorf("weft does not say %q:\n%s", c.want, said)
				}
				source.Exec(c.later+"; "+increment.change, "CREATE TABLE later AS SELECT 1 AS n; UPDATE later SET n = 2")
			})
		}
	}
}

func TestAdvisedSQLKeepsTheSourceWritable(t *testing.T) {
	server := dbrig.Shared.LoggedPostgres(t)
	checkAdvice(t, server,
		adviceCase{"replaced key", dbrig.NumberedTable, "SUCCEEDED", replaceKey},
		adviceCase{"replaced identity", "CREATE TABLE t (id int NOT NULL, n int); CREATE UNIQUE INDEX u ON t (id); " +
			"ALTER TABLE t REPLICA IDENTITY USING INDEX u", "SUCCEEDED", "DROP INDEX u"},
		adviceCase{"replaced key of a later partition", dbrig.NumberedTable + " PARTITION BY LIST (id); " +
			`CREATE SCHEMA "A b"; CREATE TABLE "A b"."o""ne" PARTITION OF t FOR VALUES IN (1)`,
			"SUCCEEDED", "CREATE TABLE rest PARTITION OF t DEFAULT; INSERT INTO t VALUES (2, 2); " + replaceKey},
		adviceCase{"columns in another publication", dbrig.NumberedTable + "; CREATE PUBLICATION narrow FOR TABLE t (id)", "SUCCEEDED", ""},
		adviceCase{"only updates in another publication", dbrig.NumberedTable + "; CREATE PUBLICATION narrow FOR TABLE t (id) WITH (publish = 'update')",
			"only if no schema change", "ALTER TABLE t DROP CONSTRAINT t_pkey; DELETE FROM t; ALTER TABLE t ADD PRIMARY KEY (id)"},
		adviceCase{"unlogged", "CREATE UNLOGGED TABLE t (id int, n int)", "SUCCEEDED", ""},
		adviceCase{"child without a key", dbrig.NumberedTable + "; CREATE TABLE child () INHERITS (t)", "inherit from it", ""},
		adviceCase{"partitions without a key", "CREATE TABLE t (id int, n int) PARTITION BY LIST (id); " +
			"CREATE TABLE one PARTITION OF t FOR VALUES IN (1); ALTER TABLE one REPLICA IDENTITY FULL",
			"SUCCEEDED", "CREATE TABLE rest PARTITION OF t DEFAULT"})

	source := dbrig.PostgresOn(t, server).Exec(firstSync.change, "CREATE TABLE keyless AS SELECT 1 AS n",
		"CREATE PUBLICATION weft FOR ALL TABLES WITH (publish = 'insert')")
	if said := followsAdvice(source); !strings.Contains(said, "SUCCEEDED") {
		t.Error(said)
	}
	source.Exec("UPDATE keyless SET n = 2")

	checkFullIdentityIsNotAdvised(dbrig.PostgresOn(t, server), "CREATE PUBLICATION narrow FOR TABLE t (id)")
}

// remedyOf returns the SQL with which a sync says how to end its comparison of a table.
func remedyOf(d *dbrig.Database, target *dbrig.Database, table string) string {
	d.T.Helper()
	cmd, out := d.SyncCommand(target, "--by", "log", "-t", table)
	err := cmd.Run()
	remedy := regexp.MustCompile(`ALTER .*`).FindString(out.String())
	if err != nil || remedy == "" {
		d.T.Fatalf("the sync ended with %v, and has no remedy:\n%s", err, out)
	}
	return remedy
}

func TestRemedyWorksBesideAFollower(t *testing.T) {
	sources := map[string]*dbrig.Database{
		"unpublished": dbrig.PostgresOn(t, dbrig.Shared.LoggedPostgres(t)).Exec(dbrig.NumberedTable, "CREATE TABLE a (id int PRIMARY KEY); CREATE PUBLICATION weft FOR TABLE a"),
		"unlogged":    dbrig.NewLoggedPostgres(t).Exec("CREATE UNLOGGED TABLE t (id int, n int)", "CREATE TABLE a (id int PRIMARY KEY)"),
		"memory":      dbrig.NewLoggedMariaDB(t).Exec(dbrig.NumberedTable+" ENGINE = MEMORY", "CREATE TABLE a (id int PRIMARY KEY)"),
	}
	for name, source := range sources {
		t.Log(name)
		remedy, target := remedyOf(source.Exec("INSERT INTO t VALUES (1, 1)"), dbrig.NewSQLite(t), "t"), dbrig.NewPostgres(t)
		f := follow(source, target)
		f.AwaitRound("SUCCEEDED")
		source.Exec(remedy)
		f.awaitStates("a=streaming t=streaming")
		source.Exec(increment.change)
		target.AwaitTrue("(SELECT n FROM t) = 2")
		f.stop()
	}
}

// checkFullIdentityIsNotAdvised takes a statement after which a full replica identity makes UPDATE fail.
func checkFullIdentityIsNotAdvised(source *dbrig.Database, obstacle string) {
	source.Exec("CREATE TABLE t (id int PRIMARY KEY, n int, large text); CREATE PUBLICATION weft FOR TABLE t", obstacle,
		"INSERT INTO t SELECT 1, 1, string_agg(md5(i::text), '') FROM generate_series(1, 1000) i")
	run := dbrig.NewUser(source.T, nil).HistoryOf(source.URL(), dbrig.NewSQLite(source.T).URL())
	run(0, "SUCCEEDED")
	source.Exec(increment.change)
	run(2, "can make UPDATE fail")
	if _, err := source.Query("ALTER TABLE t REPLICA IDENTITY FULL; " + increment.change); err == nil {
		source.T.Error("a full replica identity does no harm")
	}
}
