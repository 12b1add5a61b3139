//go:build long

package kafka

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/test/cluster"
)

// watched is a table t of PostgreSQL whose changes the real Debezium reads.
type watched struct {
	user
	server   *cluster.Postgres
	database string
	debezium *cluster.Debezium
	marks    int
}

const watchedColumns = `id bigint PRIMARY KEY, small smallint, flag boolean, ratio double precision, amount numeric(24,4), free numeric, words text,
	day date, clock time(6), coarse timestamp(3), fine timestamp(6), moment timestamptz, bytes bytea, document jsonb`

const watchedRows = `INSERT INTO t (id) VALUES (1), (2), (3);
	INSERT INTO t VALUES (4, -7, true, 1e-7, -12345678901234567890.1234, 0.1, 'grüße "\', '1969-12-31', '23:59:59.000001', '1969-12-31 23:59:59.999',
		'2026-03-29 02:30:00.000001', '2026-03-01 10:00:00.25+01', '\x00ff', '{"a": [1, null]}'),
		(5, 0, false, 0.5, 128, -128, '', '9999-12-31', '00:00', '0001-01-01', '1970-01-01', '1970-01-01 00:00+00', '', 'null')`

func newWatched(t *testing.T) *watched {
	w := &watched{server: shared.LoggedPostgres(t)}
	w.user = newUser(t, "WEFT_SOURCE_PASSWORD="+cluster.DatabasePassword, "WEFT_TARGET_PASSWORD="+cluster.DatabasePassword)
	w.database = w.newDatabase()
	w.execute("CREATE TABLE t ("+watchedColumns+")", "CREATE TABLE marks (name text PRIMARY KEY)", "CREATE PUBLICATION weft FOR ALL TABLES")
	var err error
	w.debezium, err = cluster.NewDebezium(t.Context(), t.TempDir(), "postgresql", w.server.Addr(), w.database)
	must(t, err)
	return w
}

func (w *watched) newDatabase() string {
	name, err := w.server.NewDatabase(w.t.Context())
	must(w.t, err)
	return name
}

func (w *watched) url(database string) string {
	return fmt.Sprintf("postgresql://%s@%s/%s/t", cluster.DatabaseUser, w.server.Addr(), database)
}

func (w *watched) execute(statements ...string) {
	must(w.t, w.server.Exec(w.t.Context(), w.database, statements...))
}

// records runs statements, and returns what Debezium makes of them.
func (w *watched) records(hasSchemas bool, statements ...string) (records []*kgo.Record) {
	w.marks++
	mark := fmt.Sprint("mark-", w.marks)
	w.execute(append(statements, "INSERT INTO marks VALUES ('"+mark+"')")...)
	all, err := w.debezium.Records(w.t.Context(), mark, hasSchemas)
	must(w.t, err)
	for _, record := range all {
		if !strings.HasSuffix(record.Topic, ".t") {
			continue
		}
		sent := &kgo.Record{Key: record.Key, Value: record.Value}
		for _, header := range record.Headers {
			sent.Headers = append(sent.Headers, kgo.RecordHeader{Key: header[0], Value: []byte(header[1])})
		}
		records = append(records, sent)
	}
	return records
}

// wantEqual lets the server spell the rows of both tables.
func (w *watched) wantEqual(target string) {
	w.t.Helper()
	var texts [2][]string
	for i, database := range []string{target, w.database} {
		rows, err := w.server.Query(w.t.Context(), database, "SELECT t::text FROM t")
		must(w.t, err)
		for _, row := range rows {
			texts[i] = append(texts[i], *row[0])
		}
	}
	wantSame(w.t, texts[0], texts[1])
}

func TestSyncOfDebezium(t *testing.T) {
	w, topic := newWatched(t), newTopic(t, 1)
	target := w.newDatabase()
	sync := []string{"sync", topic.url(), w.url(target), "--by=log", "--reader=changes=debezium"}
	for _, statements := range [][]string{
		{watchedRows},
		{"UPDATE t SET id = 6 WHERE id = 4", "DELETE FROM t WHERE id = 1", "UPDATE t SET words = 'new' WHERE id = 2", "ALTER TABLE t ADD added int", "UPDATE t SET added = 1 WHERE id = 5"},
		{"TRUNCATE t", "INSERT INTO t (id, words) SELECT 7, string_agg(md5(i::text), '') FROM generate_series(1, 500) i"},
	} {
		topic.send(w.records(true, statements...)...)
		w.does(sync...)
		w.wantEqual(target)
	}
	topic.forget()
	topic.send(w.records(true, "UPDATE t SET small = 1")...)
	w.does(sync...)
	w.wantEqual(target)
}

