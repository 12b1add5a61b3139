//go:build long

package kafka

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// fields returns the flag for columns such as "id:bigint name:string".
func fields(columns string) string {
	var list []Column
	for column := range strings.FieldsSeq(columns) {
		name, kind, _ := strings.Cut(column, ":")
		list = append(list, Column{Name: name, Type: kind})
	}
	return "--reader=column=" + jsonOf(list)
}

// newDatabase returns the URL of a schema in MariaDB, and a function that runs statements there.
func newDatabase(t *testing.T) (user, string, func(...string)) {
	db := shared.LoggedMariaDB(t)
	schema, pool := rig.New(t, nil, db, &program).Schema(t)
	url := fmt.Sprintf("mysql://%s@%s/%s", cluster.DatabaseUser, db.Addr(), schema)
	return newUser(t, "WEFT_SOURCE_PASSWORD="+cluster.DatabasePassword), url, func(statements ...string) {
		for _, statement := range statements {
			_, err := pool.ExecContext(t.Context(), statement)
			must(t, err)
		}
	}
}

func TestAllKindsOfADatabase(t *testing.T) {
	u, db, execute := newDatabase(t)
	execute(`CREATE TABLE kinds (id bigint PRIMARY KEY, u bigint unsigned, f float, d double, n decimal(30,4), s varchar(9) CHARSET utf8mb4,
		b blob, day date, t time(3), dt datetime(6), ts timestamp(3) NULL)`,
		`INSERT INTO kinds VALUES (9007199254740993, 18446744073709551615, 0.1, 1e300, 12345678901234567890.5, '"\n😀', x'00ff', '0001-01-01',
		'12:00:01.5', '2020-01-02 03:04:05.000006', FROM_UNIXTIME(1.25))`, `INSERT INTO kinds (id, s, b) VALUES (1, '', ''), (2, NULL, NULL)`)
	target := testTopic{t, newName()}
	u.says(2, "partitions=N", "copy", db+"/kinds", target.url())
	u.verifies("copy", db+"/kinds", target.url(), "--writer=partitions=2", "--setting=timezone=Asia/Shanghai", "--run-id=kinds")
	const sparse = `{"id":%d,"u":null,"f":null,"d":null,"n":null,"s":%s,"b":%[2]s,"day":null,"t":null,"dt":null,"ts":null}`
	u.does("verify", "kinds")
	u.verifies("copy", db+"/kinds", newTopic(t, 1).url(), "--writer=format=text")
	u.does("diff", db+"/kinds", target.url())
	execute("UPDATE kinds SET s = 'x' WHERE id = 1")
	u.says(4, "", "diff", db+"/kinds", target.url())
	target.want(fmt.Sprintf(sparse, 1, `""`), fmt.Sprintf(sparse, 2, "null"),
		`{"id":9007199254740993,"u":18446744073709551615,"f":0.1,"d":1e+300,"n":12345678901234567890.5000,"s":"\"\n😀","b":"AP8=",`+
			`"day":"0001-01-01","t":"12:00:01.500","dt":"2020-01-02T03:04:05.000006","ts":"1970-01-01T00:00:01.250Z"}`)
}

func TestFieldsOfJSON(t *testing.T) {
	source := newTopic(t, 1).add(0, `{"ok":true,"j":[9007199254740993],"a":{"b":"\ud83d\ude00"},"d":"NaN","n":1.5}`, `{"j":"x"}`,
		`{"n":1.234}`, `{"ok":"maybe"}`, `{"a":{"b":"\ud83d"}}`).send(&kgo.Record{})
	target := newTopic(t, 1)
	newUser(t).does("copy", source.url(), target.url(), fields("ok:boolean j:json a.b:string d:double n:decimal(5,2)"),
		"--reader=tombstones=skip", "--setting=errorLimit.record=3")
	target.want(`{"ok":true,"j":[9007199254740993],"a.b":"😀","d":"NaN","n":1.50}`, `{"ok":null,"j":"x","a.b":null,"d":null,"n":null}`)
}

func TestMisspeltFieldIsNamed(t *testing.T) {
	u, source := newUser(t), newTopic(t, 2).add(0, `{"id":1}`)
	u.says(2, `but finds "id"`, "copy", source.url(), "-", fields("ID:int"))
	u.says(2, `but finds "id"`, "sync", source.url(), "sqlite://"+t.TempDir()+"/t.db", "--by=log", "--reader=changes=keys", fields("_key ID:int"))
	u.says(0, `the field "ID" is missing`, "copy", source.url(), "-", fields("ID:int id:int"), "--drop=id")
	u.does("copy", source.add(1, `{"ID":2}`).url(), "-", fields("ID:int"))
}

