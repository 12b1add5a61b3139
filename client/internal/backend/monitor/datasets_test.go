package monitor

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/all"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// No server listens: plugins name their data sets from their settings.
func TestEachPluginNamesItsDatasets(t *testing.T) {
	noEnv := func(string) (string, bool) { return "", false }
	files := hadoop.NewFileSystems(noEnv, login.NewSource(login.Options{Env: noEnv}))
	defer files.Close()
	registry, err := plugins.NewRegistry(all.List(all.Needs{Files: files.Opener, Metastore: files.Metastore, HiveServer: files.HiveServer, HBase: files.HBase})...)
	if err != nil {
		t.Fatal(err)
	}
	const account = `"username": "etl", "password": "secret"`
	for _, c := range []struct{ plugin, config, reader, writer, want string }{
		{"mysql", account + `, "url": "jdbc:mysql://localhost/shop", "table": "t"`, "", "", "mysql://localhost:3306 shop.t"},
		{"postgresql", account + `, "url": "jdbc:postgresql://localhost/shop?currentSchema=s", "table": "t"`, "", "", "postgres://localhost:5432 shop.s.t"},
		{"sqlserver", account + `, "url": "jdbc:sqlserver://localhost;databaseName=shop", "table": "shop..t"`, "", "", "mssql://localhost:1433 shop.dbo.t"},
		{"oracle", account + `, "url": "jdbc:oracle:thin:@//localhost:1521/orcl", "table": "t"`, "", "", "oracle://localhost:1521 orcl.ETL.T"},
		{"sqlite", `"url": "jdbc:sqlite:/data/x.db", "table": "t"`, "", "", "sqlite:///data/x.db t"},
		{"hive", `"metastore": "thrift://localhost:1", "table": "ods.t"`, "", "", "hive://localhost:1 ods.t"},
		{"hbase", `"hbaseConfig": {"hbase.zookeeper.quorum": "localhost:1,localhost:2"}, "table": "n:t"`, `, "column": [{"name": "f:a", "type": "string"}]`,
			`, "rowkey": "$(a)", "family": "f"`, "hbase://localhost:1 n:t"},
		{"elasticsearch", `"address": "localhost:1", "index": "t"`, "", "", "elasticsearch://localhost:1 t"},
		{"hdfs", `"fileType": "parquet", "column": [{"name": "a", "type": "string"}]`, `, "path": "hdfs://localhost:1/data/t/*.parquet"`, `, "path": "hdfs://localhost:1/data/t"`, "hdfs://localhost:1 /data/t"},
		{"ftp", account + `, "protocol": "ftp", "host": "localhost", "path": "/data/t"`, "", "", "ftp://localhost:21 /data/t"},
	} {
		spec := &job.Spec{Dialect: plugins.DialectNative, Setting: siteconf.New().Setting(),
			Reader: job.Side{Plugin: c.plugin, Config: []byte("{" + c.config + c.reader + "}")},
			Writer: job.Side{Plugin: c.plugin, Config: []byte("{" + c.config + c.writer + "}")}}
		d := describe(spec, registry, "r", nil)
		var got []string
		for _, one := range append(d.inputs, d.outputs...) {
			got = append(got, fmt.Sprint(one["namespace"], " ", one["name"]))
		}
		if len(got) != 2 || got[0] != c.want || got[1] != c.want {
			_, readerErr := spec.NewReader(registry, "r", nil, nil)
			_, writerErr := spec.NewWriter(registry, "r", nil, nil)
			t.Errorf("%s: %q, want %s twice; %v; %v", c.plugin, got, c.want, readerErr, writerErr)
		}
	}
}
