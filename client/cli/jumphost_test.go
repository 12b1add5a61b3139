//go:build long

package cli

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestJumpHostOfConnections(t *testing.T) {
	s := newShop(t)
	source, target := servers.MariaDB(t).Addr(), s.postgres.Addr()
	jump := cluster.StartJumpHost(t, cluster.Hidden(source), cluster.Hidden(target))
	site := filepath.Join(s.home, ".weft", "site.json")
	direct, err := os.ReadFile(site)
	if err != nil {
		t.Fatal(err)
	}
	use := func(from, to string) {
		ssh := `"parameter": {"ssh": ` + strings.Replace(jump.SSH(), from, to, 1) + `}, "url"`
		write(t, site, strings.NewReplacer(source, cluster.Hidden(source), target, cluster.Hidden(target), `"url"`, ssh).Replace(string(direct)))
	}
	use("", "")
	s.weft("connections", "test", "shop", "dwh").want(t, 0)
	s.weft("sync", "shop", "dwh").want(t, 0)
	s.exec("DELETE FROM orders WHERE id < 9", "INSERT INTO orders SELECT seq, 'new', 1 FROM seq_200_to_210")
	s.weft("sync", "shop", "dwh").want(t, 0)
	s.hasOrders("orders")
	s.weft("copy", "dwh/orders", "shop/back").want(t, 0)
	s.weft("diff", "shop/orders", "shop/back").want(t, 0)
	s.weft("copy", "shop/orders", "dwh/other", "--reader", "ssh.host=127.0.0.1").want(t, 2, "ssh")

	for _, mistake := range [][3]string{
		{"SHA256:", "SHA256:x", jump.HostKeys[0]},
		{fmt.Sprintf("%q", jump.HostKeys[0]), "[]", "is not in known_hosts"},
		{`"partner"`, `"stranger"`, `refuses user "stranger"`},
	} {
		use(mistake[0], mistake[1])
		s.weft("copy", "shop/orders", filepath.Join(s.home, "a.csv")).want(t, 2, "jump host", mistake[2])
		s.weft("copy", "dwh/orders", filepath.Join(s.home, "a.csv")).want(t, 2, "jump host", mistake[2])
	}
}

func TestJumpHostKeepsThePosition(t *testing.T) {
	s := newShop(t)
	jump := cluster.StartJumpHost(t, servers.MariaDB(t).Addr())
	load := []string{"copy", s.url + "/orders", "dwh", "--incremental", "id", "--reader", "password=${env:SHOP}"}
	s.weft(load...).want(t, 0)
	s.exec("INSERT INTO orders VALUES (101, 'new', 1)")
	for _, setting := range []string{"host=" + jump.Addr(), "username=" + jump.User, "privateKey=file:" + jump.KeyFile, "hostKey=" + jump.HostKeys[1]} {
		load = append(load, "--reader", "ssh."+setting)
	}
	s.weft(load...).want(t, 0, " 1 read")
	s.hasOrders("orders")
}

func TestJumpHostTakesTheKeyOfAnAgent(t *testing.T) {
	s := newShop(t)
	jump := cluster.StartJumpHost(t, servers.MariaDB(t).Addr())
	load := []string{"copy", s.url + "/orders", "dwh", "--reader", "password=${env:SHOP}",
		"--reader", "ssh.host=" + jump.Addr(), "--reader", "ssh.username=" + jump.User, "--reader", "ssh.hostKey=" + jump.HostKeys[0]}
	socket := filepath.Join(t.TempDir(), "agent")
	t.Setenv("SSH_AUTH_SOCK", socket)
	s.weft(load...).want(t, 2, "no agent answers")

	agent := exec.CommandContext(t.Context(), "ssh-agent", "-D", "-a", socket)
	if err := agent.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { agent.Wait() })
	addKey := func(ctx context.Context) error { return exec.CommandContext(ctx, "ssh-add", jump.KeyFile).Run() }
	if err := cluster.Await(t.Context(), time.Minute, "the agent", addKey); err != nil {
		t.Fatal(err)
	}
	s.weft(load...).want(t, 0)
	s.hasOrders("orders")
}

func TestJumpHostRefusesEachSystem(t *testing.T) {
	jump := cluster.StartJumpHost(t, "none")
	for _, system := range []string{"mysql", "postgresql", "oracle", "sqlserver"} {
		weft(t, []string{"WEFT_SOURCE_PASSWORD=sesame"}, "copy", system+"://u@"+cluster.Hidden(jump.Addr())+"/d/t", filepath.Join(t.TempDir(), "t.csv"),
			"--reader", "ssh="+jump.SSH()).want(t, 2, "does not forward to "+cluster.HiddenHost)
	}
}