func TestTextAndDirtyRows(t *testing.T) {
	u, text, objects := newUser(t), newTopic(t, 1), newTopic(t, 1)
	file := rig.File(t, "rows.csv", "id,s\n1,a\n2,\"b,c\"\n3,"+strings.Repeat("x", 2000)+"\n")
	command := []string{"copy", file, text.url(), "--writer=format=text", "--writer=maxMessageBytes=1024", "--run-id=dirty"}
	u.says(3, "delimiter", command...)
	u.does("resume", "dirty", "--error-limit=2")
	text.want("1,a")
	text.add(0, `2,\N`, "3,", "4", "x,y", "5,\xff").send(&kgo.Record{})
	u.verifies("copy", text.url(), objects.url(), "--reader=format=text", fields("id:int s:string"), "--setting=errorLimit.record=3")
	objects.want(`{"id":1,"s":"a"}`, `{"id":2,"s":null}`, `{"id":3,"s":""}`, `{"id":null,"s":null}`)
}

func TestCopyOfATopicKeepsItsRecords(t *testing.T) {
	headers := []kgo.RecordHeader{{Key: "a", Value: []byte("1")}, {Key: "a", Value: []byte{255}}, {Key: "empty", Value: []byte{}}, {Key: "null"}}
	source := newTopic(t, 2).send(&kgo.Record{Key: []byte{255}, Value: []byte{0, 254}, Headers: headers, Timestamp: time.UnixMilli(1234)},
		&kgo.Record{Key: []byte("tombstone")}, &kgo.Record{Key: []byte{}, Value: []byte{}, Partition: 1}, &kgo.Record{})
	describe := func(p testTopic) (list []string) {
		for _, r := range p.records() {
			list = append(list, fmt.Sprintf("%#v %#v %#v %d", r.Key, r.Value, r.Headers, r.Timestamp.UnixMilli()))
		}
		return list
	}
	u, want := newUser(t), describe(source)
	for _, codec := range []string{"snappy", "lz4", "zstd", "gzip", "none"} {
		target := newTopic(t, 2)
		u.does("copy", source.url(), target.url(), "--writer=compress="+codec)
		wantSame(t, describe(target), want)
		source = target
	}
	source.send(&kgo.Record{Headers: []kgo.RecordHeader{{Key: "\xff"}}})
	u.says(3, "UTF-8", "copy", source.url(), newTopic(t, 1).url())
}

func TestKeysReachThePartitionsOfJava(t *testing.T) {
	ours, theirs, lines := newTopic(t, 7), newTopic(t, 7), strings.Join(numbered("ké%d,v", 200), "\n")+"\n"
	theirs.java(cluster.KafkaProducer, lines, "--reader-property", "parse.key=true", "--reader-property", "key.separator=,")
	newUser(t).does("copy", rig.File(t, "keys.csv", "k,_value\n"+lines), ours.url(), "--key=k")
	describe := func(p testTopic) (list []string) {
		for _, r := range p.records() {
			list = append(list, fmt.Sprintf("%s %s %d", r.Key, r.Value, r.Partition))
		}
		return list
	}
	wantSame(t, describe(ours), describe(theirs))
}

func TestRowsWithoutAKeySpread(t *testing.T) {
	target := newTopic(t, 4)
	newUser(t).does("copy", rig.File(t, "wide.csv", "s\n"+strings.Join(numbered("x%01000d", 3000), "\n")), target.url())
	records := target.records()
	if records[0].Key != nil || !slices.ContainsFunc(records, func(r *kgo.Record) bool { return r.Partition != records[0].Partition }) {
		t.Errorf("want no key and several partitions: %+v", records[0])
	}
}

