package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/weft-hadoop/weft/test/cluster"
)

var _ = register("elasticsearch", elasticsearchCases)

const benchIndex = `{"mappings":{"properties":{"id":{"type":"long"},"user_id":{"type":"long"},"status":{"type":"long"},"created_at":{"type":"date"},
	"amount":{"type":"double"},"city":{"type":"keyword"},"name":{"type":"keyword"},"remark":{"type":"keyword"}}}}`

// elasticsearchCases move the benchmark table into an index and out of it.
func elasticsearchCases(ctx context.Context, p *place) ([]testCase, error) {
	rows := min(p.rows, 300_000)
	server, err := cluster.StartSearchForBenchmark(ctx, cluster.Elasticsearch8)
	if err != nil {
		return nil, err
	}
	p.closeAfterSuite(server)
	curl, err := cluster.Program(ctx, "curl", "curl")
	if err != nil {
		return nil, err
	}
	file, err := p.textFile(rows)
	if err != nil {
		return nil, err
	}
	requests, err := p.bulkFiles(file)
	if err != nil {
		return nil, err
	}
	url, args := "http://"+server.Addr+"/bench", []string{curl}
	for _, name := range requests {
		args = append(args, "-sSf", "-H", "Content-Type: application/x-ndjson", "-H", "Expect:", "-X", "POST", "-T", name, url+"/_bulk?filter_path=errors", "--next")
	}
	args = append(args, "-sSf", "-X", "POST", url+"/_refresh") // as weft's commit does
	empty := func(ctx context.Context) error {
		_, err := server.Call(ctx, "DELETE", "/bench?ignore_unavailable=true", "")
		if err == nil {
			_, err = server.Call(ctx, "PUT", "/bench", benchIndex)
		}
		return err
	}
	index := func(more string) string {
		return fmt.Sprintf(`{"name":"elasticsearch","parameter":{"address":%q,"index":"bench",%s}}`, server.Addr, more)
	}
	bulk := testCase{name: "bulk", title: "prepared bulk requests by `curl`", rows: rows, before: empty, args: args}
	for range 2 { // warms up the JVM
		if _, err := p.measure(ctx, bulk); err != nil {
			return nil, err
		}
	}
	// weft runs first, so it does not profit from a server that still gets faster.
	return []testCase{
		{name: "load", title: "text to Elasticsearch", rows: rows, before: empty,
			reader: textReader("file://" + file), writer: index(`"idColumn":["id"]`), against: []string{"bulk"}},
		bulk,
		{name: "scroll", title: "Elasticsearch, scroll", rows: rows, needs: []string{"load"}, reader: index(`"scroll":true`), writer: nullWriter},
		{name: "read", title: "Elasticsearch, point in time", rows: rows, reader: index(`"scroll":false`), writer: nullWriter, against: []string{"scroll"}},
	}, nil
}

// bulkFiles writes the rows of a text file as bulk requests of about 5 MB.
func (p *place) bulkFiles(textFile string) (names []string, err error) {
	text, err := os.ReadFile(textFile)
	if err != nil {
		return nil, err
	}
	for lines := range slices.Chunk(slices.Collect(bytes.Lines(text)), 20_000) {
		var body []byte
		for _, line := range lines {
			v := bytes.Split(bytes.TrimSuffix(line, []byte("\n")), []byte("\t"))
			body = fmt.Appendf(body, `{"index":{"_id":%q}}`+"\n"+
				`{"id":%[1]s,"user_id":%s,"status":%s,"created_at":"%sT%sZ","amount":%s,"city":%q,"name":%q,"remark":%q}`+"\n",
				v[0], v[1], v[2], v[3][:10], v[3][11:], v[4], v[5], v[6], v[7])
		}
		name := filepath.Join(p.dir, fmt.Sprintf("bulk-%d.json", len(names)))
		if err := os.WriteFile(name, body, 0o600); err != nil {
			return nil, err
		}
		names = append(names, name)
	}
	return names, nil
}
