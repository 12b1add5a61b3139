package syncrig

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"

	_ "github.com/jackc/pgx/v5/stdlib" // the driver of the source
	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Arrays syncs a table of PostgreSQL with arrays of each kind, a UUID as its key, and the first and the last day.
type Arrays struct {
	*User
	// ReplacesRows says that a sync without the log writes all rows again.
	ReplacesRows bool
}

// The keys of the rows with values. FirstUUID has the lower first half, and the higher second one.
const (
	FirstUUID  = "00000000-0000-4000-8000-0000000000ff"
	SecondUUID = "f0eebc99-9c0b-4ef8-0b6d-6bb9bd380a11"
)

// UseArrays creates the source.
func (u *User) UseArrays() *Arrays {
	var servers cluster.Shared
	u.t.Cleanup(func() { servers.Close() })
	server := servers.LoggedPostgres(u.t)
	database, err := server.NewDatabase(u.t.Context())
	if err == nil {
		u.source, err = sql.Open("pgx", fmt.Sprintf("postgresql://%s:%s@%s/%s", cluster.DatabaseUser, cluster.DatabasePassword, server.Addr(), database))
	}
	if err != nil {
		u.t.Fatal(err)
	}
	u.t.Cleanup(func() { u.source.Close() })
	u.command[3] = fmt.Sprintf("postgresql://%s@%s/%s/t", cluster.DatabaseUser, server.Addr(), database)
	u.command = append(u.command, "--reader", "password=file:"+rig.File(u.t, "password", cluster.DatabasePassword))
	u.Exec(`CREATE TYPE mood AS ENUM ('sad', 'so so'); CREATE DOMAIN small AS smallint; CREATE DOMAIN grid AS int[][];
		CREATE TABLE t (id uuid PRIMARY KEY, n int, other uuid, day date, until timestamp(3), words text[], ints bigint[] NOT NULL, amounts numeric[],
			prices numeric(6,2)[], reals real[], flags bool[], days date[], clocks timestamp(3)[], moments timestamptz[], raws bytea[], ids uuid[],
			moods mood[], documents jsonb[], smalls small[], cells grid, boxes box[]);
		CREATE PUBLICATION weft FOR TABLE t;
		INSERT INTO t VALUES ('` + FirstUUID + `', 1, '` + SecondUUID + `', '0001-01-01', '0001-01-01', ARRAY['red', 'dark "blue", {\}', NULL, 'NULL', '', 'é'],
			'{9,NULL,-9223372036854775808}', '{9.5}', '{1.5}', '{0.1}', '{t,f}', '{0001-01-01,9999-12-31}', '{"2024-01-02 03:04:05.5"}',
			'{"2024-01-02 03:04:05+08"}', ARRAY['\x00ff'::bytea, ''], '{` + SecondUUID + `}', '{sad,"so so"}', ARRAY['{"a": [1, "x"]}'::jsonb, '"s"'], '{7}',
			'{{1,2},{3,NULL}}', '{(1,1),(0,0);(2,2),(1,1)}');
		INSERT INTO t (id, n, day, until, words, ints, amounts, cells) VALUES ('` + SecondUUID + `', 2, '9999-12-31', '9999-12-31 23:59:59.999', '{}', '{100}', '{100}', '{}');
		INSERT INTO t (id, n, ints) SELECT md5(i::text)::uuid, i, '{}' FROM generate_series(3, 9) i`)
	return &Arrays{User: u}
}

// Agrees expects a successful sync, after which weft diff finds no difference.
func (a *Arrays) Agrees(flags ...string) rig.Ran {
	a.t.Helper()
	ran := a.Sync(flags...)
	ran.Want(a.t, 0)
	a.diffJob(slices.DeleteFunc(flags, func(flag string) bool { return strings.HasPrefix(flag, "--rebuild") })...).Want(a.t, 0)
	return ran
}

// rests expects a sync that warns of nothing, and changes no row.
func (a *Arrays) rests(flags ...string) {
	a.t.Helper()
	ran := a.Agrees(flags...)
	changes := gjson.Get(ran.Stdout, "changes")
	isChanged := changes.Get("inserted").Int()+changes.Get("updated").Int()+changes.Get("deleted").Int() > 0
	if isChanged && !(a.ReplacesRows && !slices.Contains(flags, "--by=log")) || gjson.Get(ran.Stdout, "schema_changes.steps").Exists() || strings.Contains(ran.Stderr, "WARN") {
		a.t.Fatalf("the sync of an unchanged source does not rest: %s%s", ran.Stdout, ran.Stderr)
	}
}

// Copies expects a copy whose rows are read back.
func (a *Arrays) Copies(flags ...string) {
	a.t.Helper()
	ran := a.rig.Weft(a.t, slices.Concat([]string{"copy"}, a.command[1:], []string{"--state-dir", a.t.TempDir(), "--setting=verify=checksum"}, flags)...)
	if ran.Want(a.t, 0); ran.Result(a.t).Verify != "checksum" {
		a.t.Fatalf("the copy is not verified: %s%s", ran.Stdout, ran.Stderr)
	}
}