func TestLargeValuesOfDebezium(t *testing.T) {
	w, topic := newWatched(t), newTopic(t, 1)
	target := w.newDatabase()
	sync := []string{"sync", topic.url(), w.url(target), "--by=log", "--reader=changes=debezium"}
	large := map[string]string{"words text": "x", "bytes bytea": "x::bytea", "document jsonb": "to_jsonb(x)", "tags hstore": "hstore('a', x)",
		"texts text[]": "ARRAY[x]", "numbers bigint[]": "array_fill(1, '{999}')", "days date[]": "array_fill('2026-01-02'::date, '{999}')",
		"blobs bytea[]": "ARRAY[x::bytea]", "ids uuid[]": "array_fill(md5('')::uuid, '{999}')"}
	w.execute("CREATE EXTENSION hstore", "DROP TABLE t", "CREATE TABLE t (day date PRIMARY KEY, n int)")
	values := []string{"'2026-01-01'", "0"}
	for column, value := range large {
		w.execute("ALTER TABLE t ADD "+column, "ALTER TABLE t ALTER "+strings.Fields(column)[0]+" SET STORAGE EXTERNAL")
		values = append(values, value)
	}
	stored := func(columns string) string {
		rows, err := w.server.Query(t.Context(), target, "SELECT string_agg(("+columns+")::text, ' ') FROM t")
		must(t, err)
		return *rows[0][0]
	}
	const all = "words, bytes, document, tags, texts, numbers, days, blobs, ids"
	topic.send(w.records(true, "INSERT INTO t SELECT "+strings.Join(values, ", ")+" FROM repeat('x', 5000) x")...)
	w.does(sync...)
	want := stored(all)
	topic.forget()
	changes := w.records(true, "UPDATE t SET n = 1", "UPDATE t SET day = day + 1", "UPDATE t SET n = 2")
	if last := changes[len(changes)-1].Value; len(gjson.GetBytes(last, "payload.after").Raw) > 1000 {
		t.Fatalf("Debezium has sent a large value: %s", last)
	}
	topic.send(changes...)
	w.streams(1, sync...)
	wantSame(t, []string{stored("day, n"), stored(all)}, []string{"(2026-01-02,2)", want})
}

func TestInfinityOfDebezium(t *testing.T) {
	w, topic := newWatched(t), newTopic(t, 1)
	target := w.newDatabase()
	const insert = "INSERT INTO t (id, ratio, day, coarse, fine, moment) VALUES (%d, '%[2]s', '%[2]s', '%[2]s', '%[2]s', '%[2]s')"
	records := w.records(true, fmt.Sprintf(insert, 1, "infinity"), fmt.Sprintf(insert, 2, "-infinity"), "INSERT INTO t (id, ratio) VALUES (3, 'NaN')")
	for _, some := range [][]*kgo.Record{records[:1], records[1:]} { // the second sync is a stream
		w.does("sync", topic.send(some...).url(), w.url(target), "--by=log", "--reader=changes=debezium")
	}
	w.wantEqual(target)
	w.does("diff", topic.url(), w.url(target), "--reader=changes=debezium")

	other := newSQLiteTarget(t)
	sync := []string{"sync", topic.url(), other.sync[0], "--by=log", "--reader=changes=debezium", fields("id day coarse moment:string")}
	w.says(3, "specialValue=null", sync...)
	w.does(append(sync, "--reader=specialValue=null")...)
	wantSame(t, w.lines(other.read[0], "--where=id < 3"),
		[]string{`{"id":1,"day":null,"coarse":null,"moment":"infinity"}`, `{"id":2,"day":null,"coarse":null,"moment":"-infinity"}`})
}

func TestSyncOfDebeziumWithoutSchemas(t *testing.T) {
	w, topic := newWatched(t), newTopic(t, 1)
	target := w.newDatabase()
	topic.send(w.records(false, watchedRows, "DELETE FROM t WHERE id = 1")...)
	sync := []string{"sync", topic.url(), w.url(target), "--by=log", "--reader=changes=debezium"}
	w.says(2, "list the columns", sync...)
	w.says(3, "datetime(3) if it counts milliseconds", "copy", topic.url(), "-", "--reader=changes=debezium", fields("id:bigint coarse:datetime"))
	sync = append(sync, fields("id:bigint small:smallint flag:bool ratio:double amount:decimal(24,4) free:decimal words day:date clock:time(6) "+
		"coarse:datetime(3) fine:datetime(6) moment:timestamp bytes:bytes document:json"))
	w.says(3, "set decimals", sync...)
	w.does(append(sync, "--reader=decimals=precise")...)
	w.wantEqual(target)
}

// essence has the parts of a record that a consumer needs.
func essence(record *kgo.Record) string {
	if record.Value == nil {
		return "tombstone " + gjson.GetBytes(record.Key, "payload").Raw
	}
	value := gjson.ParseBytes(record.Value)
	parts := []any{gjson.GetBytes(record.Key, "payload").Raw, value.Get("payload.op").Str, value.Get("payload.source.table").Str, value.Get("payload.source.schema").Str,
		value.Get("payload.before.id").Raw, value.Get("payload.after").Value()}
	for _, field := range value.Get(`schema.fields.#(field=="after").fields`).Array() {
		parts = append(parts, field.Get("field").Str, field.Get("type").Str, field.Get("name").Str, field.Get("parameters.scale").Str)
	}
	return fmt.Sprintln(parts...)
}

func TestHistoryAsDebezium(t *testing.T) {
	w, topic := newWatched(t), newTopic(t, 1)
	history := []string{"copy", w.url(w.database), topic.url(), "--history=now", "--writer=format=debezium"}
	w.does(history...)
	want := w.records(true, watchedRows, "UPDATE t SET id = 6 WHERE id = 4", "UPDATE t SET words = 'new' WHERE id = 5", "DELETE FROM t WHERE id = 1", "TRUNCATE t", watchedRows)
	w.does(history...)
	got := topic.records()
	if len(got) != len(want) {
		t.Fatalf("weft has written %d records, and Debezium %d", len(got), len(want))
	}
	for i := range want {
		if essence(got[i]) != essence(want[i]) {
			t.Errorf("record %d is\n%sbut that of Debezium\n%s", i, essence(got[i]), essence(want[i]))
		}
	}
	target := w.newDatabase()
	w.does("sync", topic.url(), w.url(target), "--by=log", "--reader=changes=debezium")
	w.wantEqual(target)
	w.says(2, "add --history", "copy", w.url(w.database), newTopic(t, 1).url(), "--writer=format=debezium")
}
