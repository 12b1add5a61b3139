//go:build long

package cdc

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

func TestHistoryEqualsThatOfDebezium(t *testing.T) {
	t.Run("mysql", func(t *testing.T) {
		o := cluster.Replicated(1)
		o.Server["gtid_mode"], o.Server["enforce_gtid_consistency"] = "ON", "ON"
		server := dbrig.Must(cluster.StartMySQL(t.Context(), cluster.MySQL84, o))(t)
		defer server.Close()
		source := dbrig.NewLoggedMySQL(t, server).Exec("CREATE TABLE a ("+judgedColumns+", moment datetime(6), bytes blob)", "CREATE TABLE b LIKE a")
		checkAgainstDebezium(t, source, "x'%x'")
	})
	t.Run("postgresql", func(t *testing.T) {
		source := dbrig.NewLoggedPostgres(t).Exec("CREATE TABLE a ("+judgedColumns+", moment timestamp, bytes bytea)",
			"CREATE TABLE b (LIKE a INCLUDING ALL)", "ALTER TABLE b REPLICA IDENTITY FULL")
		checkAgainstDebezium(t, source, `'\x%x'`)
	})
}

const judgedColumns = "id bigint PRIMARY KEY, n int, amount decimal(24,4), ratio double precision, words varchar(400), day date"

// asDebezium spells a history in PostgreSQL like cluster.Debezium.Changes.
const asDebezium = `SELECT _transaction, (extract(epoch FROM _committed_at) * 1000000)::bigint, name, translate(left(_op, 1), 'i', 'c'),
	id, n, amount, encode(float8send(ratio), 'hex'), words, day - '1970-01-01', (extract(epoch FROM moment) * 1000000)::bigint, encode(bytes, 'hex')
	FROM (SELECT 'a' AS name, * FROM a UNION ALL SELECT 'b', * FROM b) changes ORDER BY _seq`

// checkAgainstDebezium lets weft read the log in several runs, while two connections write.
func checkAgainstDebezium(t *testing.T, source *dbrig.Database, bytesFormat string) {
	seed := testenv.Seed(t)
	debezium := dbrig.Must(cluster.NewDebezium(t.Context(), t.TempDir(), source.Plugin, source.Address, source.Name))(t)
	target := dbrig.NewPostgres(t)
	run := dbrig.NewUser(t, nil).HistoryOf(source.URL(), target.URL())
	run(0, "SUCCEEDED")
	var writers []*randomChanges
	for i, table := range []string{"a", "b"} {
		writers = append(writers, &randomChanges{Rand: rand.New(rand.NewPCG(seed, uint64(i))), table: table, bytesFormat: bytesFormat})
	}
	for range 3 {
		var group errgroup.Group
		for _, w := range writers {
			group.Go(func() (err error) {
				for i := 0; i < 50 && err == nil; i++ {
					_, err = source.Query(w.transaction())
				}
				return err
			})
		}
		run(0, "SUCCEEDED")
		if err := group.Wait(); err != nil {
			t.Fatal(err)
		}
	}
	source.Exec("INSERT INTO a (id) VALUES (-1)")
	run(0, "SUCCEEDED")
	want := dbrig.Must(debezium.Changes(t.Context(), -1))(t)
	if len(want) < 500 {
		t.Errorf("Debezium has read only %d changes", len(want))
	}
	dbrig.Same(t, "the history", want, target.Rows(asDebezium))
}

// randomChanges makes the transactions of one table.
type randomChanges struct {
	*rand.Rand
	table, bytesFormat string
	lastID             int
}

func (r *randomChanges) transaction() string {
	statements := []string{"BEGIN"}
	for range 1 + r.IntN(8) {
		statements = append(statements, r.statement())
	}
	end := []string{"ROLLBACK", "COMMIT"}[min(r.IntN(6), 1)]
	return strings.Join(append(statements, end), "; ")
}

func (r *randomChanges) statement() string {
	r.lastID++
	old := r.IntN(r.lastID)
	switch r.IntN(8) {
	case 0:
		return fmt.Sprintf("DELETE FROM %s WHERE id BETWEEN %d AND %d", r.table, old, old+2)
	case 1:
		return fmt.Sprintf("UPDATE %s SET id = %d WHERE id = %d", r.table, r.lastID, old)
	case 2, 3:
		columns := []string{"n", "amount", "ratio", "words", "day", "moment", "bytes"}
		i := r.IntN(len(columns))
		return fmt.Sprintf("UPDATE %s SET %s = %s WHERE id BETWEEN %d AND %d", r.table, columns[i], r.values()[i], old, old+r.IntN(50))
	case 4:
		return "SAVEPOINT s; DELETE FROM " + r.table + "; ROLLBACK TO SAVEPOINT s"
	}
	return fmt.Sprintf("INSERT INTO %s VALUES (%d, %s)", r.table, r.lastID, strings.Join(r.values(), ", "))
}

// values returns literals for the columns after id. One of them is NULL.
func (r *randomChanges) values() []string {
	day := fmt.Sprintf("%d-%02d-%02d", 1900+r.IntN(300), 1+r.IntN(12), 1+r.IntN(28))
	bytes := make([]byte, r.IntN(20))
	for i := range bytes {
		bytes[i] = byte(r.Uint32())
	}
	values := []string{
		fmt.Sprint(int32(r.Uint32())),
		fmt.Sprintf("%d.%04d", int64(r.Uint64())>>r.IntN(64), r.IntN(10_000)),
		fmt.Sprintf("%.16fe%d", r.NormFloat64(), r.IntN(200)-100),
		"'" + strings.Repeat([]string{"", "a ", "é''", "中\t", "😀"}[r.IntN(5)], r.IntN(100)) + "'",
		"'" + day + "'",
		fmt.Sprintf("'%s %02d:%02d:%02d.%06d'", day, r.IntN(24), r.IntN(60), r.IntN(60), r.IntN(1_000_000)),
		fmt.Sprintf(r.bytesFormat, bytes),
	}
	values[r.IntN(len(values))] = "NULL"
	return values
}
