//go:build long

package secure

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/login"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// Whoever cannot log in, or may not do what a job needs, learns why, with the values of both sides, and what to type. The exit
// code is 6, and nothing is changed.
func TestSubmitRefused(t *testing.T) {
	r, target := alice(t, "refused")
	h, job := hadoop(t), job(target).File(t)
	keytab := func(principal, file string) []string { return []string{"--principal", principal, "--keytab", file} }
	expired, missing := brokenTokens(t)
	for name, tt := range map[string]struct {
		args, env []string
		want      []string
	}{
		"expired ticket": {nil, []string{"KRB5CCNAME=FILE:" + expiredTicket(t)}, []string{"the ticket of carol@TEST.LOCAL", "expired at 20", "now it is 20", "help: kinit carol@TEST.LOCAL"}},
		"replaced key": {keytab("carol", staleKeytab(t)), nil,
			[]string{"carol@TEST.LOCAL by keytab", "the KDC refuses the key", "help: ask for a new keytab; kinit -k -t"}},
		"principal of another keytab": {keytab("carol", h.Keytab), nil,
			[]string{"has no key of carol@TEST.LOCAL, only of: alice@TEST.LOCAL, bob@TEST.LOCAL", "help: name one of these principals"}},
		"unknown principal": {keytab("dave", removedPrincipal(t)), nil,
			[]string{"dave@TEST.LOCAL by keytab", "the KDC does not know this principal", "help: klist -k -t"}},
		"encryption type": {keytab("alice", h.Keytab), []string{"KRB5_CONFIG=" + otherTypes(t)},
			[]string{"no encryption type suits both sides", "allows aes128-cts-hmac-sha256-128", "keys of type aes128-cts-hmac-sha1-96, aes256-cts-hmac-sha1-96", "help: allow a type of the keytab"}},
		"missing token": {nil, []string{login.TokenFile + "=" + missing},
			[]string{"token file " + missing + " has no HDFS_DELEGATION_TOKEN for hdfs://", "only: RM_DELEGATION_TOKEN", "help: let what wrote the file get this token"}},
		"expired token": {nil, []string{login.TokenFile + "=" + expired},
			[]string{"the HDFS_DELEGATION_TOKEN for hdfs://", "ended at 2020-01-01 00:00:00 UTC; now it is 20", "help: start again what wrote the file"}},
		"queue": {append(keytab("alice", h.Keytab), "-D", "yarn.queue="+cluster.SecondQueue), nil,
			[]string{`user alice may not run applications in queue "` + cluster.SecondQueue + `"`, "help: -D yarn.queue=" + cluster.DefaultQueue}},
		"impersonation": {append(keytab("alice", h.Keytab), "--proxy-user", "carol"), nil,
			[]string{"alice@TEST.LOCAL is not allowed to impersonate carol", "help: set hadoop.proxyuser.alice.hosts"}},
	} {
		t.Run(name, func(t *testing.T) {
			got := r.Run(t, as(t, append([]string{"submit", job, "--run-id", "refused"}, tt.args...), tt.env...))
			got.Want(t, 6, tt.want...)
			if found := r.Names(t, "/user/alice/.weft/runs"); strings.Contains(strings.Join(found, " "), "refused") {
				t.Errorf("there is a run folder: %v", found)
			}
		})
	}
	r.NothingVisible(t, filepath.Dir(target))
}

func TestSubmitWithClocksApart(t *testing.T) {
	r, target := alice(t, "clocks")
	h := hadoop(t)
	if err := h.KDC.SetClock(t.Context(), time.Hour); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := h.KDC.SetClock(context.Background(), 0); err != nil {
			t.Error(err)
		}
	})
	got := r.Run(t, as(t, []string{"submit", job(target).File(t), "--principal", "alice", "--keytab", h.Keytab}))
	got.Want(t, 6, "E5001", "alice@TEST.LOCAL", "the clocks differ too much: here it is 20", ", at the KDC 127.0.0.1:", "help: set the clock of this machine")
	r.NothingVisible(t, filepath.Dir(target))
}

// expiredTicket is a ticket cache whose ticket has just expired.
func expiredTicket(t *testing.T) string {
	t.Helper()
	k := hadoop(t).KDC
	file, err := k.Keytab(t.Context(), "expired", "carol")
	if err != nil {
		t.Fatal(err)
	}
	var cache string
	err = cluster.Await(t.Context(), time.Minute, "a ticket", func(ctx context.Context) (err error) {
		cache, err = k.Ticket(ctx, "carol", file, time.Second) // may fail if the second passes first
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	err = cluster.Await(t.Context(), time.Minute, "the end of the ticket", func(context.Context) error {
		if _, err := krb.New(krb.Options{Env: environment(t, "KRB5CCNAME", "FILE:"+cache)}); err == nil {
			return errors.New("it is valid")
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return cache
}

// staleKeytab is a keytab of carol whose key the KDC has replaced.
func staleKeytab(t *testing.T) string {
	t.Helper()
	file, err := hadoop(t).KDC.Keytab(t.Context(), "replaced", "carol")
	if err != nil {
		t.Fatal(err)
	}
	old, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := hadoop(t).KDC.Keytab(t.Context(), "replaced", "carol"); err != nil {
		t.Fatal(err)
	}
	return write(t, "stale.keytab", old)
}

// removedPrincipal is a keytab of dave, whom the KDC has forgotten.
func removedPrincipal(t *testing.T) string {
	t.Helper()
	file, err := hadoop(t).KDC.Keytab(t.Context(), "removed", "dave")
	if err == nil {
		err = hadoop(t).KDC.Remove(t.Context(), "dave")
	}
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// otherTypes is a krb5.conf that allows only an encryption type of which no keytab has a key.
func otherTypes(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(hadoop(t).KDC.Conf)
	if err != nil {
		t.Fatal(err)
	}
	return write(t, "krb5.conf", []byte(strings.Replace(string(text), "[libdefaults]", "[libdefaults]\n default_tkt_enctypes = aes128-cts-hmac-sha256-128", 1)))
}

// brokenTokens are two token files of alice: one whose tokens have ended, one without a token for HDFS.
func brokenTokens(t *testing.T) (expired, missing string) {
	t.Helper()
	good, err := token.ReadFile(tokenFile(t, byKeytab(t, "alice")))
	if err != nil {
		t.Fatal(err)
	}
	old := &token.Credentials{}
	for _, e := range good.Tokens {
		if e.Token.Kind == token.KindHDFSDelegation {
			// version 0, owner, renewer, real user, issue date, maximum date 2020-01-01, sequence, key
			e.Token.Identifier = []byte("\x00\x05alice\x04yarn\x00\x00\x8a\x01\x6f\x5e\x66\xe8\x00\x01\x01")
		}
		old.Add(e.Alias, e.Token)
	}
	return write(t, "expired", old.Encode()), write(t, "missing", good.Without(token.KindHDFSDelegation).Encode())
}

func write(t *testing.T, name string, content []byte) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
