//go:build long

package fault

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

// tableCopy is a run on the cluster that copies the table "orders" to "copied" in the same schema.
type tableCopy struct {
	*slowRun
	reader          rig.Side
	writer, setting rig.Params
	bad             int64 // expected dirty rows, and also the error limit
	others          int64 // rows in the target that the run does not write
}

// newTableCopy creates both tables. The method submit starts the run, with units of a few hundred rows.
func newTableCopy(t *testing.T, r *rig.Rig, rows int64) *tableCopy {
	t.Helper()
	schema, pool := r.Schema(t)
	table := r.Named(schema, "orders", rows, pool)
	table.Exec(t, "CREATE TABLE orders (id INT PRIMARY KEY, note VARCHAR(250) NOT NULL)",
		fmt.Sprintf("INSERT INTO orders SELECT seq, RPAD(MD5(seq), 250, 'x') FROM seq_1_to_%d", rows),
		"CREATE TABLE copied LIKE orders", "ANALYZE TABLE orders")
	return &tableCopy{slowRun: &slowRun{Rig: r, table: table, target: r.Target(t), run: "run-" + schema}, reader: table.Reader(nil)}
}

func (c *tableCopy) submit(t *testing.T, channels, rowsPerSecond int) {
	t.Helper()
	writer := rig.Params{"username": "test", "password": "test", "url": c.table.JDBC(), "table": "copied"}
	job := rig.Job{Name: "copied", Reader: c.reader, Writer: rig.Side{Name: "mysqlwriter", Parameter: writer.And(c.writer)},
		Setting: rig.Params{"speed": rig.Params{"channel": channels, "record": rowsPerSecond}, "unitBytes": 100_000,
			"yarn": rig.Params{"slots": 2}, "errorLimit": rig.Params{"record": c.bad}}.And(c.setting)}
	c.file = job.File(t)
	c.weft = c.Start(t, c.call())
	c.app = c.weft.Application(t, c.Rig, c.run)
	t.Cleanup(func() {
		if t.Failed() {
			t.Log(c.logs(t))
		}
	})
}

// submitHeld submits a run and waits until the target has a unit. The readers wait after this number of rows.
func (c *tableCopy) submitHeld(t *testing.T, channels, rowsPerSecond int, rows int64) {
	t.Helper()
	c.HoldAfter(t, rows)
	c.submit(t, channels, rowsPerSecond)
	awaitUnits(t, c.weft, c.table, 1)
}

// awaitUnits waits until a run has committed at least n units in the table's schema, and returns their number.
func awaitUnits(t *testing.T, w *rig.Running, table *rig.Table, n int) (units int) {
	t.Helper()
	w.Until(t, rig.Timeout, fmt.Sprintf("%d units", n), func(ctx context.Context) error {
		err := table.Pool.QueryRowContext(ctx, "SELECT COALESCE(SUM(sequence + 1), 0) FROM _weft_checkpoint WHERE split >= 0").Scan(&units)
		if err == nil && units < n {
			err = fmt.Errorf("it has %d", units)
		}
		return err
	})
	return units
}

func (c *tableCopy) count(ctx context.Context, query string, args ...any) (n int, err error) {
	err = c.table.Pool.QueryRowContext(ctx, query, args...).Scan(&n)
	return n, err
}

// await waits until wanted accepts the result of a query. The test fails if the run ends first.
func (c *tableCopy) await(t *testing.T, what string, wanted func(int) bool, query string, args ...any) {
	t.Helper()
	c.weft.Until(t, rig.Timeout, what, func(ctx context.Context) error {
		n, err := c.count(ctx, query, args...)
		if err == nil && !wanted(n) {
			err = fmt.Errorf("%d", n)
		}
		return err
	})
}

func some(n int) bool { return n > 0 }
func none(n int) bool { return n == 0 }

// wantCopied checks that the target has each row once, except the dirty ones, and that the run has cleaned up.
func (c *tableCopy) wantCopied(t *testing.T) rig.Result {
	t.Helper()
	c.Release(t)
	got := c.weft.Wait(t)
	got.Want(t, 0)
	result := got.Result(t)
	if result.RowsRead != c.table.Rows || result.RowsWritten != c.table.Rows-c.bad || result.RowsDirty != c.bad || result.RowsFiltered != 0 {
		t.Errorf("want %d rows read and %d dirty: %+v", c.table.Rows, c.bad, result)
	}
	wantSameRows(t, c.table, c.table.Rows-c.bad, c.others)
	c.AwaitNoContainers(t, result.ApplicationID)
	if app := c.App(t, result.ApplicationID); app.State != "FINISHED" || app.FinalStatus != "SUCCEEDED" {
		t.Errorf("YARN says %+v", app)
	}
	return result
}

// wantSameRows checks that "copied" has this number of source rows, each once, plus the others. No checkpoint may be left.
func wantSameRows(t *testing.T, table *rig.Table, rows, others int64) {
	t.Helper()
	for query, want := range map[string]int64{
		"SELECT COUNT(*) FROM copied": rows + others,
		"SELECT COUNT(*) FROM (SELECT * FROM orders INTERSECT ALL SELECT * FROM copied) x": rows,
		"SELECT COUNT(*) FROM _weft_checkpoint WHERE split >= -1":                          0,
	} {
		var n int64
		if err := table.Pool.QueryRowContext(t.Context(), query).Scan(&n); err != nil || n != want {
			t.Errorf("%s: %d, want %d: %v", query, n, want, err)
		}
	}
}

// newProxy starts a proxy in front of a database.
func newProxy(t *testing.T, db *cluster.Database) *proxy.Proxy {
	t.Helper()
	p, err := proxy.Listen(db.Addr())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := p.Close(); err != nil {
			t.Error(err)
		}
	})
	return p
}

// proxyURL returns the JDBC URL for an unencrypted connection through the proxy.
func (d *slowRun) proxyURL(p *proxy.Proxy) string {
	return strings.Replace(d.table.JDBC(), d.DB.Addr(), p.Addr(), 1) + "&useSSL=false"
}

// proxyReader returns a reader that connects through the proxy.
func (d *slowRun) proxyReader(p *proxy.Proxy, more rig.Params) rig.Side {
	return d.table.Reader(more.And(rig.Params{"connection": []any{rig.Params{"jdbcUrl": []string{d.proxyURL(p)}, "table": []string{d.table.Name}}}}))
}