func TestManyTablesBothWays(t *testing.T) {
	u, db, execute := newDatabase(t)
	execute("CREATE TABLE a (id int PRIMARY KEY) SELECT 1 id", "CREATE TABLE b (id int) SELECT 2 id", "CREATE TABLE c (id int)")
	topics, prefix, back := "kafka://"+broker.Addr, newName()+"_", "sqlite:"+t.TempDir()+"/back.db"
	u.does("copy", db, topics, "--as", prefix+"{table}", "--writer=partitions=2")
	u.does("diff", db, topics, "--as", prefix+"{table}")
	testTopic{t, prefix + "a"}.want(`{"id":1}`)
	u.does("copy", topics, back, "-t", prefix+"*", fields("id:int"))
	u.does("diff", db, back, "--as", prefix+"{table}")
	for _, want := range []int64{2, 0} {
		ran := u.does("copy", topics, back, "-t", prefix+"*", "--as=raw_{table}", "--incremental=offset", "-o", "json")
		if ran.Result(t).RowsWritten != want {
			t.Errorf("want %d rows: %+v", want, ran)
		}
	}
}

func TestHistoryKeepsItsOrder(t *testing.T) {
	for _, flags := range [][]string{nil, {"--key=id"}} {
		u, db, execute := newDatabase(t)
		execute("CREATE TABLE a (id int PRIMARY KEY, n int) SELECT 1 id, 1 n")
		target := newTopic(t, 3)
		command := append([]string{"copy", db + "/a", target.url(), "--history"}, flags...)
		u.does(command...)
		execute("UPDATE a SET n = 2", "DELETE FROM a", "INSERT INTO a VALUES (1, 3)")
		u.does(command...)
		u.does(command...)
		got, records := "", target.records()
		for _, record := range records {
			var change map[string]any
			must(t, json.Unmarshal(record.Value, &change))
			if got += fmt.Sprintf("%v %v;", change["_op"], change["n"]); record.Partition != records[0].Partition {
				t.Errorf("%v: the changes of one row are in several partitions", flags)
			}
		}
		if got != "copy 1;update 2;delete 2;insert 3;" {
			t.Errorf("%v: got %s", flags, got)
		}
	}
}

func TestTargetWithAnOpenTransaction(t *testing.T) {
	u, target := newUser(t), newTopic(t, 1)
	defer target.begin("open")(kgo.TryAbort)
	command := []string{"copy", rig.File(t, "a.csv", "n\n1\n"), target.add(0, "committed").url()}
	u.says(1, "is not empty", command...)
	u.verifies(append(command, "--append")...)
}

func TestLogins(t *testing.T) {
	keytab, err := broker.KDC.Keytab(t.Context(), "etl", "etl")
	must(t, err)
	ticket, err := broker.KDC.Ticket(t.Context(), "etl", keytab, 0)
	must(t, err)
	const right, wrong = "WEFT_TARGET_PASSWORD=" + cluster.DatabasePassword, "WEFT_TARGET_PASSWORD=wrong"
	account, ca := "kafka+tls://"+cluster.DatabaseUser+"@"+broker.PasswordAddr, "ca="+broker.CA
	for name, c := range map[string]struct {
		url, settings, env string
		code               int
	}{
		"TLS":               {"kafka+tls://" + broker.TLSAddr, ca, "", 0},
		"unknown authority": {"kafka+tls://" + broker.TLSAddr, "", "", 6},
		"SHA-512":           {account, ca, right, 0},
		"SHA-256":           {account, ca + " mechanism=SCRAM-SHA-256", right, 0},
		"PLAIN":             {account, ca + " mechanism=PLAIN", right, 0},
		"wrong password":    {account, ca, wrong, 6},
		"keytab":            {"kafka://etl@" + broker.KerberosAddr, "mechanism=GSSAPI keytab=" + keytab, "LANG=C", 0},
		"ticket":            {"kafka://" + broker.KerberosAddr, "mechanism=GSSAPI", "KRB5CCNAME=" + ticket, 0},
		"no ticket":         {"kafka://" + broker.KerberosAddr, "mechanism=GSSAPI", "KRB5CCNAME=" + ticket + ".none", 6},
		"wrong service":     {"kafka://" + broker.KerberosAddr, "mechanism=GSSAPI serviceName=other", "KRB5CCNAME=" + ticket, 6},
	} {
		t.Run(name, func(t *testing.T) {
			u, target := newUser(t, append(strings.Fields(c.env), "KRB5_CONFIG="+broker.KDC.Conf)...), newTopic(t, 1)
			command := []string{"copy", rig.File(t, "a.csv", "n\n1\n"), c.url + "/" + target.name, "--setting=verify=checksum"}
			for setting := range strings.FieldsSeq(c.settings) {
				command = append(command, "--writer="+setting)
			}
			if u.says(c.code, "", command...); c.code == 0 {
				target.want(`{"n":1}`)
			}
		})
	}
}
