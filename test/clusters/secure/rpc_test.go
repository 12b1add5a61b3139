//go:build long

package secure

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/hdfs"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/rm"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// connect opens the HDFS of the cluster.
func connect(t testing.TB, conf *hadoopconf.Conf, who *login.Source) *hdfs.FS {
	t.Helper()
	f, err := hdfs.New(conf, "", hdfs.Options{Login: who, RPC: yarnrpc.Options{RetryFor: -1}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := f.Close(); err != nil {
			t.Error(err)
		}
	})
	return f
}

// manager opens the ResourceManager of the cluster.
func manager(t testing.TB, conf *hadoopconf.Conf, who *login.Source) *rm.Client {
	t.Helper()
	identity, err := who.For(conf)
	if err != nil {
		t.Fatal(err)
	}
	auth, err := identity.ResourceManager(conf)
	if err != nil {
		t.Fatal(err)
	}
	addresses, err := conf.ResourceManagers(hadoopconf.Client)
	if err != nil {
		t.Fatal(err)
	}
	c, err := rm.New(yarnrpc.Options{Addresses: addresses, Auth: auth, RetryFor: -1})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	return c
}

// home is a folder that alice owns.
func home(t testing.TB, name string) string {
	t.Helper()
	if err := hadoop(t).Mkdir(t.Context(), name, "alice", "700"); err != nil {
		t.Fatal(err)
	}
	return name
}

// writeAndRead puts a file of several packets into HDFS and reads it back.
func writeAndRead(t *testing.T, f *hdfs.FS, name string) {
	t.Helper()
	text := strings.Repeat("0123456789abcdef", 20_000)
	if err := fsys.WriteFileExclusive(t.Context(), f, name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	r, err := f.Open(t.Context(), name)
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	got, err := io.ReadAll(r)
	if err != nil || string(got) != text {
		t.Errorf("read %d bytes, %v, want %d", len(got), err, len(text))
	}
	info, err := f.Stat(t.Context(), name)
	if err != nil || info.Owner != "alice" {
		t.Errorf("the file belongs to %q, %v", info.Owner, err)
	}
}

// Each quality of protection, to NameNode, DataNode and ResourceManager, with each kind of credentials.
func TestProtectionAndCredentials(t *testing.T) {
	dir := home(t, "/protection")
	h := hadoop(t)
	cache, err := h.KDC.Ticket(t.Context(), "alice", h.Keytab, 0)
	if err != nil {
		t.Fatal(err)
	}
	credentials := map[string]*login.Source{
		"keytab": byKeytab(t, "alice"),
		"ticket": login.NewSource(login.Options{Env: environment(t, "KRB5CCNAME", "FILE:"+cache)}),
		"tokens": byTokens(t, byKeytab(t, "alice")),
	}
	for name, who := range credentials {
		for protection := range strings.SplitSeq(every, ",") {
			t.Run(name+" "+protection, func(t *testing.T) {
				conf := site(t, "hadoop.rpc.protection", protection, "dfs.data.transfer.protection", protection)
				writeAndRead(t, connect(t, conf, who), dir+"/"+name+"-"+protection)
				if _, err := manager(t, conf, who).Metrics(t.Context()); err != nil {
					t.Error(err)
				}
			})
		}
	}
}

// byTokens logs in by delegation tokens alone.
func byTokens(t testing.TB, who *login.Source) *login.Source {
	t.Helper()
	return login.NewSource(login.Options{Env: environment(t, login.TokenFile, tokenFile(t, who))})
}

// tokenFile fetches delegation tokens for HDFS and YARN, which the ResourceManager may renew.
func tokenFile(t testing.TB, who *login.Source) string {
	t.Helper()
	const renewer = "rm/localhost@" + cluster.Realm
	conf := site(t)
	c := &token.Credentials{}
	hdfsToken, err := connect(t, conf, who).DelegationToken(t.Context(), renewer)
	if err != nil || hdfsToken.IsZero() {
		t.Fatalf("token of the NameNode: %v, %v", hdfsToken, err)
	}
	managerToken, err := manager(t, conf, who).DelegationToken(t.Context(), renewer)
	if err != nil {
		t.Fatal(err)
	}
	if managerToken.Service, err = login.ManagerService(conf); err != nil {
		t.Fatal(err)
	}
	c.Add(hdfsToken.Service, hdfsToken)
	c.Add(managerToken.Service, managerToken)
	file := filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(file, c.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// _HOST stands for the name of the server.
func TestPrincipalWithHost(t *testing.T) {
	conf := site(t, "dfs.namenode.kerberos.principal", "nn/_HOST@"+cluster.Realm)
	if _, err := connect(t, conf, byKeytab(t, "alice")).List(t.Context(), "/"); err != nil {
		t.Error(err)
	}
	conf = site(t, "dfs.namenode.kerberos.principal", "nn/elsewhere@"+cluster.Realm)
	_, err := connect(t, conf, byKeytab(t, "alice")).List(t.Context(), "/")
	wantLoginError(t, err, "nn/localhost", "nn/elsewhere@TEST.LOCAL")
}

func wantLoginError(t *testing.T, err error, parts ...string) {
	t.Helper()
	var own *krb.Error
	if !errors.As(err, &own) || own.Hint == "" {
		t.Fatalf("got %v", err)
	}
	for _, part := range parts {
		if !strings.Contains(own.Text, part) {
			t.Errorf("%q is not in: %s", part, own.Text)
		}
	}
}

// A pattern allows names that the principal does not.
func TestPrincipalPattern(t *testing.T) {
	conf := site(t, "dfs.namenode.kerberos.principal.pattern", "nn/*@"+cluster.Realm, "dfs.namenode.kerberos.principal", "")
	if _, err := connect(t, conf, byKeytab(t, "alice")).List(t.Context(), "/"); err != nil {
		t.Error(err)
	}
}
