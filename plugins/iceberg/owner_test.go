//go:build long

package iceberg_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

// declare gives the table a new schema, as its owner would. The fields are JSON.
func (tb *table) declare(identifier string, fields ...string) {
	askCatalog(tb.t, "POST", "/v1/namespaces/"+strings.Replace(tb.name, ".", "/tables/", 1), fmt.Sprintf(`{"requirements":[],"updates":[
		{"action":"add-schema","schema":{"type":"struct","identifier-field-ids":[%s],"fields":[%s]}},{"action":"set-current-schema","schema-id":-1}]}`,
		identifier, strings.Join(fields, ",")))
}

// declares expects the fields in the form "name type", with ! if they are required, * in the identifier, and =DEFAULT.
func (tb *table) declares(want string) {
	tb.t.Helper()
	m := tb.metadata()
	s := m.Get("schemas.#(schema-id==" + m.Get("current-schema-id").Raw + ")")
	var got []string
	for _, f := range s.Get("fields").Array() {
		text := f.Get("name").Str + " " + f.Get("type").Str
		if f.Get("required").Bool() {
			text += "!"
		}
		if s.Get("identifier-field-ids.#(==" + f.Get("id").Raw + ")").Exists() {
			text += "*"
		}
		if value := f.Get("write-default"); value.Exists() {
			text += "=" + value.String()
		}
		got = append(got, text)
	}
	if strings.Join(got, ", ") != want {
		tb.t.Fatalf("the table has %s, want %s", strings.Join(got, ", "), want)
	}
}

const requiredID, requiredV = `{"id":1,"name":"id","type":"long","required":true}`, `{"id":2,"name":"v","type":"string","required":true}`

func TestDefaultsFillTheColumnsThatTheSourceLacks(t *testing.T) {
	tb := newTable(t, `create 2, {"id!":"long","v":"string","region!":"string","price":"decimal(5,2)"}`, `partition "truncate[2]", "region"`)
	tb.declare("", requiredID, `{"id":2,"name":"v","type":"string","required":false}`,
		`{"id":3,"name":"region","type":"string","required":true,"write-default":"north"}`,
		`{"id":4,"name":"price","type":"decimal(5,2)","required":false,"write-default":"1.50"}`)
	tb.java(`rows [1,"old","south",null]`, "commit")
	u := syncrig.New(t, &program, tb.url(), "--writer=schemaChange=add")
	remake(u, "id INTEGER PRIMARY KEY, v TEXT, more TEXT", "(1, 'a', 'x'), (2, 'b', 'y')")
	u.Sync(takeOver).Want(t, 0)
	tb.javaFinds(`[1,"a","south",null,"x"]`, `[2,"b","north","1.50","y"]`)
	tb.declares("id long!, v string, region string!=north, price decimal(5, 2)=1.50, more string")
}

func TestOwnersIdentifierAndRequiredFieldsStay(t *testing.T) {
	tb := newTable(t)
	u := syncrig.New(t, &program, tb.url())
	remake(u, "id INTEGER PRIMARY KEY, v TEXT, n TEXT", "(1, 'a', '1')")
	u.Sync().Want(t, 0)
	tb.declare("2", requiredID, requiredV, `{"id":3,"name":"n","type":"string","required":true}`)
	for range 2 {
		u.Sync().Want(t, 0)
		tb.declares("id long!, v string!*, n string!")
	}
	u.Sync("--dry-run").Want(t, 0, "has the identifier (v)")

	remake(u, "id INTEGER PRIMARY KEY, v TEXT, n INTEGER", "(1, 'a', 1), (2, 'b', 2)")
	u.Sync().Want(t, 0)
	tb.declares("id long!, v string!*, n long!")
	u.Exec("INSERT INTO t VALUES (3, 'c', NULL)")
	u.Fails("dirty")
	tb.has(`[1,"a",1]`, `[2,"b",2]`)

	remake(u, "id INTEGER PRIMARY KEY, n INTEGER", "(1, 1)")
	u.Fails("cannot keep the identifier (v)")
	tb.declares("id long!, v string!*, n long!")
	u.Sync(rebuild).Want(t, 0, "does not keep the identifier (v)")
	tb.declares("id long!*, v string, n long!")
}

func TestRebuildNamesAllThatItWouldLose(t *testing.T) {
	tb := newTable(t, createPairs, `rows [1,"1"]`, "commit", `branch "audit"`)
	tb.declare("", `{"id":1,"name":"id","type":"long","required":false}`, `{"id":2,"name":"v","type":"string","required":false,"write-default":"none"}`)
	u := syncrig.New(t, &program, tb.url(), "--type=v=long")
	remake(u, "id INTEGER, v INTEGER", "(1, 1)")
	const lost = `the default \"none\" of \"v\", and the column \"v\" in the branch audit`
	u.Sync(takeOver).Want(t, 0, "--rebuild t. The table then loses "+lost)
	tb.declares("id long, v string=none")
	u.Sync(rebuild).Want(t, 0, "does not keep "+lost)
	tb.declares("id long, v long")
}

func TestCheckNamesWhatWeftDoesNotApply(t *testing.T) {
	tb := newTable(t, createPairs, `set "write.format.default", "orc"`)
	askCatalog(t, "POST", "/v1/namespaces/"+strings.Replace(tb.name, ".", "/tables/", 1), `{"requirements":[],"updates":[
		{"action":"add-sort-order","sort-order":{"order-id":1,"fields":[{"source-id":2,"transform":"identity","direction":"asc","null-order":"nulls-first"}]}},
		{"action":"set-default-sort-order","sort-order-id":-1}]}`)
	source, file := pairs(t, `[1,"a"]`), t.TempDir()+"/job.json"
	tb.copyFrom(source, "--dry-run").Want(t, 0, "sort order by (v)", "write.format.default=orc")
	u := syncrig.New(t, &program, tb.url())
	u.Call("copy", "--save="+file).Want(t, 0)
	rig.New(t, nil, nil, &program).Weft(t, "check", "--connect", file).Want(t, 0, "sort order by (v)", "write.format.default=orc")
	if ran := tb.copyFrom(source); ran.Code != 0 || strings.Contains(ran.Stderr, "WARN") {
		t.Errorf("exit code %d, want no warning:\n%s", ran.Code, ran.Stderr)
	}
}
