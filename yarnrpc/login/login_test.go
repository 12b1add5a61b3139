package login

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"google.golang.org/protobuf/proto"

	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// conf is a configuration of pairs of keys and values.
func conf(pairs ...string) *hadoopconf.Conf {
	c := hadoopconf.New(nil)
	for i := 0; i < len(pairs); i += 2 {
		c.Set(pairs[i], pairs[i+1], "core-site.xml")
	}
	return c
}

func secured(pairs ...string) *hadoopconf.Conf {
	return conf(append([]string{"hadoop.security.authentication", "Kerberos"}, pairs...)...)
}

// tokenFile writes tokens of alice and returns an environment that names them.
func tokenFile(t *testing.T, tokens ...token.Token) hadoopconf.LookupEnv {
	t.Helper()
	c := &token.Credentials{}
	for _, k := range tokens {
		c.Add(k.Service, k)
	}
	path := filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(path, c.Encode(), 0o600); err != nil {
		t.Fatal(err)
	}
	return func(name string) (string, bool) {
		switch name {
		case TokenFile:
			return path, true
		case "KRB5_CONFIG":
			return filepath.Join(filepath.Dir(path), "none"), true
		}
		return "", false
	}
}

func managerToken(t *testing.T, service string) token.Token {
	t.Helper()
	raw, err := proto.Marshal(&pb.YARNDelegationTokenIdentifierProto{Owner: new("alice@TEST.LOCAL")})
	if err != nil {
		t.Fatal(err)
	}
	return token.Token{Kind: token.KindRMDelegation, Identifier: raw, Password: []byte("pass-5150"), Service: service}
}

func TestUnsecuredClusterNeedsNobody(t *testing.T) {
	s := NewSource(Options{Env: func(string) (string, bool) { t.Error("the environment was asked"); return "", false }})
	if i, err := s.For(conf()); i != nil || err != nil {
		t.Errorf("got %v, %v", i, err)
	}
}

func TestTokensOfAFile(t *testing.T) {
	hdfs := token.Token{Kind: token.KindHDFSDelegation, Service: "ha-hdfs:ns1"}
	i, err := NewSource(Options{Env: tokenFile(t, managerToken(t, "127.0.0.1:8032,127.0.0.1:9032"), hdfs)}).For(secured())
	if err != nil {
		t.Fatal(err)
	}
	if i.User() != "alice" || i.Tokens() == nil {
		t.Errorf("user %q, tokens %v", i.User(), i.Tokens())
	}
	c := secured("dfs.nameservices", "ns1,ns2", "dfs.ha.namenodes.ns1", "a,b", "dfs.namenode.rpc-address.ns1.a", "localhost:1", "dfs.namenode.rpc-address.ns1.b", "localhost:2",
		"dfs.namenode.rpc-address.ns2", "localhost:3", "yarn.resourcemanager.address", "localhost:9032")
	for _, find := range []func() (Auth, error){
		func() (Auth, error) { return i.Namenode(c, "ns1") },
		func() (Auth, error) { return i.ResourceManager(c) },
	} {
		auth, err := find()
		if err != nil {
			t.Fatal(err)
		}
		m, err := auth(t.Context(), "localhost:1")
		if err != nil || len(m) != 1 {
			t.Fatalf("%v, %v", m, err)
		}
		if method, _ := m[0].Names(); method != "TOKEN" {
			t.Errorf("authentication by %s", method)
		}
	}
	_, err = i.Namenode(c, "ns2")
	var own *krb.Error
	if !errors.As(err, &own) || !strings.Contains(own.Text, "hdfs://ns2 (service 127.0.0.1:3)") || !strings.Contains(own.Text, "ha-hdfs:ns1") || strings.Contains(own.Text, "5150") {
		t.Errorf("a name service without a token: %v", err)
	}
}

// A connection that is opened later uses the newest token.
func TestReplacedTokens(t *testing.T) {
	s := NewSource(Options{Env: tokenFile(t, managerToken(t, "127.0.0.1:1"))})
	s.Replace(&token.Credentials{}) // nobody has logged in yet
	i, err := s.For(secured())
	if err != nil {
		t.Fatal(err)
	}
	next := &token.Credentials{}
	next.Add("", token.Token{Kind: token.KindRMDelegation, Identifier: []byte("next"), Service: "127.0.0.1:1"})
	s.Replace(next)
	if got, err := i.Token(token.KindRMDelegation, "YARN", "127.0.0.1:1"); err != nil || string(got.Identifier) != "next" {
		t.Errorf("got %v with identifier %q, %v", got, got.Identifier, err)
	}
}

func TestTokenFilesThatCannotWork(t *testing.T) {
	for name, env := range map[string]hadoopconf.LookupEnv{
		"missing":      func(n string) (string, bool) { return "/none", n == TokenFile },
		"other tokens": tokenFile(t, token.Token{Kind: token.KindKMSDelegation}),
	} {
		_, err := NewSource(Options{Env: env}).For(secured())
		var own *krb.Error
		if !errors.As(err, &own) || own.Hint == "" {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// The server names itself; only what the site files expect gets a ticket.
func TestServerMustBeTheExpectedOne(t *testing.T) {
	const key = namenodePrincipal
	for _, tt := range []struct {
		principal, pattern, service string
		ok                          bool
	}{
		{"nn/localhost@R", "", "nn/localhost", true},
		{"nn/localhost@R", "", "http/localhost", false},
		{"nn/_HOST@R", "", "nn/localhost", true},
		{"nn/_HOST", "", "nn/localhost", true},
		{"nn/_HOST@R", "", "nn/elsewhere", false},
		{"nn@R", "", "nn/localhost", false},
		{"", "", "nn/localhost", false},
		{"", "*", "nn/localhost", true},
		{"nn/_HOST@R", "nn/{a,b}*.com@R", "nn/b1.example.com", true},
		{"nn/_HOST@R", "nn/{a,b}*.com@R", "nn/c1.example.com", false},
		{"nn/_HOST@R", "nn/*@OTHER", "nn/b1.example.com", false},
	} {
		c := conf(key, tt.principal)
		if tt.pattern != "" {
			c.Set(key+".pattern", tt.pattern, "hdfs-site.xml")
		}
		err := checkPrincipal(t.Context(), c, key, "localhost:8020", tt.service, "R")
		var own *krb.Error
		if (err == nil) != tt.ok || err != nil && (!errors.As(err, &own) || !strings.Contains(own.Text, tt.service)) {
			t.Errorf("%+v: %v", tt, err)
		}
	}
}

// Nobody acts for another user by a token, nor where every name is believed.
func TestProxyUserNeedsKerberos(t *testing.T) {
	s := NewSource(Options{Env: tokenFile(t, managerToken(t, "127.0.0.1:1")), ProxyUser: "bob"})
	for want, c := range map[string]*hadoopconf.Conf{"HADOOP_USER_NAME=bob": conf(), "unset " + TokenFile: secured()} {
		_, err := s.For(c)
		var own *krb.Error
		if !errors.As(err, &own) || !strings.Contains(own.Text, "act as bob") || !strings.Contains(own.Hint, want) {
			t.Errorf("got %v, want the hint %q", err, want)
		}
	}
}