// Prove fills an empty target by query and by log. judge asks the engine of the target about the rows that UseArrays has made.
func (a *Arrays) Prove(judge func()) {
	const byLog = "--by=log"
	a.Agrees()
	judge()
	a.rests()
	a.diff("--reader", a.command[len(a.command)-1]).Want(a.t, 0)

	a.Agrees(byLog)
	a.Exec("CREATE TABLE saved AS SELECT * FROM t WHERE n < 3; UPDATE t SET words[2] = 'changed' WHERE n = 1; DELETE FROM t WHERE n = 2")
	a.rig.Weft(a.t, "diff", a.saveJob(byLog), "--wait=0").Want(a.t, 4, "changed")
	a.Agrees(byLog, noGap)
	a.Exec("DELETE FROM t WHERE n = 1; INSERT INTO t SELECT * FROM saved")
	a.Agrees(byLog, noGap)
	a.rests(byLog, noGap)
	a.SyncAndVerify(byLog, noGap)
	judge()
}

// ProveAudit follows Prove, for a target of the stream. The audit finds nothing to repair.
func (a *Arrays) ProveAudit() {
	flags := []string{"--by=log", noGap, "--compare-every=1ms"}
	a.Sync(flags...).Want(a.t, 0) // the first sync of a changed job is a run
	a.Streams(0, 0, 0, 0, flags...)
}

// ProveOddArrays follows Prove. The arrays that no list holds stop no sync, and the summary names their columns.
func (a *Arrays) ProveOddArrays() {
	const byLog = "--by=log"
	a.Exec("UPDATE t SET ints = '[0:1]={5,6}', days = '{infinity}', amounts = '{NaN}', words = '{{a},{b}}' WHERE n = 3")
	a.Agrees(byLog).Want(a.t, 0, "ints", "days", "amounts")
	a.rests(byLog)
}

// advisesNoRebuild expects that two syncs name no better type.
func (a *Arrays) advisesNoRebuild() {
	a.t.Helper()
	for range 2 {
		if ran := a.Agrees(); gjson.Get(ran.Stdout, "schema_changes.better_types").Exists() {
			a.t.Fatalf("the summary names a type that cannot hold the arrays: %s", ran.Stdout)
		}
	}
}

// ProveLongElements fills an empty target with a quotient in an array. It stays a text until --type names a longer list.
func (a *Arrays) ProveLongElements(longerList string) {
	a.Exec("UPDATE t SET amounts = ARRAY[1/3.0] WHERE n = 3")
	a.Agrees().Want(a.t, 0, "more than 18 digits after the point")
	a.advisesNoRebuild()
	a.Agrees("--rebuild=t").Want(a.t, 0, "the arrays become text")
	a.advisesNoRebuild()
	a.Agrees("--type", "column amounts="+longerList)
}

// ProveInfinity fills an empty target, and then follows both remedies for infinity. textType is the target's type of texts.
// The rows 3 and 4 end with the words in day and until.
func (a *Arrays) ProveInfinity(textType string) {
	const byLog = "--by=log"
	a.Exec("ALTER TABLE t DROP CONSTRAINT t_pkey, ADD since date NOT NULL DEFAULT '2024-01-01', ADD PRIMARY KEY (id, since)")
	a.Agrees(byLog)
	a.Exec("UPDATE t SET day = 'infinity', until = '-infinity' WHERE n = 3")
	a.Sync(byLog).Want(a.t, 3, "--reader specialValue=null", "--type 'column day=text'")
	a.Agrees(byLog, "--reader=specialValue=null")

	texts := []string{byLog, "--type=column day=" + textType, "--type=column until=" + textType, "--type=column since=" + textType}
	a.Agrees(texts...)
	a.Exec("UPDATE t SET day = '-infinity', until = 'infinity' WHERE n = 4")
	a.Agrees(byLog, noGap)
	a.Exec("UPDATE t SET since = 'infinity' WHERE n IN (5, 6)")
	a.Agrees(texts...)
	a.Exec("DELETE FROM t WHERE n = 5")
	a.Agrees(texts...)
	a.rests(texts...)
	a.SyncAndVerify(byLog)
}

// ProveKeptTexts fills an empty target with texts, as weft 0.5.0 did. They stay, and the summary names the better types.
func (a *Arrays) ProveKeptTexts() {
	a.Agrees("--column=words=cast(words as string)", "--column=ints=cast(ints as string)", "--column=other=cast(other as string)")
	if ran := a.Agrees(); !gjson.Get(ran.Stdout, `schema_changes.better_types.#(column=="ints")`).Exists() {
		a.t.Fatalf("the summary names no better type: %s", ran.Stdout)
	}
	a.rests()
}
