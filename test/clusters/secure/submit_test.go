//go:build long

package secure

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/cluster/dataset"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

const rows = 100

// job makes rows up and writes them to the target.
func job(target string) rig.Job {
	return rig.Job{Name: "secured", Reader: rig.Side{Name: "stream", Parameter: rig.Params{"rows": rows,
		"column": []any{map[string]any{"name": "id", "type": "id"}}}}, Writer: rig.Text(target, nil)}
}

// as is a call of weft by alice with these variables.
func as(t testing.TB, args []string, env ...string) rig.Call {
	t.Helper()
	base := []string{"KRB5_CONFIG=" + hadoop(t).KDC.Conf, "KRB5CCNAME=FILE:" + t.TempDir() + "/none"}
	return rig.Call{Args: args, Env: append(base, env...)}
}

// alice has a home in HDFS, and a folder for the output of a test.
func alice(t testing.TB, name string) (r *rig.Rig, target string) {
	t.Helper()
	home(t, "/user/alice")
	return rig.New(t, hadoop(t).Hadoop, nil, &program), home(t, "/out-"+name) + "/orders"
}

// ticketOf logs alice in as kinit does.
func ticketOf(t testing.TB) string {
	t.Helper()
	cache, err := hadoop(t).KDC.Ticket(t.Context(), "alice", hadoop(t).Keytab, 0)
	if err != nil {
		t.Fatal(err)
	}
	return "KRB5CCNAME=FILE:" + cache
}

func TestSubmitWithTicket(t *testing.T) {
	r, target := alice(t, "ticket")
	ticket := ticketOf(t)
	got := r.Run(t, as(t, []string{"submit", job(target).File(t), "--run-id", "ticket", "-o", "json"}, ticket))
	r.Succeeded(t, got, target, rows)
	for _, args := range [][]string{{"status", "ticket"}, {"list", "--all"}, {"verify", "ticket"}} {
		if got := r.Run(t, as(t, args, ticket)); got.Code != 0 || !strings.Contains(got.Stdout, "ticket") {
			t.Errorf("weft %v: exit code %d\n%s%s", args, got.Code, got.Stdout, got.Stderr)
		}
	}
}

// A table goes from MySQL to HDFS with each quality of protection and each kind of credentials. TestProtectionAndCredentials
// has all their pairs.
func TestSubmitMatrix(t *testing.T) {
	h := hadoop(t)
	home(t, "/user/alice")
	r := rig.New(t, h.Hadoop, databases.MariaDB(t), &program)
	table, dir := r.Table(t, dataset.Bench(), 2000), home(t, "/out-matrix")
	usual := map[string]string{"keytab": "authentication", "ticket": "integrity", "tokens": "privacy"}
	for name, credentials := range map[string]rig.Call{
		"keytab": {Args: []string{"--principal", "alice", "--keytab", h.Keytab}},
		"ticket": {Env: []string{ticketOf(t)}},
		"tokens": {Env: []string{login.TokenFile + "=" + tokenFile(t, byKeytab(t, "alice"))}},
	} {
		others := slices.DeleteFunc(strings.Split(every, ","), func(p string) bool { return p == usual[name] })
		for _, protection := range rig.Sample([]string{usual[name]}, others...) {
			t.Run(name+" "+protection, func(t *testing.T) {
				target := dir + "/" + name + "-" + protection
				conf := r.ConfWith(t, "hadoop.rpc.protection", protection, "dfs.data.transfer.protection", protection)
				args := append([]string{"submit", table.Job(target, 2, nil).File(t), "-o", "json"}, credentials.Args...)
				r.Succeeded(t, r.Run(t, as(t, args, append(credentials.Env, "HADOOP_CONF_DIR="+conf)...)), target, table.Rows)
				table.Equal(t, r.Folder(target))
			})
		}
	}
}

