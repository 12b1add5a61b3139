//go:build long

package secure

import (
	"testing"
)

// The run gets tokens for the name services of the mount table. One that it does not use may be unknown.
func TestSubmitThroughMountTable(t *testing.T) {
	r, target := alice(t, "viewfs")
	const link = "fs.viewfs.mounttable.c1.link."
	stored := site(t).DefaultFS()
	conf := r.ConfWith(t, "fs.defaultFS", "viewfs://c1", link+"/user", stored+"/user", link+"/out", stored+"/out-viewfs",
		link+"/unused", "hdfs://retired/", "dfs.nameservices", site(t).String("dfs.nameservices", "")+",retired")
	got := r.Run(t, as(t, []string{"submit", job("/out/orders").File(t), "-o", "json", "--principal", "alice", "--keytab", hadoop(t).Keytab}, "HADOOP_CONF_DIR="+conf))
	r.Succeeded(t, got, target, rows)
	if len(r.Visible(t, target)) == 0 {
		t.Errorf("%s has no files", target)
	}
}
