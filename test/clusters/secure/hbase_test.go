//go:build long

package secure

import (
	"bytes"
	"context"
	"strings"
	"testing"
	"time"

	weft "github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// securedHBase is an HBase with Kerberos and a table that alice and bob may use.
type securedHBase struct {
	*cluster.HBase
	orders cluster.HBaseTable
	table  hbaseclient.Table
	token  token.Token // of alice
}

const hbaseColumn hbaseclient.Column = "\x01av"

func TestHBase(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	server, err := cluster.StartHBase(t.Context(), cluster.HBaseOptions{KDC: hadoop(t).KDC, Site: map[string]string{"hbase.rpc.protection": every}})
	check(err)
	t.Cleanup(func() { check(server.Close()) })
	h := &securedHBase{HBase: server}
	h.orders, err = server.CreateTable(t.Context(), "orders")
	check(err)
	h.table, err = hbaseclient.ParseTable("orders")
	check(err)
	for _, user := range []string{"alice", "bob"} {
		check(h.orders.Grant(t.Context(), user, "RWC"))
		client := h.client(t, byKeytab(t, user), nil)
		check(cluster.Await(t.Context(), rig.Timeout, "the permission", func(ctx context.Context) error { return client.CheckRead(ctx, h.table, nil) }))
	}
	h.token, err = h.client(t, byKeytab(t, "alice"), nil).Token(t.Context())
	check(err)
	t.Run("logins", h.testLogins)
	t.Run("refusals", h.testRefusals)
	t.Run("jobs", h.testJobs)
}

func (h *securedHBase) client(t testing.TB, who *login.Source, settings map[string]string) *hbaseclient.Client {
	t.Helper()
	o, err := weft.NewFileSystems(environment(t, "HBASE_CONF_DIR", h.ConfDir), who).HBase(settings)
	if err != nil {
		t.Fatal(err)
	}
	client := hbaseclient.New(o)
	t.Cleanup(client.Close)
	return client
}

// hbaseTokenFile returns a file with alice's tokens for HDFS and YARN, and one for HBase.
func hbaseTokenFile(t testing.TB, given token.Token) string {
	t.Helper()
	return tokenFileWith(t, byKeytab(t, "alice"), given)
}

func byHBaseToken(t testing.TB, given token.Token) *login.Source {
	t.Helper()
	return login.NewSource(login.Options{Env: environment(t, login.TokenFile, hbaseTokenFile(t, given))})
}

func aliceAs(t testing.TB, user string) *login.Source {
	t.Helper()
	return login.NewSource(login.Options{Env: environment(t), Principal: "alice", Keytab: hadoop(t).Keytab, ProxyUser: user})
}

// Each quality of protection with each kind of credentials. The value is larger than a protected frame.
func (h *securedHBase) testLogins(t *testing.T) {
	for name, who := range map[string]*login.Source{"keytab": byKeytab(t, "alice"), "token": byHBaseToken(t, h.token), "proxy": aliceAs(t, "bob")} {
		for protection := range strings.SplitSeq(every, ",") {
			client, key := h.client(t, who, map[string]string{"hbase.rpc.protection": protection}), []byte(name+" "+protection)
			value, puts := bytes.Repeat(key, 15_000), hbaseclient.Puts{Table: h.table}
			puts.Add(key, hbaseColumn, 1, value)
			puts.EndRow(0)
			if err := client.Put(t.Context(), &puts, func(e plugins.RowError) { t.Error(e) }); err != nil {
				t.Fatalf("%s: %v", key, err)
			}
			row, err := client.Scan(hbaseclient.Scan{Table: h.table, Range: hbaseclient.PrefixRange(key)}).Next(t.Context())
			if err != nil || !bytes.Equal(row.Cells[0].Value, value) {
				t.Errorf("%s: another value was read, or %v", key, err)
			}
		}
	}
	issued, err := h.client(t, aliceAs(t, "bob"), nil).Token(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	if id, err := issued.Delegation(); err != nil || id.Owner != "bob" || id.MaxDate.Sub(id.IssueDate) != 7*24*time.Hour {
		t.Errorf("the token is %+v, %v", id, err)
	}
}

func (h *securedHBase) testRefusals(t *testing.T) {
	damaged := h.token
	damaged.Password = []byte("damaged")
	alice := byKeytab(t, "alice")
	for name, tt := range map[string]struct {
		who        *login.Source
		key, value string
		reason     plugins.Reason
		want       string
	}{
		"no token":         {byTokens(t, alice), "", "", plugins.ReasonAuth, "no HBASE_AUTH_TOKEN for HBase"},
		"damaged token":    {byHBaseToken(t, damaged), "", "", plugins.ReasonAuth, "the login was refused"},
		"no principal":     {alice, login.HBaseServerPrincipal, "", plugins.ReasonAuth, "must have the form hbase/_HOST@REALM"},
		"wrong service":    {alice, login.HBaseServerPrincipal, "nn/localhost", plugins.ReasonAuth, "the login was refused"},
		"without Kerberos": {alice, "hbase.security.authentication", "simple", plugins.ReasonAuth, "Authentication is required"},
		"not for carol":    {aliceAs(t, "carol"), "", "", plugins.ReasonAuth, "not allowed to impersonate carol"},
		"no permission":    {byKeytab(t, "dora"), "", "", plugins.ReasonPermission, "dora"},
	} {
		err := h.client(t, tt.who, map[string]string{tt.key: tt.value, "hbase.client.operation.timeout": "120000"}).CheckRead(t.Context(), h.table, nil)
		if plugins.ReasonOf(err) != tt.reason || !strings.Contains(err.Error(), tt.want) {
			t.Errorf("%s: %v (%s)", name, err, plugins.ReasonOf(err))
		}
	}
}

// The containers write by a token. The ApplicationMaster truncates the table and reads it back by a token.
func (h *securedHBase) testJobs(t *testing.T) {
	r, _ := alice(t, "hbase")
	ticket := ticketOf(t)
	for _, how := range []struct {
		id, env string
		args    []string
	}{
		{"ticket", ticket, nil},
		{"tokens", login.TokenFile + "=" + hbaseTokenFile(t, h.token), nil},
		{"keytab", ticket, []string{"--principal", "alice", "--keytab", hadoop(t).Keytab}},
	} {
		j := job("")
		j.Writer = rig.Side{Name: "hbase", Parameter: rig.Params{"table": "orders", "family": "a", "rowkey": "job-" + how.id + "$(id)", "truncate": how.id == "keytab"}}
		j.Setting = rig.Params{"verify": "checksum"}
		r.Run(t, as(t, append([]string{"submit", j.File(t), "--run-id", "hbase-" + how.id}, how.args...), "HBASE_CONF_DIR="+h.ConfDir, how.env)).Want(t, 0)
		if cells, err := h.orders.Cells(t.Context(), "job-"+how.id); err != nil || len(cells) != rows {
			t.Errorf("%s: %d cells, %v", how.id, len(cells), err)
		}
	}
	if cells, err := h.orders.Cells(t.Context(), ""); err != nil || len(cells) != rows {
		t.Errorf("%d cells after truncate, %v", len(cells), err)
	}
	// The ApplicationMaster with the keytab has replaced the token of the submission.
	r.Run(t, as(t, []string{"logs", "hbase-keytab", "--grep", "new token"}, ticket)).Want(t, 0, "HBase at "+h.Quorum)
}
