package mysql

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

func parseConfig(t *testing.T, text string) *Config {
	t.Helper()
	c := newConfig().(*Config)
	if err := json.Unmarshal([]byte(text), c); err != nil {
		t.Fatal(err)
	}
	return c
}

// Relatives of MySQL and the clusters that Connector/J knows are taken, too.
func TestSchemes(t *testing.T) {
	for _, scheme := range []string{"jdbc:mysql://", "JDBC:MySQL://", "mysql://", "jdbc:mariadb://", "jdbc:mysql:loadbalance://"} {
		got, err := parseURL(scheme + "a:1,b/d")
		if err != nil || len(got.Addresses) != 2 || got.Addresses[1] != "b:3306" {
			t.Errorf("%s: %v %v", scheme, got.Addresses, err)
		}
	}
	if _, err := parseURL("jdbc:oracle://h/db"); err == nil {
		t.Error("an URL of Oracle is taken")
	}
}

// FlinkX looks at startLocation only if there is an increColumn.
func TestStartLocationAlone(t *testing.T) {
	for dialect, want := range map[plugins.Dialect]plugins.Severity{
		plugins.DialectFlinkX: plugins.Warn, plugins.DialectDataX: plugins.Warn, plugins.DialectNative: plugins.Fail,
	} {
		c := newConfig().(*Config)
		c.DefaultsOf(dialect)
		if err := json.Unmarshal([]byte(`{"url": "mysql://h/d", "username": "u", "table": "t", "startLocation": "2"}`), c); err != nil {
			t.Fatal(err)
		}
		if found := c.Validate(); len(found) != 1 || found[0].Key != "startLocation" || found[0].Severity != want {
			t.Errorf("%s: %+v", dialect, found)
		}
	}
}

// A job as FlinkX's manual has it, and one as DataX's.
func TestOldJobs(t *testing.T) {
	flinkx := parseConfig(t, `{
		"column": [{"name": "id", "type": "bigint"}, {"name": "c", "value": "x"}, {"name": "at", "type": "timestamp", "format": "yyyy"}],
		"username": "dtstack", "password": "abc123", "where": "id > 1", "splitPk": "id", "fetchSize": 1024, "queryTimeOut": 1000,
		"connection": [{"jdbcUrl": ["jdbc:mysql://kudu3:3306/tudou?useSSL=false&zeroDateTimeBehavior=exception"], "table": ["kudu"]}],
		"customSql": "", "increColumn": "id", "startLocation": 100, "polling": false, "pollingInterval": 3000, "requestAccumulatorInterval": 2}`)
	if found := flinkx.Validate(); len(found) != 2 || found[0].Key != "column[2].format" || found[1].Key != "startLocation" {
		t.Errorf("%+v", found)
	}
	if flinkx.TLS.Mode != tlsconfig.Off || flinkx.ZeroDate != "error" || flinkx.StartLocation != "100" {
		t.Errorf("tls %s, zeroDate %s, start %s", flinkx.TLS.Mode, flinkx.ZeroDate, flinkx.StartLocation)
	}
	ends, _ := flinkx.endpoints()
	if diff := cmp.Diff([]sqlconn.Table{{Name: "kudu"}}, ends[0].Tables); diff != "" {
		t.Error(diff)
	}
	datax := parseConfig(t, `{
		"username": "root", "password": "root", "column": ["id", "name", "'const'", "now()", "1", "null"], "splitPk": "",
		"connection": [{"table": ["table_[0-1]", "other"], "jdbcUrl": ["jdbc:mysql://bad_ip:3306/database", "jdbc:mysql://127.0.0.1:3306/database"]},
			{"querySql": ["select db_id from on_line_db_info where db_id < 10;"], "jdbcUrl": ["jdbc:mysql://10.0.0.1/d"]}]}`)
	if found := datax.Validate(); len(found) != 0 {
		t.Errorf("%+v", found)
	}
	ends, _ = datax.endpoints()
	if len(ends) != 2 || len(ends[0].Tables) != 3 || len(ends[0].Targets) != 2 || len(ends[1].Queries) != 1 {
		t.Errorf("%+v", ends)
	}
	for text, want := range map[string]bool{"id": false, "`a b`": false, "名字": false, "'const'": true, "now()": true, "1": true, "null": true, "a+b": true, "x1": false} {
		if got := quotes.IsExpression(text); got != want {
			t.Errorf("%s is an expression: %t", text, got)
		}
	}
}

