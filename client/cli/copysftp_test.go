//go:build long

package cli

import (
	"testing"

	_ "github.com/go-sql-driver/mysql"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestCopyOverSFTP(t *testing.T) {
	s := newShop(t)
	server, err := cluster.StartFileServer(t.Context(), cluster.OpenSSH)
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	folder, err := server.NewFolder()
	if err != nil {
		t.Fatal(err)
	}
	url := "sftp://" + server.User + "@" + server.Addr() + folder + "/orders.csv"
	login := func(flag string) []string {
		return []string{flag, "privateKey=file:" + server.KeyFile, flag, "hostKey=" + server.HostKeys[0]}
	}
	s.weft(append(login("--writer"), "copy", "shop/orders", url)...).want(t, 0)
	s.weft(append(login("--writer"), "copy", "shop/orders", url)...).want(t, 1, "is not empty")
	s.weft(append(login("--reader"), "copy", url, "dwh")...).want(t, 0)
	s.hasOrders("orders")
	saved := t.TempDir() + "/job.json"
	s.weft(append(login("--writer"), "sync", "shop/orders", url, "--save", saved)...).want(t, 0)
	s.weft("diff", saved).want(t, 0)

	p := newPipeUser(t)
	replace := append(login("--writer"), "copy", "-", url, "--replace")
	p.weft(numberedRows(1000), replace...).want(t, 0)
	p.weft(numberedRows(10), replace...).want(t, 2, "replace the 1000 rows", "by only 10 rows")
	setModes(t, folder+"/orders.csv", 0o600)
	p.weft(numberedRows(500), replace...).want(t, 0)
	haveMode(t, folder+"/orders.csv", 0o600)
}
