package client_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/plugins"
)

const testSite = `{"connections": {
	"shop": {"url": "mysql://etl@db1/shop", "password": "${env:SHOP}"},
	"db1": {"url": "mysql://etl@db1", "password": "${env:SHOP}"},
	"dwh": {"url": "postgresql://etl@pg1/dwh", "password": "file:/etc/dwh", "parameter": {"tls": {"mode": "verify-full"}}},
	"ora": {"url": "oracle://scott@ora1/svc", "password": "${env:X}"},
	"mssql": {"url": "jdbc:sqlserver://ms1;databaseName=erp;user=etl", "password": "${env:X}"},
	"ods": {"url": "jdbc:hive2://hs2:10000/ods", "password": "${env:X}", "parameter": {"username": "etl"}},
	"partner": {"url": "sftp://etl@files/out", "parameter": {"privateKey": "file:/etc/key"}},
	"search": {"url": "elasticsearch+https://es1:9200", "parameter": {"apiKey": "${env:X}"}},
	"lake": {"url": "hdfs://ns1/lake"}}}`

// offline returns a client that connects to nothing when it builds a copy, because it has all passwords.
func offline(t *testing.T, site string, own ...plugins.Plugin) (*client.Client, error) {
	t.Helper()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "weft-site.json"), []byte(site), 0o600); err != nil {
		t.Fatal(err)
	}
	return client.New(client.Options{Plugins: own,
		Environ: []string{"HOME=" + dir, "WEFT_CONF_DIR=" + dir, "USER=me", "WEFT_SOURCE_PASSWORD=a", "WEFT_TARGET_PASSWORD=b"}})
}

