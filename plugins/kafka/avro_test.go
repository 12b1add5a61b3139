//go:build long

package kafka

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// confluent runs Confluent's client on a topic with one partition.
func (p testTopic) confluent(verb, registry string, lines ...string) []string {
	python, err := cluster.Python(p.t.Context(), "testdata/requirements.txt")
	must(p.t, err)
	var said strings.Builder
	command := exec.CommandContext(p.t.Context(), python, "-X", "utf8", "testdata/confluent.py", verb, broker.Addr, registry, p.name)
	command.Stdin, command.Stderr = strings.NewReader(strings.Join(lines, "\n")), &said
	output, err := command.Output()
	if err != nil {
		p.t.Fatal(err, said.String())
	}
	return strings.Split(strings.TrimSpace(string(output)), "\n")
}

func recordSchema(name, fields string) string {
	return `'''{"type":"record","name":"` + name + `","namespace":"shop","fields":[` + strings.Join(strings.Fields(fields), "") + `]}'''`
}

func TestAvro(t *testing.T) {
	registry, err := cluster.StartRegistry(t.Context())
	must(t, err)
	defer registry.Close()
	for name, test := range map[string]func(*testing.T, string){"types": readAvroTypes, "versions": readAvroVersions, "keys": syncAvroKeys, "writing": writeAvro,
		"stream": followAvro, "unchanged": keepAvroValues} {
		t.Run(name, func(t *testing.T) { test(t, registry.URL) })
	}
}

func avroFlags(side, registry string, more ...string) []string {
	return append(more, "--"+side+"=format=avro", "--"+side+"=registry="+registry)
}

// lines copies a source as JSON Lines.
func (u user) lines(args ...string) []string {
	u.t.Helper()
	ran := u.does(append([]string{"copy", args[0], "-", "--format=jsonl"}, args[1:]...)...)
	return strings.Split(strings.TrimSpace(ran.Stdout), "\n")
}

func readAvroTypes(t *testing.T, registry string) {
	schema := recordSchema("all", `{"name":"b","type":"boolean"},{"name":"n","type":"long"},{"name":"f","type":"float"},{"name":"d","type":"double"},
		{"name":"s","type":["null","string"]},{"name":"y","type":"bytes"},{"name":"e","type":{"type":"enum","name":"e","symbols":["A","B"]}},
		{"name":"m","type":{"type":"bytes","logicalType":"decimal","precision":30,"scale":2}},{"name":"day","type":{"type":"int","logicalType":"date"}},
		{"name":"t","type":{"type":"long","logicalType":"time-micros"}},{"name":"at","type":{"type":"long","logicalType":"timestamp-millis"}},
		{"name":"local","type":{"type":"long","logicalType":"local-timestamp-micros"}},{"name":"u","type":{"type":"string","logicalType":"uuid"}},
		{"name":"either","type":["int","string"]},{"name":"tags","type":{"type":"map","values":"int"}},
		{"name":"list","type":{"type":"record","name":"node","fields":[{"name":"z","type":{"type":"array","items":{"type":"int","logicalType":"date"}}},
			{"name":"next","type":["null","node"]}]}}`)
	topic := newTopic(t, 1)
	topic.confluent("write", registry, `None, "k", `+schema+`, {"b": True, "n": -2**63, "f": 0.1, "d": 1e300, "s": "", "y": b"\0\xff", "e": "B", `+
		`"m": Decimal("-1234567890123456789012345678.90"), "day": datetime.date(1, 1, 1), "t": datetime.time(23, 59, 59, 1), `+
		`"at": datetime.datetime(1969, 12, 31, 23, 59, 59, 999000, datetime.timezone.utc), "local": datetime.datetime(2026, 3, 29, 2, 30, 0, 5), `+
		`"u": UUID(int=1), "either": "x", "tags": {"b": 1, "a": 2}, "list": {"z": [datetime.date(2026, 1, 2)], "next": {"z": [], "next": None}}}`)
	u := newUser(t)
	wantSame(t, u.lines(avroFlags("reader", registry, topic.url(), "--nested")...), []string{`{"b":true,"n":-9223372036854775808,"f":0.1,"d":1e+300,"s":"","y":"AP8=","e":"B",` +
		`"m":"-1234567890123456789012345678.90","day":"0001-01-01","t":"23:59:59.000001","at":"1969-12-31 23:59:59.999+00:00","local":"2026-03-29 02:30:00.000005",` +
		`"u":"00000000-0000-0000-0000-000000000001","either":"x","tags":{"a":2,"b":1},"list":{"z":["2026-01-02"],"next":{"next":null,"z":[]}}}`})
	wantSame(t, u.lines(avroFlags("reader", registry, topic.url(), "--reader=column=_key,list.z.0,n")...), []string{`{"_key":"k","list.z.0":"2026-01-02","n":-9223372036854775808}`})

	topic.add(0, "plain", string(topic.records()[0].Value[:20]))
	u.says(0, "1 written, 2 dirty", avroFlags("reader", registry, "copy", topic.url(), "-", "--setting=errorLimit.record=2")...)
	topic.send(&kgo.Record{Value: appendFrame(nil, 999)})
	u.says(2, "find schema 999", avroFlags("reader", registry, "copy", topic.url(), "-", "--setting=errorLimit.record=9")...)
	u.says(2, "needs the URL of a schema registry", "copy", topic.url(), "-", "--reader=format=avro")
}