// Everything belongs to the user for whom alice acts. The cluster decides who that may be.
func TestSubmitForAnotherUser(t *testing.T) {
	r, target := alice(t, "proxy")
	for _, dir := range []string{"/user/bob", filepath.Dir(target)} {
		if err := hadoop(t).Mkdir(t.Context(), dir, "bob", "700"); err != nil {
			t.Fatal(err)
		}
	}
	file, ticket := job(target).File(t), ticketOf(t)
	got := r.Run(t, as(t, []string{"submit", file, "-o", "json", "--proxy-user", "bob"}, ticket))
	r.Succeeded(t, got, target, rows)
	info, err := connect(t, site(t), byKeytab(t, "bob")).Stat(t.Context(), target)
	if err != nil || info.Owner != "bob" {
		t.Errorf("the target belongs to %q, %v", info.Owner, err)
	}
	r.Run(t, as(t, []string{"submit", file, "--proxy-user", "carol"}, ticket)).Want(t, 6, "alice@TEST.LOCAL is not allowed to impersonate carol")
	r.Run(t, as(t, []string{"submit", file}, ticket, "HADOOP_PROXY_USER=carol")).Want(t, 6, "alice@TEST.LOCAL is not allowed to impersonate carol")
}

// As in an action of Oozie: a token file, and no way to get a ticket. The tokens are still good after the run.
func TestSubmitWithTokenFile(t *testing.T) {
	r, target := alice(t, "tokens")
	file := tokenFile(t, byKeytab(t, "alice"))
	for range 2 {
		got := r.Run(t, as(t, []string{"submit", job(target).File(t), "-o", "json"}, login.TokenFile+"="+file))
		r.Succeeded(t, got, target, rows)
	}
	c, err := token.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	without := c.Without(token.KindRMDelegation)
	if err := os.WriteFile(file, without.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
	got := r.Run(t, as(t, []string{"submit", job(target).File(t)}, login.TokenFile+"="+file))
	got.Want(t, 6, "E5001", "has no RM_DELEGATION_TOKEN", file)
}

// Nothing is changed by a user who cannot log in, and the error says what to type.
func TestSubmitWithoutCredentials(t *testing.T) {
	r, target := alice(t, "nobody")
	file := job(target).File(t)
	r.Run(t, as(t, []string{"submit", file})).Want(t, 6, "E5001", "no Kerberos ticket", "help: kinit")
	r.Run(t, as(t, []string{"submit", file, "--principal", "carol", "--keytab", hadoop(t).Keytab})).Want(t, 6, "E5001", "no key of carol@TEST.LOCAL", "alice@TEST.LOCAL")
	r.Run(t, as(t, []string{"submit", file, "--principal", "alice"})).Want(t, 6, "E5001", "only one of both")
	r.NothingVisible(t, filepath.Dir(target))
}

// The tokens are good for the other NameNode and the other ResourceManager, too.
func TestSubmitAfterFailover(t *testing.T) {
	r, target := alice(t, "failover")
	h, file := hadoop(t), tokenFile(t, byKeytab(t, "alice"))
	for _, d := range []cluster.Daemon{cluster.SecondNameNode, cluster.SecondResourceManager} {
		if err := h.Activate(t.Context(), d); err != nil {
			t.Fatal(err)
		}
	}
	got := r.Run(t, as(t, []string{"submit", job(target).File(t), "-o", "json"}, login.TokenFile+"="+file))
	r.Succeeded(t, got, target, rows)
}

// Tokens last a week. A run that may take longer gets a warning.
func TestSubmitWarnsOfTheEndOfItsTokens(t *testing.T) {
	r, target := alice(t, "warned")
	tokens := login.TokenFile + "=" + tokenFile(t, byKeytab(t, "alice"))
	r.Run(t, as(t, []string{"submit", job(target).File(t), "-D", "timeout.run=200h"}, tokens)).Want(t, 0, "lasts longer than its tokens", "--keytab")
}