func siteClient(t *testing.T, own ...plugins.Plugin) *client.Client {
	t.Helper()
	c, err := offline(t, testSite, own...)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// partOf returns a member of the job's content, or its setting, as JSON with sorted keys and without quotes.
func partOf(t *testing.T, built *client.Copy, key string) string {
	t.Helper()
	var file struct {
		Job struct {
			Content []map[string]any
			Setting any
		}
	}
	if err := json.Unmarshal(built.Text, &file); err != nil {
		t.Fatalf("%v\n%s", err, built.Text)
	}
	file.Job.Content[0]["setting"] = file.Job.Setting
	text, _ := json.Marshal(file.Job.Content[0][key])
	return strings.NewReplacer(`\"`, `"`, `"`, "", `\u0026`, "&", `\u003e`, ">", "password\":\"${env:WEFT_SOURCE_PASSWORD}", "ASKS", "password\":\"${env:WEFT_TARGET_PASSWORD}", "ASKS").Replace(string(text))
}

func TestURLsOfSources(t *testing.T) {
	c := siteClient(t)
	for _, tt := range []struct{ source, reader, tables string }{
		{"mysql://etl@db1/shop", "{name:mysql,parameter:{ASKS,url:mysql://db1/shop,username:etl}}", "[{match:*}]"},
		{"mariadb://db1:3307,db2/shop/a.b%20c?useSSL=false", "{name:mysql,parameter:{ASKS,table:`a.b c`,url:mariadb://db1:3307,db2/shop?useSSL=false,username:me}}", "null"},
		{"jdbc:mysql://[::1]:3306/shop/orders?user=etl", "{name:mysql,parameter:{ASKS,table:orders,url:jdbc:mysql://[::1]:3306/shop?user=etl,username:etl}}", "null"},
		{"postgres://a%40b@h/db/sales.Orders", "{name:postgresql,parameter:{ASKS,table:sales.Orders,url:postgres://h/db,username:a@b}}", "null"},
		{`postgresql://u@h/db/sales/"a.b"`, `{name:postgresql,parameter:{ASKS,table:sales."a.b",url:postgresql://h/db,username:u}}`, "null"},
		{"postgresql://u@h/db/sales/", "{name:postgresql,parameter:{ASKS,url:postgresql://h/db,username:u}}", "[{match:*,schema:sales}]"},
		{"dwh/sales.*", "{connection:dwh,name:postgresql}", "[{match:*,schema:sales}]"},
		{"ora/hr/", "{connection:ora,name:oracle}", "[{match:*,schema:HR}]"},
		{`ora/hr."Emp"`, `{connection:ora,name:oracle,parameter:{table:HR."Emp"}}`, "null"},
		{"jdbc:oracle:thin:@//h:1521/svc?user=scott", "{name:oracle,parameter:{ASKS,url:jdbc:oracle:thin:@//h:1521/svc?user=scott,username:scott}}", "[{match:*}]"},
		{"sqlserver://u@h/erp/dbo.orders", "{name:sqlserver,parameter:{ASKS,table:dbo.orders,url:sqlserver://h/erp,username:u}}", "null"},
		{"mssql/orders", "{connection:mssql,name:sqlserver,parameter:{table:orders}}", "null"},
		{"db1/shop/orders", "{connection:db1,name:mysql,parameter:{database:shop,table:orders}}", "null"},
		{"sqlite:/data/shop.db", "{name:sqlite,parameter:{url:sqlite:/data/shop.db}}", "[{match:*}]"},
		{"sqlite:shop.db/orders", "{name:sqlite,parameter:{table:orders,url:sqlite:shop.db}}", "null"},
		{"hive://ods", "{name:hive,parameter:{database:ods}}", "[{match:*}]"},
		{"hive://m1:9083,m2:9083/ods/orders", "{name:hive,parameter:{database:ods,metastore:thrift://m1:9083,thrift://m2:9083,table:orders}}", "null"},
		{"ods/orders", "{connection:ods,name:hive,parameter:{table:orders}}", "null"},
		{"elasticsearch://es1:9200/logs", "{name:elasticsearch,parameter:{address:http://es1:9200,index:logs}}", "null"},
		{"search", "{connection:search,name:elasticsearch}", "[{match:*}]"},
		{"orders.csv.gz", "{name:csv,parameter:{infer:true,path:[orders.csv.gz]}}", "null"},
		{"lake/2026/", "{connection:lake,name:csv,parameter:{infer:true,path:[hdfs://ns1/lake/2026/]}}", "[{match:*}]"},
		{"ftp://h/pub/a.csv", "{name:ftp,parameter:{host:h,infer:true,path:[/pub/a.csv],username:anonymous}}", "null"},
		{"sftp://u@h:2222/in/a@b.csv", "{name:sftp,parameter:{host:h,infer:true,ASKS,path:[/in/a@b.csv],port:2222,username:u}}", "null"},
		{"partner/a.xlsx", "{connection:partner,name:sftp,parameter:{infer:true,path:[/out/a.xlsx]}}", "null"},
	} {
		built, err := c.BuildCopy(t.Context(), client.CopyOptions{Source: tt.source, Target: "dwh"})
		if err != nil {
			t.Errorf("%s: %v", tt.source, err)
			continue
		}
		if diff := cmp.Diff([]string{tt.reader, tt.tables}, []string{partOf(t, built, "reader"), partOf(t, built, "tables")}); diff != "" {
			t.Errorf("%s (-want +got):\n%s", tt.source, diff)
		}
	}
}

func TestFlagsAndTargets(t *testing.T) {
	c := siteClient(t)
	type o = client.CopyOptions
	for _, tt := range []struct {
		o
		part, want string
	}{
		{o{Source: "shop/Orders", Target: "dwh"}, "writer", "{connection:dwh,name:postgresql,parameter:{create:missing,table:orders}}"},
		{o{Source: "shop/orders", Target: "ora/hr/", As: "s_{table}", Mode: plugins.LoadReplace}, "writer",
			"{connection:ora,name:oracle,parameter:{create:missing,mode:staging,table:HR.S_ORDERS}}"},
		{o{Source: "shop", Target: "dwh/stage.s_{table}", Mode: plugins.LoadUpsert, Key: []string{"id"}, With: []string{"indexes"}}, "writer",
			"{connection:dwh,name:postgresql,parameter:{create:missing,createWith:[key,notNull,comments,indexes],table:stage.s_{table},updateKey:[id],writeMode:update}}"},
		{o{Source: "shop", Target: "hive://ods", Partition: []string{"dt=${today}"}, Format: "parquet"}, "writer",
			"{name:hive,parameter:{database:ods,fileType:parquet,partition:[dt=${today}],table:{table},writeMode:nonConflict}}"},
		{o{Source: "shop", Target: "hive://ods", Incremental: "id", Slots: 3}, "writer", "{name:hive,parameter:{database:ods,table:{table}}}"},
		{o{Source: "shop", Target: "hive://ods", Incremental: "id", Slots: 3}, "setting", "{requireEmptyTarget:true,speed:{channel:3}}"},
		{o{Source: "shop", Target: "dwh", Mode: plugins.LoadAppend, Backend: client.YARN, Setting: []string{"errorLimit.record=5", "verify=checksum"}}, "setting",
			"{errorLimit:{record:5},speed:{channel:8},verify:checksum}"},
		{o{Source: "shop", Target: "lake"}, "writer", "{connection:lake,name:hdfs,parameter:{fileType:parquet,path:hdfs://ns1/lake/{table},writeMode:nonConflict}}"},
		{o{Source: "shop/orders", Target: "lake", Format: "orc", Writer: []string{"orc.bloomFilters=id", "maxFileSize=1000000"}}, "writer",
			"{connection:lake,name:hdfs,parameter:{fileType:orc,maxFileSize:1000000,orc:{bloomFilters:id},path:hdfs://ns1/lake/orders,writeMode:nonConflict}}"},
		{o{Source: "shop/orders", Target: "hdfs:///o", Writer: []string{"hadoopConfig.dfs.replication=2"}, Mode: plugins.LoadAppend}, "writer",
			"{name:hdfs,parameter:{fileType:parquet,hadoopConfig:{dfs.replication:2},path:hdfs:///o}}"},
		{o{Source: "shop", Target: "./out/{table}.jsonl.gz"}, "writer",
			"{name:txtfile,parameter:{compress:gzip,path:./out/,rowFormat:json,singleFile:{table}.jsonl.gz,writeMode:nonConflict}}"},
		{o{Source: "shop/orders", Target: "hbase://zk:2181/ns", Key: []string{"a", "b"}, Writer: []string{"family=f"}}, "writer",
			"{name:hbase,parameter:{family:f,hbaseConfig:{hbase.zookeeper.quorum:zk:2181},rowkeyColumn:$(a)_$(b),table:ns:orders}}"},
		{o{Source: "shop", Target: "dwh", Tables: []string{"a,order*", `t_\d{1,2}`, "users"}, Exclude: []string{"*_old"}, Drop: []string{"users.pw"}}, "tables",
			`[{match:.*_old,skip:true},{match:users,transform:{drop:[pw]}},{match:[a,order.*,t_\\d{1,2}]}]`},
		{o{Source: "shop", Target: "dwh/orders", Tables: []string{"orders_[0-31]"}, Merge: true}, "tables", "[{as:orders,match:orders_[0-31]}]"},
		{o{Source: "mssql", Target: "dwh/new", Tables: []string{"orders"}}, "tables", "[{match:orders}]"},
		{o{Source: "shop/orders", Target: "dwh", Where: "id > 5", Incremental: "id", After: "7"}, "reader",
			"{connection:shop,name:mysql,parameter:{increColumn:id,startLocation:7,table:orders,where:id > 5}}"},
		{o{Source: "a.csv", Target: "dwh", Where: "id > 5", Mask: []string{"phone"}, Columns: []string{"b=id = 1"}}, "transform", "{columns:{b:id = 1,phone:mask(`phone`)},where:id > 5}"},
		{o{Source: "lake/orders", Target: "dwh/orders", Reader: []string{"header=false", "nullValues=NA,-", "fieldDelimiter=,"}}, "reader",
			"{connection:lake,name:csv,parameter:{fieldDelimiter:,,header:false,infer:true,nullValues:[NA,-],path:[hdfs://ns1/lake/orders]}}"},
	} {
		built, err := c.BuildCopy(t.Context(), tt.o)
		if err != nil {
			t.Errorf("%+v: %v", tt.o, err)
		} else if got := partOf(t, built, tt.part); got != tt.want {
			t.Errorf("%s to %s:\n got %s\nwant %s", tt.Source, tt.Target, got, tt.want)
		}
	}
}

// said returns all texts of an error.
func said(err error) string {
	e, ok := errors.AsType[*client.Error](err)
	if !ok {
		return fmt.Sprint(err)
	}
	text := e.Message + " " + e.Hint
	for _, d := range e.Diagnostics {
		text += " " + d.Text + " " + d.Source
	}
	return text
}

func TestCopiesThatAreRefused(t *testing.T) {
	c := siteClient(t)
	type o = client.CopyOptions
	for _, tt := range []struct {
		o
		want string
	}{
		{o{Source: "mysql://etl:hunter2@db1/shop", Target: "dwh"}, "WEFT_SOURCE_PASSWORD"},
		{o{Source: "mysql://etl:hunter2/x#@db1/shop", Target: "dwh"}, "has a password"},
		{o{Source: "mysql://e@corp:hunter2@db1/shop", Target: "dwh"}, "has a password"},
		{o{Source: "etl:hunter2@db1/shop", Target: "dwh"}, "has a password"},
		{o{Source: "shop", Target: "jdbc:postgresql://h/db?password=hunter2"}, "WEFT_TARGET_PASSWORD"},
		{o{Source: "jdbc:sqlserver://h;user=a;password={hunter2}", Target: "dwh"}, "has a password"},
		{o{Source: "jdbc:oracle:thin:scott/hunter2@//h/svc", Target: "dwh"}, "has a password"},
		{o{Source: "shop", Target: "dwh", Writer: []string{"password=hunter2"}}, "clear text"},
		{o{Source: "shop", Target: "dwh", Writer: []string{"password=${pw}"}, Params: map[string]string{"pw": "hunter2"}}, "clear text"},
		{o{Source: "sftp://u@h/a.csv", Target: "dwh", Reader: []string{"passphrase=hunter2"}}, "clear text"},
		{o{Source: "shop", Target: "dwh", Writer: []string{"password:hunter2"}}, "KEY=VALUE"},
		{o{Source: "shop", Target: "dwhh/orders"}, `did you mean "dwh"`},
		{o{Source: "msyql://h/db", Target: "dwh"}, `did you mean "mysql"`},
		{o{Source: "shop", Target: "dwh/orders"}, "the source has many"},
		{o{Source: "shop", Target: "all.csv"}, "the source has many"},
		{o{Source: "shop", Target: "dwh", Merge: true}, "has no name"},
		{o{Source: "shop/orders", Target: "dwh", Exclude: []string{"a"}}, "it is one table"},
		{o{Source: "shop/orders", Target: "dwh/a", As: "b"}, "already names a table"},
		{o{Source: "shop/orders/x", Target: "dwh"}, "more parts"},
		{o{Source: "./in/*.csv", Target: "dwh"}, "gives its table no name"},
		{o{Source: "shop", Target: "dwh", Tables: []string{"a,"}}, "is empty"},
		{o{Source: "shop", Target: "dwh", Tables: []string{"a"}, Mask: []string{"users.phone"}}, "add --table users"},
		{o{Source: "shop", Target: "kafka://broker:9092", Partition: []string{"dt=1"}}, "has no partitions"},
		{o{Source: "shop/orders", Target: "./a/", Format: "parquet", Partition: []string{"city", "dt=1"}}, "follows one without"},
		{o{Source: "shop/orders", Target: "./a/", Format: "csv", Mode: plugins.LoadSync, By: []string{"log"}}, "must have types"},
		{o{Source: "shop", Target: "dwh", Format: "orc"}, "no formats"},
		{o{Source: "shop", Target: "hive://ods", Mode: plugins.LoadUpsert}, "--append or --replace"},
		{o{Source: "shop/orders", Target: "a.csv", Mode: plugins.LoadAppend}, "cannot append"},
		{o{Source: "shop/orders", Target: "./a/", Format: "sequence"}, "not sequence"},
		{o{Source: "shop/orders", Target: "a.csv", Format: "orc"}, "extension means csv"},
		{o{Source: "a.csv", Target: "dwh", Incremental: "id"}, "cannot find new rows"},
		{o{Source: "shop/orders", Target: "dwh", Reader: []string{"wehre=1"}}, `did you mean "where"`},
	} {
		_, err := c.BuildCopy(t.Context(), tt.o)
		if text := said(err); !strings.Contains(text, tt.want) || strings.Contains(text, "hunter2") {
			t.Errorf("%s to %s: got %q, want %q", tt.Source, tt.Target, text, tt.want)
		}
	}
}

// Positions depend on the name.
func TestNameOfACopyIsStable(t *testing.T) {
	c := siteClient(t)
	for _, o := range []client.CopyOptions{
		{Source: "shop", Target: "hive://ods", Partition: []string{"dt=2026-03-01"}},
		{Source: "shop/orders", Target: "ods/orders", Partition: []string{"dt=2026-03-02"}, Slots: 5},
		{Source: "jdbc:mysql://db1:3306/shop?user=other", Target: "hive://ods", Tables: []string{"orders"}, Backend: client.YARN},
		{Source: "db1/shop", Target: "ods"},
	} {
		if built, err := c.BuildCopy(t.Context(), o); err != nil || built.Name != "shop-to-hive" {
			t.Errorf("%+v: %+v, %v", o, built, err)
		}
	}
}

// Neither a job nor one of its rules can send the secret of a connection to another server.
func TestAddressOfAConnectionIsFixed(t *testing.T) {
	c := siteClient(t)
	sql := []string{`"url": "x"`, `"jdbcUrl": "x"`, `"host": "x"`, `"port": 1`, `"connection": [{"jdbcUrl": "x"}]`, `"tls": {"mode": "off"}`, `"user": "x"`}
	for name, settings := range map[string][]string{"shop": sql, "dwh": sql, "ora": sql, "mssql": sql,
		"ods":     {`"jdbcUrl": "x"`, `"metastore": "x"`, `"hadoopConfig": {}`, `"defaultFS": "x"`, `"username": "x"`},
		"search":  {`"address": "x"`, `"endpoint": "x"`, `"hosts": "x"`, `"pathPrefix": "x"`, `"tls": {"mode": "required"}`},
		"partner": {`"host": "x"`, `"port": 1`, `"protocol": "ftp"`, `"hostKey": "any"`, `"knownHosts": "x"`},
	} {
		for _, setting := range settings {
			plain := fmt.Sprintf(`{"connection": %q}`, name)
			changed := fmt.Sprintf(`{"connection": %q, "parameter": {%s}}`, name, setting)
			for want, contents := range map[string][]string{
				"cannot be set here": {`"writer": {"name": "null"}, "reader": ` + changed, `"reader": {"name": "stream"}, "writer": ` + changed},
				"a rule cannot change": {
					`"reader": ` + plain + `, "writer": {"name": "null"}, "tables": [{"match": "*", "reader": {` + setting + `}}]`,
					`"reader": {"connection": "shop"}, "writer": ` + plain + `, "tables": [{"match": "*", "writer": {` + setting + `}}]`},
			} {
				for _, content := range contents {
					_, err := c.Load("job.json", client.LoadOptions{Text: []byte(`{"weft": 1, "job": {"content": [{` + content + `}]}}`)})
					if !strings.Contains(said(err), want) {
						t.Errorf("%s: %s", content, said(err))
					}
				}
			}
		}
	}
	for reader, want := range map[string]string{
		`{"connection": "shop", "name": "sftp", "parameter": {"host": "x"}}`: "is one of mysql",
		`{"connection": "shpo"}`:                                 `did you mean "shop"`,
		`{"name": "mysql", "parameter": {"connection": "shop"}}`: `stands beside "parameter"`,
	} {
		_, err := c.Load("job.json", client.LoadOptions{Text: []byte(`{"weft": 1, "job": {"content": [{"writer": {"name": "null"}, "reader": ` + reader + `}]}}`)})
		if !strings.Contains(said(err), want) {
			t.Errorf("%s: %s", reader, said(err))
		}
	}
}

func TestConnectionsThatAreRefused(t *testing.T) {
	for connection, want := range map[string]string{
		`"a": {"url": "mysql://u:hunter2@h/db"}`:                             "the URL has a password",
		`"a": {"url": "mysql://u@h/db", "password": "hunter2"}`:              "clear text",
		`"a": {"url": "mysql://u@h/db", "pasword": "hunter2"}`:               "unknown option",
		`"a": {"url": "opensearch://h", "parameter": {"apiKey": "hunter2"}}`: "clear text",
		`"a": {"url": "mysql://u@h/db/orders"}`:                              "must end with",
		`"a": {"url": "redis://h"}`:                                          "no plugin",
		`"a": {"description": "x"}`:                                          `"url" is missing`,
		`"a.b": {"url": "hive://ods"}`:                                       "only letters",
	} {
		c, err := offline(t, `{"connections": {`+connection+`}}`)
		if err == nil {
			_, err = c.BuildCopy(t.Context(), client.CopyOptions{Source: "a", Target: "hive://ods"})
		}
		if text := said(err); !strings.Contains(text, want) || strings.Contains(text, "hunter2") && want != "unknown option" {
			t.Errorf("%s: got %q, want %q", connection, text, want)
		}
	}
}

type queueConfig struct {
	Broker string `json:"broker"`
	Topic  string `json:"topic"`
}

func (*queueConfig) Validate() []plugins.Finding { return nil }

func TestURLsOfAnotherModule(t *testing.T) {
	c := siteClient(t, plugins.Plugin{Name: "queue",
		NewWriterConfig: func() plugins.Config { return new(queueConfig) },
		NewWriter:       func(plugins.Config, plugins.Setup) (plugins.Writer, error) { return nil, errors.ErrUnsupported },
		URLs: &plugins.URLs{Schemes: []string{"queue"}, ServerKeys: []string{"broker"}, Locate: func(r plugins.URLRequest) (plugins.Address, error) {
			return plugins.Address{Settings: plugins.Settings{"broker": strings.TrimPrefix(r.URL, "queue://"), "topic": r.Table},
				Modes: map[plugins.LoadMode]plugins.Settings{plugins.LoadAppend: nil}}, nil
		}}})
	o := client.CopyOptions{Source: "shop/orders", Target: "queue://b1"}
	if _, err := c.BuildCopy(t.Context(), o); !strings.Contains(said(err), "it takes --append") {
		t.Error(said(err))
	}
	o.Mode = plugins.LoadAppend
	built, err := c.BuildCopy(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	if got := partOf(t, built, "writer"); got != "{name:queue,parameter:{broker:b1,topic:orders}}" {
		t.Error(got)
	}
}
