package targets

import (
	"net/url"
	"strings"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

var ownersOfClickHouse = []ownerTable{
	{ // like otel_logs of the OpenTelemetry Collector
		name: "logs with a TTL", target: "clickhouse", modes: withoutUpsert,
		create: createInClickHouse(`CREATE TABLE {table} (id UInt64 CODEC(Delta, ZSTD(1)), night Int32 COMMENT 'of the load', note Nullable(String) CODEC(ZSTD(1)),
			seen DateTime MATERIALIZED toDateTime('2090-01-01') + night * 86400, next UInt64 ALIAS id + 1,
			INDEX of_note note TYPE bloom_filter(0.01) GRANULARITY 1, CONSTRAINT has_night CHECK night >= 0, PROJECTION nights (SELECT night, count() GROUP BY night))
			ENGINE = MergeTree PARTITION BY toDate(seen) ORDER BY (night, seen) TTL seen + INTERVAL 3 DAY SETTINGS ttl_only_drop_parts = 1 COMMENT 'logs'`),
		refuses: map[*mode]refusal{cdc: {exit: 2, code: "E3007", words: "needs a ReplacingMergeTree"}},
	},
	{ // like scores of Langfuse
		name: "versions by time", target: "clickhouse", modes: []*mode{firstCopy, replace, syncing, cdc},
		create: createInClickHouse(`CREATE TABLE {table} (id Int64, night Int32, note Nullable(String) CODEC(ZSTD(1)),
			event_ts DateTime64(3) MATERIALIZED now64(3), is_deleted UInt8 MATERIALIZED 0, INDEX of_id id TYPE bloom_filter(0.001) GRANULARITY 1)
			ENGINE = ReplacingMergeTree(event_ts, is_deleted) PARTITION BY night PRIMARY KEY intDiv(night, 2) ORDER BY (intDiv(night, 2), id)`),
	},
	{ // the same, but ORDER BY has the key only in an expression
		name: "versions without the key", target: "clickhouse", modes: []*mode{syncing, cdc},
		create: createInClickHouse(`CREATE TABLE {table} (id Int64, night Int32, note Nullable(String)) ENGINE = ReplacingMergeTree ORDER BY (night, intHash32(id))`),
		refuses: map[*mode]refusal{
			syncing: {exit: 2, code: "E3007", words: "ORDER BY (night, intHash32(id))"},
			cdc:     {exit: 2, code: "E3007", words: "ORDER BY (night, intHash32(id))"},
		},
	},
	{ // like otel_traces of the OpenTelemetry Collector, whose view notes the first and the last time of each trace
		name: "materialized view", target: "clickhouse", modes: withoutUpsert,
		create: createInClickHouse(`CREATE TABLE {table} (id Int64, night Int32, note Nullable(String)) ENGINE = MergeTree PARTITION BY night ORDER BY id`,
			`CREATE TABLE {table}_nights (id Int64, first Int32, last Int32) ENGINE = MergeTree ORDER BY (id, first)`,
			`CREATE MATERIALIZED VIEW {table}_view TO {table}_nights AS SELECT id, min(night) AS first, max(night) AS last FROM {table} GROUP BY id`),
		refuses: map[*mode]refusal{cdc: {exit: 2, code: "E3006", words: "materialized views"}},
	},
}

// createInClickHouse returns ownerTable.create. The definition has all objects whose names begin with that of the table.
func createInClickHouse(statements ...string) func(*play) func() []string {
	return func(p *play) func() []string {
		table := p.place.table()
		client := &cluster.ClickHouse{Addr: dbrig.Must(url.Parse(p.place.url))(p.t).Host}
		run := func(statement string) string {
			return dbrig.Must(client.Query(p.t.Context(), p.place.container(), strings.ReplaceAll(statement, "{table}", table)))(p.t)
		}
		for _, statement := range statements {
			run(statement)
		}
		return func() (lines []string) {
			for name := range strings.FieldsSeq(run("SHOW TABLES LIKE '{table}%'")) {
				for line := range strings.Lines(run("SHOW CREATE TABLE " + name + " FORMAT TSVRaw")) {
					lines = append(lines, strings.Trim(line, " ,\n"))
				}
			}
			return lines
		}
	}
}
