package hadoopconf

import (
	"strings"
	"testing"
)

func TestNamenodeWebs(t *testing.T) {
	for settings, want := range map[string]string{
		"fs.defaultFS=hdfs://nn.x": "http://nn.x:9870 http://nn.x:50070",
		"fs.defaultFS=hdfs://nn.x dfs.http.policy=HTTPS_ONLY dfs.namenode.https-address=0.0.0.0:1": "https://nn.x:1",
		"fs.defaultFS=hdfs://ns dfs.nameservices=ns dfs.ha.namenodes.ns=a,b dfs.namenode.rpc-address.ns.a=a.x dfs.namenode.rpc-address.ns.b=b.x " +
			"dfs.namenode.http-address.ns.a=web.x:1 dfs.namenode.http-address.ns.b=b.x:2": "http://web.x:1 http://b.x:2",
	} {
		c := New(func(string) (string, bool) { return "", false })
		for setting := range strings.FieldsSeq(settings) {
			key, value, _ := strings.Cut(setting, "=")
			c.Set(key, value, "test")
		}
		if got, err := c.NamenodeWebs(""); err != nil || strings.Join(got, " ") != want {
			t.Errorf("%s: %v, %v; want %s", settings, got, err, want)
		}
	}
}
