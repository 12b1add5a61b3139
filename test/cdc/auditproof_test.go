package cdc

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var (
	reportLine  = regexp.MustCompile(`drift in (\w+): \d+ (\w+) rows?, with the key [\w, ]+ = ([^\n"]+)`)
	reportedKey = regexp.MustCompile(`\([^)]*\)|[^, ]+`)
)

// reportedKeys returns the keys in the log of an audit, such as "t missing 7".
func reportedKeys(log string) []string {
	keys := map[string]bool{}
	for _, line := range reportLine.FindAllStringSubmatch(log, -1) {
		for _, key := range reportedKey.FindAllString(line[3], -1) {
			keys[line[1]+" "+line[2]+" "+key] = true
		}
	}
	return slices.Sorted(maps.Keys(keys))
}

// awaitProof waits until the audit has proved all tables as of now.
func (f follower) awaitProof() {
	f.T.Helper()
	now := time.Now()
	dbrig.Eventually(f.T, "a new proof of all tables", func() bool {
		tables := f.status().Stream.Log.Audit
		return len(tables) > 0 && !slices.ContainsFunc(tables, func(t tableAudit) bool { return t.Proved.Before(now) })
	})
}

// tableAudit is what weft status says about the audit of a table.
type tableAudit struct{ Proved time.Time }

// The writers change the first busyRows rows of each table. Half of their writes hit the first hotRows.
const auditedRows, busyRows, hotRows = 3000, 2000, 10

// auditProof has a source whose writers never pause, and a follower that audits all the time.
type auditProof struct {
	source, target *dbrig.Database
	follower       follower
	random         *rand.Rand
	log            strings.Builder

	// damaged has the keys that the audit may report, as in "t 7". The value is false if a writer may repair the row first.
	damaged map[string]bool
}

// maxLead is the number of writes by which a writer may be ahead of the target.
const maxLead = 400

// write returns a step that changes a row of t, and often changes it back. A delete cascades into child.
//
// Each cascade costs the stream a search in the target. On a busy machine the stream would fall behind for good,
// and an audit waits for a stream that lags. So the step only updates while the target is far behind.
func (p *auditProof) write(random *rand.Rand) func() error {
	db, target := p.source.Connections(), p.target.Connections()
	writes, applied := 0, 0
	return func() error {
		writes++
		if writes%50 == 0 {
			if _, err := db.Exec(fmt.Sprint("UPDATE progress SET writes = ", writes)); err != nil {
				return err
			}
			if err := target.QueryRow("SELECT writes FROM progress").Scan(&applied); err != nil {
				return err
			}
		}
		id := 1 + random.IntN([]int{hotRows, busyRows}[random.IntN(2)])
		statement := fmt.Sprintf("UPDATE t SET n = 1 - n WHERE id = %d", id)
		switch kind := random.IntN(5); {
		case writes-applied > maxLead:
		case kind == 0:
			statement = fmt.Sprintf("DELETE FROM t WHERE id = %d", id)
		case kind <= 2:
			statement = fmt.Sprintf("BEGIN; DELETE FROM t WHERE id = %d; INSERT INTO t VALUES (%[1]d, 0); INSERT INTO child VALUES ('k%[1]d', %[1]d); COMMIT", id)
		}
		_, err := db.Exec(statement)
		return err
	}
}

func (p *auditProof) start() {
	p.follower = follow(p.source, p.target, p.source.WithSlot([]string{"--with=all", "--compare-every=1s", "--audit-budget=50"})...)
}

// killAfterAWhile kills the follower at a seeded moment of its audit.
func (p *auditProof) killAfterAWhile() {
	t := p.target.T
	p.follower.awaitStream()
	for range p.random.IntN(4) {
		p.follower.status()
	}
	p.follower.Signal(t, syscall.SIGKILL)
	p.log.WriteString(p.follower.Running.Wait(t).Stderr)
	p.start()
}

// damage changes some rows in secret. No writer touches the quiet ones, so the audit must report those.
func (p *auditProof) damage(round int) {
	quiet := func(n int) int {
		id := busyRows + 100*round + 10*n + 1 + p.random.IntN(9)
		p.damaged[fmt.Sprint("t ", id)] = true
		return id
	}
	busy := hotRows + 1 + p.random.IntN(busyRows-hotRows)
	p.damaged[fmt.Sprint("t ", busy)] = false
	p.target.Exec(fmt.Sprintf("UPDATE t SET n = 7 WHERE id IN (%d, %d)", quiet(0), busy), fmt.Sprintf("DELETE FROM t WHERE id = %d", quiet(1)),
		fmt.Sprintf("INSERT INTO t VALUES (%d, 7)", auditedRows+1+round), fmt.Sprintf("INSERT INTO child VALUES ('extra%d', %d)", round, auditedRows))
	p.damaged[fmt.Sprint("t ", auditedRows+1+round)], p.damaged[fmt.Sprint("child extra", round)] = true, true
	if p.source.Plugin == "mysql" {
		secretly(p.source, fmt.Sprintf("UPDATE t SET n = 8 WHERE id = %d; DELETE FROM t WHERE id = %d; INSERT INTO t VALUES (-%d, 8)", quiet(2), quiet(3), round+1))
		p.damaged[fmt.Sprint("t ", -round-1)] = true
	}
}