func readAvroVersions(t *testing.T, registry string) {
	first := recordSchema("order", `{"name":"id","type":"int"},{"name":"town","type":"string"},{"name":"gone","type":"string"}`)
	second := recordSchema("order", `{"name":"id","type":"long"},{"name":"city","aliases":["town"],"type":"string"},
		{"name":"since","type":{"type":"int","logicalType":"date"},"default":1},{"name":"note","type":["null","string"],"default":null}`)
	topic := newTopic(t, 1)
	topic.confluent("write", registry, `None, None, `+first+`, {"id": 1, "town": "Ulm", "gone": "g"}`,
		`None, None, `+second+`, {"id": 2**40, "city": "Rom", "since": datetime.date(2026, 1, 1), "note": "n"}`,
		`None, None, `+first+`, {"id": 3, "town": "Graz", "gone": "h"}`)
	wantSame(t, newUser(t).lines(avroFlags("reader", registry, topic.url())...), []string{`{"id":1,"city":"Ulm","since":"1970-01-02","note":null,"gone":"g"}`,
		`{"id":1099511627776,"city":"Rom","since":"2026-01-01","note":"n","gone":null}`, `{"id":3,"city":"Graz","since":"1970-01-02","note":null,"gone":"h"}`})
}

func syncAvroKeys(t *testing.T, registry string) {
	key, first := recordSchema("key", `{"name":"id","type":"long"}`), recordSchema("row", `{"name":"v","type":"string"}`)
	second := recordSchema("row", `{"name":"v","type":"string"},{"name":"n","type":"int","default":7}`)
	record := func(id int, schema, value string) string {
		return fmt.Sprintf(`%s, {"id": %d}, %s, %s`, key, id, schema, value)
	}
	u, topic, target := newUser(t), newTopic(t, 1), "sqlite:"+filepath.Join(t.TempDir(), "target.db")+"/t"
	sync := avroFlags("reader", registry, "sync", topic.url(), target, "--by=log", "--reader=changes=keys")
	topic.confluent("write", registry, record(1, first, `{"v": "a"}`), record(2, first, `{"v": "a"}`), record(1, first, `{"v": "b"}`))
	u.does(sync...)
	topic.confluent("write", registry, record(2, first, "None"), record(3, second, `{"v": "c", "n": 1}`))
	u.does(sync...)
	wantSame(t, u.lines(target), []string{`{"id":1,"v":"b","n":7}`, `{"id":3,"v":"c","n":1}`})
}

func writeAvro(t *testing.T, registry string) {
	u, url, execute := newDatabase(t)
	execute(`CREATE TABLE t (id int PRIMARY KEY, big bigint unsigned, f float, d double, m decimal(30,4), s text, y blob, day date, clock time(6), local datetime(6), moment timestamp(3) NULL)`,
		"SET time_zone = '+00:00'", "INSERT INTO t (id) VALUES (1)",
		`INSERT INTO t VALUES (2, 18446744073709551615, 0.5, -1e-300, -128, 'grüße', x'00ff', '1000-01-01', '23:59:59.999999', '1969-12-31 23:59:59.000001', from_unixtime(86400.125))`)
	topic := newTopic(t, 1)
	command := avroFlags("writer", registry, "copy", url+"/t", topic.url(), "--append")
	u.verifies(command...)
	execute("DELETE FROM t WHERE id = 2", "UPDATE t SET id = 3", "ALTER TABLE t DROP big, DROP f, DROP d, DROP m, DROP y, DROP day, DROP clock, DROP local, DROP moment, ADD added int DEFAULT 5")
	client, err := sr.NewClient(sr.URLs(registry))
	must(t, err)
	must(t, client.SetCompatibility(t.Context(), sr.SetCompatibility{Level: sr.CompatFull}, topic.name+"-value")[0].Err)
	u.does(command...)
	wantSame(t, topic.confluent("read", registry), []string{"b'1'|id=1|big=None|f=None|d=None|m=None|s=None|y=None|day=None|clock=None|local=None|moment=None",
		`b'2'|id=2|big=18446744073709551615|f=0.5|d=-1e-300|m=-128.0000|s=grüße|y=b'\x00\xff'|day=1000-01-01|clock=23:59:59.999999|` +
			"local=1969-12-31 23:59:59.000001|moment=1970-01-02 00:00:00.125000+00:00", "b'3'|id=3|s=None|added=5"})

	execute("ALTER TABLE t MODIFY added text")
	u.says(2, "do not fit the subject", command...)
	u.says(2, `cannot be "a b"`, avroFlags("writer", registry, "copy", rig.File(t, "rows.csv", "a b,c\n1,2\n"), newTopic(t, 1).url())...)
}
