package targets

import (
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var (
	dayOfReferrals = column{name: "day", sqlType: "date", values: []string{"'2025-03-30'", "'2025-10-26'"}, spell: spellDate}
	referrals      = column{name: "referrals", sqlType: "integer", values: []string{"7", "2147483647"}, spell: spellNumber}
	fareOfTrip     = column{name: "fare", sqlType: "decimal(6,2)", values: []string{"12.50", "0.25"}, spell: spellNumber}
)

// The fields id and night of a table in Iceberg.
const firstIcebergFields = `{"id": 1, "name": "id", "type": "long", "required": true}, {"id": 2, "name": "night", "type": "long", "required": false}`

var ownersOfLakes = []ownerTable{
	// After referrer_daily of Wikimedia's analytics-refinery: comments, and a partition for each month. The sort order, the
	// properties, the tag and the branch are added.
	{name: "referrers", target: "iceberg", columns: []column{note, referrals, dayOfReferrals}, flags: []string{"--writer=schemaChange=add"},
		create: createInIceberg(`"schema": {"type": "struct", "fields": [` + firstIcebergFields + `,
			{"id": 3, "name": "note", "type": "string", "required": false, "doc": "the search engine"},
			{"id": 4, "name": "referrals", "type": "int", "required": false, "doc": "views that came from there"},
			{"id": 5, "name": "day", "type": "date", "required": false}]},
			"partition-spec": {"spec-id": 0, "fields": [{"source-id": 5, "field-id": 1000, "name": "day_month", "transform": "month"}]},
			"write-order": {"order-id": 1, "fields": [{"source-id": 3, "transform": "identity", "direction": "asc", "null-order": "nulls-first"}]},
			"properties": {"comment": "referrals by day", "write.parquet.compression-codec": "snappy", "write.merge.mode": "copy-on-write"}`)},
	// After nyc.taxis of the benchmark in iceberg-rust, whose amounts are doubles. The identifier, the buckets and the default are added.
	{name: "taxi trips", target: "iceberg", columns: []column{fareOfTrip, note}, flags: []string{"--writer=schemaChange=add"},
		create: createInIceberg(`"schema": {"type": "struct", "identifier-field-ids": [1], "fields": [` + firstIcebergFields + `,
			{"id": 3, "name": "fare", "type": "double", "required": false},
			{"id": 4, "name": "note", "type": "string", "required": false, "write-default": "N"}]},
			"partition-spec": {"spec-id": 0, "fields": [{"source-id": 1, "field-id": 1000, "name": "id_bucket", "transform": "bucket[4]"}]}`)},
	{name: "a required vendor", target: "iceberg", modes: []*mode{appending, syncing},
		create: createInIceberg(`"schema": {"type": "struct", "fields": [` + firstIcebergFields + `,
			{"id": 3, "name": "note", "type": "string", "required": false}, {"id": 4, "name": "vendor", "type": "long", "required": true}]}`),
		refuses: map[*mode]refusal{appending: lacksVendor, syncing: lacksVendor}},
	// After webrequest of Wikimedia's analytics-refinery: an external table of Parquet with comments. The buckets, the key and
	// the properties are added.
	{name: "web requests", target: "hive", modes: []*mode{appending, syncing},
		create: createInHive(`(id bigint COMMENT 'the number of the request', night bigint, note varchar(60) COMMENT 'the host',
			PRIMARY KEY (id) DISABLE NOVALIDATE NORELY) COMMENT 'requests' CLUSTERED BY (id) INTO 2 BUCKETS STORED AS PARQUET
			TBLPROPERTIES ('parquet.compression' = 'GZIP', 'team' = 'traffic')`)},
}

var lacksVendor = refusal{exit: 2, code: "E3007", words: `required column "vendor"`}

// createInIceberg takes members of the catalog's request for a new table. The table gets a tag and a branch.
func createInIceberg(members string) func(*play) func() []string {
	return func(p *play) func() []string {
		catalog := server(p.t, "Iceberg", cluster.BorrowIceberg)
		namespace, table := p.place.container(), p.place.table()
		tables := catalog.URL + "/v1/namespaces/" + namespace + "/tables"
		askCatalog(p, http.MethodPost, catalog.URL+"/v1/namespaces", fmt.Sprintf(`{"namespace": [%q]}`, namespace))
		askCatalog(p, http.MethodPost, tables, fmt.Sprintf(`{"name": %q, %s}`, table, members))
		dbrig.Must(catalog.Script(p.t.Context(), namespace+"."+table, "clear\ntag \"empty\"\nbranch \"audit\""))(p.t)
		return func() (lines []string) {
			m := askCatalog(p, http.MethodGet, tables+"/"+table, "").Get("metadata")
			current := m.Get("schemas.#(schema-id==" + m.Get("current-schema-id").Raw + ")")
			for _, f := range current.Get("fields").Array() {
				lines = append(lines, f.Raw)
			}
			for name, value := range m.Get("properties").Map() {
				if !strings.HasPrefix(name, "weft.") {
					lines = append(lines, name+"="+value.Str)
				}
			}
			slices.Sort(lines)
			return append(lines, current.Get("identifier-field-ids").Raw, m.Get("[table-uuid,location,refs.empty,refs.audit]").Raw,
				m.Get("[default-spec-id,partition-specs,default-sort-order-id,sort-orders]").Raw)
		}
	}
}

// askCatalog takes a conflict for a success, because the cells of a target share their namespace.
func askCatalog(p *play, method, url, body string) gjson.Result {
	request := dbrig.Must(http.NewRequestWithContext(p.t.Context(), method, url, strings.NewReader(body)))(p.t)
	request.Header.Set("Content-Type", "application/json")
	response := dbrig.Must(http.DefaultClient.Do(request))(p.t)
	defer response.Body.Close()
	answer := dbrig.Must(io.ReadAll(response.Body))(p.t)
	if response.StatusCode != http.StatusOK && response.StatusCode != http.StatusConflict {
		p.fail("the catalog refuses %s %s: %s", method, url, answer)
	}
	return gjson.ParseBytes(answer)
}

// createInHive takes what follows the name in CREATE EXTERNAL TABLE. The definition leaves out what each load changes.
func createInHive(clauses string) func(*play) func() []string {
	return func(p *play) func() []string {
		hive, name := p.site.hive(p.t), p.place.container()+"."+p.place.table()
		dbrig.Must(hive.Query(p.t.Context(), "CREATE EXTERNAL TABLE "+name+" "+clauses))(p.t)
		return func() (lines []string) {
			for _, printed := range dbrig.Must(hive.Query(p.t.Context(), "SHOW CREATE TABLE "+name))(p.t) {
				line := strings.Trim(printed[0], " ,)")
				if !strings.HasPrefix(line, "'transient_") && !strings.HasPrefix(line, "'weft.") {
					lines = append(lines, line)
				}
			}
			return lines
		}
	}
}
