//go:build long

package secure

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	weft "github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// sharedHive starts a Hive on the cluster when the first test asks for it.
var sharedHive = sync.OnceValues(func() (*cluster.Hive, error) {
	ctx, cancel := context.WithTimeout(context.Background(), startLimit)
	defer cancel()
	h, err := shared()
	if err != nil {
		return nil, err
	}
	hiveStarted = true
	return cluster.StartHive(ctx, cluster.HiveOptions{Secure: h})
})

var hiveStarted bool

func hive(t testing.TB) *cluster.Hive {
	t.Helper()
	hadoop(t)
	h, err := sharedHive()
	if err != nil {
		t.Fatal(err)
	}
	return h
}

// metastoreOf opens the metastore as weft does, as a user. settings are pairs.
func metastoreOf(t testing.TB, who *login.Source, uris string, settings ...string) (*metastore.Client, error) {
	t.Helper()
	conf := site(t, append([]string{"hive.metastore.sasl.enabled", "true", "hive.metastore.kerberos.principal", "hive/_HOST@" + cluster.Realm}, settings...)...)
	files := weft.NewFileSystems(environment(t), who)
	files.Use(conf)
	c, err := files.Metastore(uris, nil)
	if err == nil {
		t.Cleanup(func() { c.Close() })
	}
	return c, err
}

// Each quality of protection with each kind of credentials. bob has alice get a token for him.
func TestMetastore(t *testing.T) {
	h := hive(t)
	keytab := byKeytab(t, "alice")
	first, err := metastoreOf(t, keytab, h.MetastoreURI())
	if err != nil {
		t.Fatal(err)
	}
	given, err := first.DelegationToken(t.Context(), "alice", "alice")
	if err != nil {
		t.Fatal(err)
	}
	file := tokenFileWith(t, keytab, given)
	credentials := map[string]*login.Source{
		"keytab": keytab,
		"tokens": login.NewSource(login.Options{Env: environment(t, login.TokenFile, file)}),
		"proxy":  login.NewSource(login.Options{Env: environment(t), Principal: "alice", Keytab: hadoop(t).Keytab, ProxyUser: "bob"}),
	}
	for name, who := range credentials {
		for protection := range strings.SplitSeq(every, ",") {
			t.Run(name+" "+protection, func(t *testing.T) {
				m, err := metastoreOf(t, who, "thrift://127.0.0.1:1,"+h.MetastoreURI(), "hadoop.rpc.protection", protection) // nobody listens at the first
				if err != nil {
					t.Fatal(err)
				}
				if d, err := m.Database(t.Context(), "default"); err != nil || d.Name != "default" {
					t.Errorf("database %v, %v", d, err)
				}
				if name != "tokens" {
					return
				}
				until, err := m.RenewToken(t.Context(), given) // its own renewer
				if err != nil || time.Until(until) < time.Hour {
					t.Errorf("valid until %v, %v", until, err)
				}
			})
		}
	}
}

// tokenFileWith is a token file for HDFS, YARN and a Hive metastore.
func tokenFileWith(t testing.TB, who *login.Source, hive token.Token) string {
	t.Helper()
	file := tokenFile(t, who)
	c, err := token.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	c.Add("hive", hive)
	if err := os.WriteFile(file, c.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestMetastoreRefuses(t *testing.T) {
	h := hive(t)
	for name, tt := range map[string]struct {
		who      *login.Source
		settings []string
		want     string
	}{
		"no token":        {byTokens(t, byKeytab(t, "alice")), nil, "no HIVE_DELEGATION_TOKEN for the Hive metastore 127.0.0.1"},
		"no principal":    {byKeytab(t, "alice"), []string{"hive.metastore.kerberos.principal", ""}, "must have the form hive/_HOST@REALM"},
		"other principal": {byKeytab(t, "alice"), []string{"hive.metastore.kerberos.principal", "hive/elsewhere@" + cluster.Realm}, "the KDC does not know the service hive/elsewhere"},
		"wrong service":   {byKeytab(t, "alice"), []string{"hive.metastore.kerberos.principal", "nn/localhost@" + cluster.Realm}, "the server refused the login"},
		"not for carol": {login.NewSource(login.Options{Env: environment(t), Principal: "alice", Keytab: hadoop(t).Keytab, ProxyUser: "carol"}), nil,
			"alice"},
		"without Kerberos": {byKeytab(t, "alice"), []string{"hive.metastore.sasl.enabled", "false"}, "hive.metastore.sasl.enabled"},
	} {
		t.Run(name, func(t *testing.T) {
			m, err := metastoreOf(t, tt.who, h.MetastoreURI(), tt.settings...)
			if err == nil {
				_, err = m.Database(t.Context(), "default")
			}
			if err == nil || !strings.Contains(err.Error()+hintOf(err), tt.want) {
				t.Errorf("error %v, hint %q", err, hintOf(err))
			}
		})
	}
}

func hintOf(err error) string { return errcode.ReportOf(err).Hint }

// The dirty rows of a run get into a Hive table whose metastore requires Kerberos.
func TestDirtyRowsInHive(t *testing.T) {
	r, target := alice(t, "dirty")
	h, dir := hive(t), filepath.Dir(target)
	text := fsys.WriteFileExclusive(t.Context(), connect(t, site(t), byKeytab(t, "alice")), dir+"/numbers", []byte("1\nx\n2\ny\n"), 0o600)
	if text != nil {
		t.Fatal(text)
	}
	job := rig.Job{Name: "secured", Writer: rig.Text(target, nil),
		Reader:  rig.Side{Name: "hdfs", Parameter: rig.Params{"path": dir + "/numbers", "column": []any{rig.Params{"name": "id", "type": "bigint"}}}},
		Setting: rig.Params{"errorLimit": rig.Params{"record": 2}, "dirty": rig.Params{"table": "default.refused", "location": dir + "/refused"}}}
	m, err := metastoreOf(t, byKeytab(t, "alice"), h.MetastoreURI())
	if err != nil {
		t.Fatal(err)
	}
	given, err := m.DelegationToken(t.Context(), "alice", "alice")
	if err != nil {
		t.Fatal(err)
	}
	ticket := ticketOf(t)
	for id, how := range map[string]struct {
		args []string
		env  string
	}{
		"here":   {[]string{"run", "--principal", "alice", "--keytab", hadoop(t).Keytab}, ticket},
		"keytab": {[]string{"submit", "--principal", "alice", "--keytab", hadoop(t).Keytab}, ticket},
		"ticket": {[]string{"submit"}, ticket},
		"tokens": {[]string{"submit"}, login.TokenFile + "=" + tokenFileWith(t, byKeytab(t, "alice"), given)},
	} {
		got := r.Run(t, as(t, append(how.args, job.File(t), "--run-id", "hive-"+id, "-o", "json"), "HIVE_CONF_DIR="+h.ConfDir, how.env))
		got.Want(t, 0)
		rows, err := h.Query(t.Context(), "SELECT code, raw_row_json FROM default.refused WHERE run_id = 'hive-"+id+"'")
		if err != nil || len(rows) != 2 {
			t.Errorf("%s: rows %q, %v", id, rows, err)
		}
	}
	// The ApplicationMaster with the keytab replaced the token of the submission.
	r.Run(t, as(t, []string{"logs", "hive-keytab", "--grep", "new token"}, ticket)).Want(t, 0, "thrift://"+strings.TrimPrefix(h.MetastoreURI(), "thrift://"))
}
