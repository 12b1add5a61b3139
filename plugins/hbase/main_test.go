package hbase

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"os/user"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

var (
	started *cluster.HBase
	start   = sync.OnceValue(func() (err error) {
		started, err = cluster.StartHBase(context.Background(), cluster.HBaseOptions{Site: map[string]string{
			"hbase.security.access.early_out":                 "false", // a scan without the permission finds no rows
			"hbase.quota.enabled":                             "true",
			"hbase.hregion.keyvalue.timestamp.slop.millisecs": "86400000", // timestamps after tomorrow are refused
		}})
		return err
	})
	program = rig.Program{Points: true}
)

func TestMain(m *testing.M) {
	code := m.Run()
	err := program.Close()
	if started != nil {
		err = errors.Join(err, started.Close())
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func equal[T any](t testing.TB, got, want T) {
	t.Helper()
	if diff := gocmp.Diff(want, got); diff != "" {
		t.Errorf("-want +got:\n%.3000s", diff)
	}
}

func server(t testing.TB) *cluster.HBase {
	t.Helper()
	testenv.Need(t, "HBase")
	must(t, start())
	return started
}

// counter makes the names of tables and the times of runs unique.
var counter atomic.Int64

// fixture is a table, and how the plugin reaches it.
type fixture struct {
	cluster.HBaseTable
	options hbaseclient.Options
	setup   plugins.Setup
}

func newFixture(t testing.TB, splitKeys ...string) fixture {
	t.Helper()
	table, err := server(t).CreateTable(t.Context(), fmt.Sprintf("shop:t%d", counter.Add(1)), splitKeys...)
	must(t, err)
	me, err := user.Current()
	must(t, err)
	return fixture{HBaseTable: table,
		options: hbaseclient.Options{Quorum: []string{started.Quorum}, Parent: "/hbase", User: me.Username, Timeout: rig.Timeout, RetryFor: rig.Timeout},
		setup:   plugins.Setup{Dialect: plugins.DialectNative, Zone: time.UTC, MaxRowBytes: 32 << 20, Log: slog.New(slog.DiscardHandler)}}.nextRun()
}

// nextRun returns the fixture for a run that starts later.
func (f fixture) nextRun() fixture {
	f.setup.Planned = time.UnixMilli(1_700_000_000_000 + counter.Add(1))
	return f
}

func (f fixture) in(d plugins.Dialect) fixture {
	f.setup.Dialect = d
	return f
}

// through returns the fixture with another way to the servers.
func (f fixture) through(route func(address string) string) fixture {
	f.options.Dial = func(ctx context.Context, network, address string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, route(address))
	}
	return f
}

func (f fixture) find(map[string]string) (hbaseclient.Options, error) { return f.options, nil }

// decode reads the members of a JSON object as the settings of a job.
func (f fixture) decode(config plugins.Config, settings string) error {
	var errs []error
	text := fmt.Sprintf(`{"table": %q, %s}`, cmp.Or(f.Name, "t"), settings)
	for _, d := range jsonconfig.Decode(json.RawMessage(text), config, cmp.Or(f.setup.Dialect, plugins.DialectNative)) {
		if d.Severity == plugins.Fail {
			errs = append(errs, d)
		}
	}
	return errors.Join(errs...)
}

func (f fixture) reader(t testing.TB, settings string) *reader {
	t.Helper()
	config := Plugin(nil).NewReaderConfig().(*ReaderConfig)
	must(t, f.decode(config, settings))
	r, err := newReader(config, f.setup, f.find)
	must(t, err)
	t.Cleanup(func() { r.Close() })
	return r
}

func (f fixture) writer(t testing.TB, settings string, columns []plugins.Column) *writer {
	t.Helper()
	config := Plugin(nil).NewWriterConfig().(*WriterConfig)
	must(t, f.decode(config, settings))
	f.setup.Columns = columns
	w := newWriter(config, f.setup, f.find)
	t.Cleanup(func() { w.Close() })
	return w
}

// open returns a writer that is ready for rows.
func (f fixture) open(t testing.TB, settings string, columns []plugins.Column) *writer {
	t.Helper()
	w := f.writer(t, settings, columns)
	target, _, err := w.Map(t.Context(), columns)
	must(t, err)
	must(t, w.Prepare(t.Context()))
	_, err = w.Open(t.Context(), plugins.Attempt{Columns: columns, Target: target})
	must(t, err)
	return w
}

// cells returns "row column=value" for each version that HBase's own client sees.
func (f fixture) cells(t testing.TB, prefix string) (texts []string) {
	t.Helper()
	cells, err := f.Cells(t.Context(), prefix)
	must(t, err)
	for _, c := range cells {
		texts = append(texts, c.Row+" "+c.Column+"="+c.Value)
	}
	return texts
}

func cell(row, column string, timestamp int64, value string) cluster.HBaseCell {
	return cluster.HBaseCell{Row: row, Column: column, Timestamp: timestamp, Value: value}
}

// columnsOf reads "name type; name type".
func columnsOf(t testing.TB, text string) (columns []plugins.Column) {
	t.Helper()
	for part := range strings.SplitSeq(text, "; ") {
		name, typeName, _ := strings.Cut(part, " ")
		column, err := plugins.ParseType(typeName)
		must(t, err)
		column.Name, column.Nullable = name, true
		columns = append(columns, column)
	}
	return columns
}

// batchOf reads rows of the form "value|value".
func batchOf(t testing.TB, columns []plugins.Column, rows ...string) *plugins.Batch {
	t.Helper()
	b := plugins.NewBatch(columns)
	for _, row := range rows {
		for i, value := range strings.Split(row, "|") {
			if value == plugintest.Null {
				b.Columns[i].AppendNull()
			} else {
				must(t, plugins.ParseText(&b.Columns[i], []byte(value)))
			}
		}
		b.EndRow(len(row))
	}
	return b
}

// write writes rows and returns the codes of those that are refused.
func write(t testing.TB, w *writer, rows ...string) map[int]plugins.RowCode {
	t.Helper()
	err := w.Write(t.Context(), batchOf(t, w.attempt.Columns, rows...))
	refused, ok := errors.AsType[*plugins.RowErrors](err)
	if !ok {
		must(t, err)
		return nil
	}
	codes := map[int]plugins.RowCode{}
	for _, r := range refused.Rows {
		codes[r.Index] = r.Code
	}
	return codes
}

// readSplit returns rows as "value|value", and refused rows as "row key k: code". It calls one of between after each batch.
func readSplit(t testing.TB, r *reader, split plugins.Split, between ...func()) (rows []string) {
	t.Helper()
	must(t, r.Open(t.Context(), split, ""))
	for {
		b := plugins.NewBatch(r.columns)
		err := r.Read(t.Context(), b)
		if err == io.EOF {
			equal(t, len(between), 0)
			return rows
		}
		must(t, err)
		texts, err := plugintest.Rows(b)
		must(t, err)
		for _, text := range texts {
			rows = append(rows, strings.ReplaceAll(text, plugintest.Row("", ""), "|"))
		}
		for _, refused := range b.Refused {
			rows = append(rows, fmt.Sprintf("%s: %s", refused.Raw, refused.Code))
		}
		if len(between) > 0 {
			between[0]()
			between = between[1:]
		}
	}
}

// wholeTable is a split of all row keys.
var wholeTable = plugins.Split{Data: json.RawMessage("{}")}

func (f fixture) read(t testing.TB, settings string) (rows []string) {
	t.Helper()
	r := f.reader(t, settings)
	splits, err := r.Splits(t.Context(), 1)
	must(t, err)
	for _, split := range splits {
		rows = append(rows, readSplit(t, r, split)...)
	}
	return rows
}

const keyAndValue = `"column": [{"name": "rowkey"}, {"name": "a:v"}]`

// fatRows returns rows of 4 KiB, and their cells. A batch has 256 of them, an answer of a scan about 500.
func fatRows(n int) (rows, cells []string) {
	for i := range n {
		key := fmt.Sprintf("%04d", i)
		rows, cells = append(rows, key+"|"+strings.Repeat(key, 1024)), append(cells, key+" a:v="+strings.Repeat(key, 1024))
	}
	return rows, cells
}

func (f fixture) openKeyAndValue(t testing.TB) *writer {
	t.Helper()
	return f.open(t, keyAndValue, columnsOf(t, "k string; v string"))
}

// behindProxy returns the fixture with a proxy before the only region server.
func (f fixture) behindProxy(t testing.TB) (fixture, *proxy.Proxy) {
	t.Helper()
	p, err := proxy.Listen(server(t).RegionServer)
	must(t, err)
	t.Cleanup(func() { p.Close() })
	return f.through(func(string) string { return p.Addr() }), p
}