// Everything wrong is reported at once, each under its key.
func TestValidate(t *testing.T) {
	c := parseConfig(t, `{"connection": [{"jdbcUrl": "oracle:x", "table": ["a.b.c"]}, {"jdbcUrl": "jdbc:mysql://h/d"}],
		"column": ["id", "ID", "*", {"name": ""}, {"name": "k", "value": "1", "type": "blurb"}], "splitPk": "a, b", "zeroDate": "maybe",
		"protocol": "morse", "tls": {"mode": "full", "cert": "x"}, "startLocation": "5", "queryTimeOut": -1}`)
	got := make(map[string]bool)
	for _, f := range c.Validate() {
		if f.Severity == plugins.Fail {
			got[f.Key] = true
		}
	}
	want := []string{"connection[0].jdbcUrl[0]", "connection[0].table[0]", "connection[1].table", "username", "column[2]", "column[3]",
		"column[4]", "splitPk", "zeroDate", "protocol", "tls.mode", "tls.cert", "startLocation", "queryTimeOut"}
	for _, key := range want {
		if !got[key] {
			t.Errorf("nothing about %s", key)
		}
		delete(got, key)
	}
	if len(got) > 0 {
		t.Errorf("unexpected: %v", got)
	}
}

func TestParametersOfURL(t *testing.T) {
	c := parseConfig(t, `{"url": "jdbc:mysql://h/d?tinyInt1isBit=true&serverTimezone=Asia/Shanghai&useUnicode=true&frobnicate=1&zeroDateTimeBehavior=round&useSSL=true&connectTimeout=2500",
		"table": "t", "username": "u", "polling": true}`)
	var notes []string
	for _, f := range c.Validate() {
		notes = append(notes, f.Severity.String()+" "+f.Key+" "+strings.SplitAfter(f.Text, ":")[0])
	}
	want := []string{"NOTE url parameter frobnicate of the URL:", "NOTE url parameter servertimezone of the URL:", "NOTE url parameter tinyint1isbit of the URL:",
		"WARN polling a run reads what is there and ends; it does not poll"}
	if diff := cmp.Diff(want, notes); diff != "" {
		t.Error(diff)
	}
	if c.ZeroDate != "min" || c.TLS.Mode != tlsconfig.Preferred {
		t.Errorf("%s %s", c.ZeroDate, c.TLS.Mode)
	}
	ends, _ := c.endpoints()
	if s, err := c.Login(system, ends[0], ends[0].Targets[0], "h:3306"); err != nil || s.ConnectTimeout != 2500*time.Millisecond {
		t.Errorf("%+v %v", s, err)
	}
}

func TestJdbcTLS(t *testing.T) {
	for text, want := range map[string]string{
		"": "", "useSSL=false": tlsconfig.Off, "useSSL=true": tlsconfig.Preferred, "useSSL=true&requireSSL=true": tlsconfig.Required,
		"useSSL=true&verifyServerCertificate=true": tlsconfig.VerifyCA, "sslMode=DISABLED": tlsconfig.Off, "sslMode=verify_identity": tlsconfig.VerifyFull,
		"sslMode=REQUIRED&useSSL=false": tlsconfig.Required, "sslMode=STRICT": "sslMode=STRICT", "useSSL=ja": "useSSL=ja",
	} {
		u, err := parseURL("jdbc:mysql://h/d?" + text)
		if got := tlsMode(u.Parameters); got != want || err != nil {
			t.Errorf("%q: %q, %v; want %q", text, got, err, want)
		}
	}
}

// Values that Connector/J would not take either are told, and a mode where it
// stands.
func TestDoubtfulParameters(t *testing.T) {
	for query, want := range map[string]string{
		"characterEncoding=klingon": "WARN url klingon", "characterEncoding=UTF-8": "", "characterEncoding=gbk": "",
		"characterEncoding=Windows-1252": "", "serverTimezone=Moon/Base": "WARN url Moon/Base", "serverTimezone=Asia/Shanghai": "NOTE",
		"serverTimezone=GMT%2B8": "NOTE", "serverTimezone=GMT+8": "NOTE", "serverTimezone=CST": "NOTE", "connectionTimeZone=LOCAL": "NOTE",
		"sslMode=STRICT": "FAIL url STRICT",
	} {
		c := parseConfig(t, `{"url": "jdbc:mysql://h/d?`+query+`", "table": "t", "username": "u"}`)
		got := ""
		for _, f := range c.Validate() {
			got += f.Severity.String() + " " + f.Key + " " + f.Text
		}
		for word := range strings.FieldsSeq(want) {
			if !strings.Contains(got, word) {
				t.Errorf("%s: %q lacks %s", query, got, word)
			}
		}
		if want == "" && got != "" {
			t.Errorf("%s: %q", query, got)
		}
	}
	c := parseConfig(t, `{"url": "jdbc:mysql://h/d?sslMode=REQUIRED", "table": "t", "username": "u", "tls": {"mode": "a=b"}}`)
	if found := c.Validate(); len(found) != 1 || found[0].Key != "tls.mode" {
		t.Errorf("findings %+v", found)
	}
}

// The sample is what the plugin's users copy.
func TestSample(t *testing.T) {
	for _, need := range []string{`"name": "mysql"`, `"url"`, `"column"`, "${env:"} {
		if !strings.Contains(sample, need) {
			t.Errorf("the sample lacks %s", need)
		}
	}
}