// restoreTable gives the table ledger of the target its older rows back. PostgreSQL also gets a load that it does not log.
func (p *auditProof) restoreTable() {
	p.target.Exec("CREATE TABLE backup AS SELECT * FROM ledger")
	p.source.Exec("UPDATE ledger SET n = 0 WHERE id = 1", "DELETE FROM ledger WHERE id = 2", "INSERT INTO ledger VALUES (4, 4)")
	p.target.AwaitTrue("EXISTS (SELECT 1 FROM ledger WHERE id = 4)")
	restore := dbrig.Must(p.target.Connections().Begin())(p.target.T)
	for _, statement := range []string{"DELETE FROM ledger", "INSERT INTO ledger SELECT * FROM backup"} {
		dbrig.Must(restore.Exec(statement))(p.target.T)
	}
	dbrig.Must(0, restore.Commit())(p.target.T)
	p.damaged["ledger 1"], p.damaged["ledger 2"], p.damaged["ledger 4"] = true, true, true
	if p.source.Plugin == "postgresql" { // the catalog shows it, so the table is compared
		p.source.Exec("BEGIN; ALTER TABLE loaded SET UNLOGGED; INSERT INTO loaded VALUES (1); ALTER TABLE loaded SET LOGGED; COMMIT")
	}
}

func (p *auditProof) reported() (keys []string) {
	for _, line := range reportedKeys(p.log.String()) {
		fields := strings.Fields(line)
		keys = append(keys, fields[0]+" "+fields[2])
	}
	return keys
}

func checkAuditBesideWriters(t *testing.T, source, target *dbrig.Database) {
	source.Exec(dbrig.NumberedTable, "INSERT INTO t VALUES "+dbrig.Numbers(auditedRows), "UPDATE t SET n = 0",
		"CREATE TABLE child (k varchar(20) PRIMARY KEY, id int NOT NULL, FOREIGN KEY (id) REFERENCES t (id) ON DELETE CASCADE)",
		fmt.Sprint("INSERT INTO child SELECT concat('k', id), id FROM t WHERE id <= ", busyRows),
		"CREATE TABLE ledger (id int PRIMARY KEY, n int)", "INSERT INTO ledger VALUES "+dbrig.Numbers(3), "CREATE TABLE loaded (id int PRIMARY KEY)",
		"INSERT INTO loaded VALUES (0)", "CREATE TABLE progress (id int PRIMARY KEY, writes int)", "INSERT INTO progress VALUES (1, 0)")
	p := &auditProof{source: source, target: target, random: rand.New(rand.NewPCG(56, 1)), damaged: map[string]bool{}}
	p.start()
	p.follower.awaitStream()
	stopWriter := dbrig.KeepBusy(t, p.write(rand.New(rand.NewPCG(56, 2))))

	for range 2 {
		p.follower.awaitProof()
		p.killAfterAWhile()
	}
	if keys := p.reported(); keys != nil {
		t.Fatalf("without damage, the audit has reported %q", keys)
	}
	p.restoreTable()
	for round := range 3 {
		p.damage(round)
		p.killAfterAWhile()
	}
	p.follower.awaitProof()
	stopWriter()
	p.follower.awaitStream()
	source.Equals(target, "SELECT * FROM t ORDER BY id", "SELECT * FROM child ORDER BY id", "SELECT * FROM ledger ORDER BY id", "SELECT * FROM loaded ORDER BY id")
	p.log.WriteString(p.follower.stop().Stderr)
	reported := p.reported()
	for _, key := range reported {
		if _, isDamaged := p.damaged[key]; !isDamaged {
			t.Errorf("%s is a false difference", key)
		}
	}
	for key, isLeft := range p.damaged {
		if isLeft && !slices.Contains(reported, key) {
			t.Errorf("%s was not reported", key)
		}
	}
	if t.Failed() {
		t.Log(p.log.String())
	}
}

func TestAuditOfMariaDBBesideWritersAndKills(t *testing.T) {
	checkAuditBesideWriters(t, dbrig.NewLoggedMariaDB(t), dbrig.NewPostgres(t))
}

func TestAuditOfPostgreSQLBesideWritersAndKills(t *testing.T) {
	checkAuditBesideWriters(t, dbrig.NewLoggedPostgres(t), dbrig.NewMariaDB(t))
}
