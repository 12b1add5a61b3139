//go:build long

package iceberg_test

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncContinuesRelease040(t *testing.T) {
	syncrig.ContinueRelease(t, &program, "table", storedTable,
		syncrig.Created, syncrig.TakenOver, syncrig.ByColumn, syncrig.Marked, syncrig.Large)
}

// storedTable keeps the schema, the properties and the rows. Manifests contain absolute paths, so Java writes the
// rows again, and its snapshot takes the place of the recorded one.
func storedTable(t *testing.T, _ string) syncrig.StoredTarget {
	tb := newTable(t)
	tables := "/v1/namespaces/" + strings.TrimSuffix(tb.name, ".t") + "/tables"
	metadata := func() gjson.Result { return askCatalog(t, "GET", tables+"/t", "").Get("metadata") }
	return syncrig.StoredTarget{
		Args: []string{tb.url()},
		Fill: func() {
			tb.java(`create 2, {"id":"long","v":"string","at":"timestamp"}`, `rows [9,"foreign",null]`, "commit")
		},
		Save: func() (records, rows string) {
			m := metadata()
			records = m.Get("{schemas,properties}|@pretty").Raw
			return strings.ReplaceAll(records, m.Get("current-snapshot-id").Raw, "{snapshot}"), strings.Join(tb.java("read"), ",")
		},
		Restore: func(records, rows string) {
			askCatalog(t, "POST", tables, `{"name":"t","schema":`+gjson.Get(records, "schemas.0").Raw+`}`)
			tb.java("rows "+rows, "commit")
			records = strings.ReplaceAll(records, "{snapshot}", metadata().Get("current-snapshot-id").Raw)
			for name, value := range gjson.Get(records, "properties").ForEach {
				tb.java("set " + name.Raw + ", " + value.Raw)
			}
		},
		Read: func() (rows []string) {
			for _, row := range tb.java("read") {
				if gjson.Get(row, "3").Value() == nil {
					rows = append(rows, gjson.Get(row, "0").Raw+"="+gjson.Get(row, "1").Str)
				}
			}
			return rows
		},
	}
}

func askCatalog(t *testing.T, method, path, body string) gjson.Result {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), method, lake.URL+path, strings.NewReader(body))
	must(t, err)
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	must(t, err)
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s %s: %v %s", method, path, err, answer)
	}
	return gjson.ParseBytes(answer)
}
