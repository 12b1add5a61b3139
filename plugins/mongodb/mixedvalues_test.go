//go:build long

package mongodb

import (
	"fmt"
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestColumnOfTextsTakesEveryValue(t *testing.T) {
	var documents, want []string
	for _, c := range [][2]string{
		{`{"b":"01067"}`, "01067"}, {`{"b":10115}`, "10115"}, {`{"b":10115.0}`, "10115"}, {`{"b":0.1}`, "0.1"}, {`{"b":1e300}`, "1e+300"},
		{`{"b":9007199254740993}`, "9007199254740993"}, {`{"b":{"$numberDouble":"-Infinity"}}`, "-Infinity"}, {`{"b":true}`, "true"},
		{`{"b":{"$date":"2026-01-02T03:04:05.600Z"}}`, "2026-01-02T03:04:05.6Z"},
		{`{"b":{"$date":{"$numberLong":"253402300800000"}}}`, `{"$date":{"$numberLong":"253402300800000"}}`},
		{`{"b":{"c":[1,"x"]}}`, `{"c":[1,"x"]}`}, {`{"b":{"$minKey":1}}`, `{"$minKey":1}`},
		{`[{"b":1},7,{"c":2},{"b":"x"}]`, `[1,"x"]`}, {`7`, plugintest.Null},
	} {
		documents, want = append(documents, `{"a":`+c[0]+"}"), append(want, plugintest.Row(c[1]))
	}
	checkReader(t, &ReaderConfig{Connection: *open(t, "mixed", "texts", documents...).Connection, Column: []Column{{Name: "a.b"}}}, want, 0)
}

func TestOtherColumnsTakeWhatTheyHoldWithoutALoss(t *testing.T) {
	for kind, c := range map[string]struct{ taken, want, refused string }{
		"bigint":       {`"42" 7.0 "-3.00"`, "42 7 -3", `"007" "n/a" "1e3" 1.5 {} "9223372036854775808"`},
		"decimal(5,2)": {`"1.5" 2`, "1.50 2.00", `"1.505" "1000" true`},
		"double":       {`"1.50" "100"`, "1.5 100", `"9007199254740993" "NaN"`},
		"boolean":      {`"true" false`, "true false", `"yes" 1`},
		"date":         {`"2026-01-31"`, "2026-01-31", `"2026-02-30" "31.1.2026" 20260131`},
	} {
		t.Run(kind, func(t *testing.T) {
			var documents, want []string
			for value := range strings.FieldsSeq(c.taken + " " + c.refused) {
				documents = append(documents, `{"v":`+value+"}")
			}
			for value := range strings.FieldsSeq(c.want) {
				want = append(want, plugintest.Row(value))
			}
			s := open(t, "mixed", kind, documents...)
			checkReader(t, &ReaderConfig{Connection: *s.Connection, Column: []Column{{Name: "v", Type: kind}}}, want, len(documents)-len(want))
		})
	}
}

func TestMixedDocumentsLeaveAMirrorThatCanBeQueried(t *testing.T) {
	pg, err := cluster.StartPostgres(t.Context(), cluster.PostgresOptions{})
	must(t, err)
	t.Cleanup(func() { must(t, pg.Close()) })
	for name, way := range map[string]string{"copied": "copy --replace", "compared": "sync", "followed": "sync --by=log"} {
		t.Run(name, func(t *testing.T) {
			database, err := pg.NewDatabase(t.Context())
			must(t, err)
			s := open(t, "mirrored", name, `{"_id":"a","zip":"01067","n":{"$numberLong":"1"},"at":{"$date":"2026-01-01T00:00:00Z"}}`)
			r, state, password := rig.New(t, nil, nil, &program), t.TempDir(), rig.File(t, "password", cluster.DatabasePassword)
			move := func(table string, flags ...string) rig.Ran {
				target := fmt.Sprintf("postgresql://%s@%s/%s/%s", cluster.DatabaseUser, pg.Addr(), database, table)
				return r.Weft(t, append(append(strings.Fields(way), urlOf(s), target, "--writer=password=file:"+password, "--state-dir", state), flags...)...)
			}
			has := func(want, value, table string) {
				t.Helper()
				rows, err := pg.Query(t.Context(), database, "SELECT string_agg("+value+", ' ' ORDER BY _id) FROM "+table)
				if must(t, err); *rows[0][0] != want {
					t.Errorf("%s is %s, want %s", value, *rows[0][0], want)
				}
			}
			columns := func(typeOfN string) string {
				return fmt.Sprintf(`--reader=column=["_id","zip",{"name":"n","type":%q},{"name":"at","type":"timestamp"}]`, typeOfN)
			}
			for range 2 {
				for _, ran := range []rig.Ran{move("fields", columns("bigint")), move("documents")} {
					if ran.Want(t, 0); name != "copied" && strings.Contains(ran.Stderr, "WARN") {
						t.Errorf("a healthy sync warns:\n%s", ran.Stderr)
					}
				}
			}

			open(t, "mirrored", name, `{"_id":"b","zip":10115,"n":"2","at":"2026-01-01T02:00:00+01:00","agent":"bot\u0000"}`)
			move("fields", columns("bigint")).Want(t, 0)
			has("01067/1/0 10115/2/1", "concat(zip, '/', n, '/', extract(hour FROM at))", "fields")
			move("documents").Want(t, 0, "U+FFFD", `{"_id":"b"}`)
			has("01067 10115bot\ufffd", "concat(_document->>'zip', _document->>'agent')", "documents")
			if name != "copied" {
				move("documents").Want(t, 0, "0 updated")
			}
			move("texts", "--type", "column _document=text").Want(t, 0)
			has("false true", `(strpos(_document, 'bot\u0000') > 0)::text`, "texts")

			open(t, "mirrored", name, `{"_id":"c","n":{"from":3}}`)
			ran := move("fields", columns("bigint"))
			ran.Want(t, max(ran.Code, 1), "the type string takes every value")
			move("fields", columns("string")).Want(t, 0)
			has(`1 2 {"from":3}`, "n", "fields")
		})
	}
}

func TestReplacedBytesAreCounted(t *testing.T) {
	s := open(t, "mixed", "bytes", `{"v":"\\ufffd"}`)
	_, err := s.collection.InsertOne(t.Context(), bson.M{"v": bson.A{"a\xff"}})
	must(t, err)
	rig.New(t, nil, nil, &program).Weft(t, "copy", urlOf(s), "-", "--state-dir", t.TempDir()).Want(t, 0, "1 value", "no UTF-8")
}
