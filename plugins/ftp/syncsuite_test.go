//go:build long

package ftp

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins/plugintest/synctest"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/compare"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/syncrig"
)

func TestSyncConforms(t *testing.T) {
	var program rig.Program
	t.Cleanup(func() { must(t, program.Close()) })
	for _, kind := range []cluster.FileServerKind{cluster.ProFTPD, cluster.ProFTPDSFTP} {
		t.Run(string(kind), func(t *testing.T) {
			server := newSite(t, kind).FileServer
			newTarget := func(t *testing.T) synctest.Target { return newSyncTarget(t, server) }
			for _, plugin := range Plugins(nil) {
				if plugin.Name == server.Plugin() {
					synctest.Check(t, synctest.Suite{Program: program.Path(t), Plugin: plugin, NewTarget: newTarget})
					return
				}
			}
			t.Fatalf("there is no plugin %s", server.Plugin())
		})
	}
}

func newSyncTarget(t *testing.T, server *cluster.FileServer) synctest.Target {
	dir, err := server.NewFolder()
	must(t, err)
	s := &site{FileServer: server, t: t, dir: dir}
	args := []string{server.Plugin() + "://" + server.User + "@" + server.Addr() + dir}
	if server.Plugin() == "sftp" {
		args = append(args, "--writer", "hostKey="+server.HostKeys[0])
	}
	return synctest.Target{
		Args: args,
		Env:  []string{"WEFT_TARGET_PASSWORD=" + server.Password},
		Read: func() []string { return syncrig.RowsOfFolder(t, compare.Local(dir)) },
		Fill: func() { s.put("foreign.csv", syncrig.ForeignCSV) },
	}
}
