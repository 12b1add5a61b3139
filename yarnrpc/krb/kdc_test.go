package krb_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
)

// shared is the KDC of all tests; the first one starts it.
var shared = sync.OnceValues(func() (*cluster.KDC, error) { return cluster.StartKDC(context.Background()) })

func TestMain(m *testing.M) {
	code := m.Run()
	if k, err := shared(); err == nil {
		if err := k.Close(); err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = max(code, 1)
		}
	}
	os.Exit(code)
}

func kdc(t *testing.T) *cluster.KDC {
	t.Helper()
	testenv.Need(t, "Kerberos")
	k, err := shared()
	if err != nil {
		t.Fatal(err)
	}
	return k
}

func keytab(t *testing.T, name string, principals ...string) string {
	t.Helper()
	file, err := kdc(t).Keytab(t.Context(), name, principals...)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// env is the environment of a user whose ticket cache is the file.
func env(t *testing.T, cache string) func(string) (string, bool) {
	return func(name string) (string, bool) {
		switch name {
		case "KRB5_CONFIG":
			return kdc(t).Conf, true
		case "KRB5CCNAME":
			return "FILE:" + cache, true
		}
		return "", false
	}
}

func byKeytab(t *testing.T, principal, file string) *krb.Login {
	t.Helper()
	l, err := krb.New(krb.Options{Env: env(t, ""), Principal: principal, Keytab: file})
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// wantError wants an error of this package that names these values and has this in its hint.
func wantError(t *testing.T, err error, hint string, parts ...string) {
	t.Helper()
	var own *krb.Error
	if !errors.As(err, &own) {
		t.Fatalf("got %v", err)
	}
	for _, part := range parts {
		if !strings.Contains(own.Text, part) {
			t.Errorf("%q is not in: %s", part, own.Text)
		}
	}
	if !strings.Contains(own.Hint, hint) {
		t.Errorf("hint %q, want %q in it", own.Hint, hint)
	}
}

func TestTicketsOfAKeytab(t *testing.T) {
	l := byKeytab(t, "alice", keytab(t, "alice", "alice", "nn/localhost"))
	ticket, err := l.Ticket(t.Context(), "nn/localhost")
	if err != nil || l.Principal() != "alice@TEST.LOCAL" || ticket.Client.PrincipalNameString() != "alice" {
		t.Fatalf("%v, %v", l, err)
	}
	_, err = l.Ticket(t.Context(), "nn/elsewhere")
	wantError(t, err, "kvno nn/elsewhere", "alice@TEST.LOCAL", kdc(t).Conf, "does not know the service nn/elsewhere")
}

func TestTicketsOfACache(t *testing.T) {
	file := keytab(t, "bob", "bob", "rm/localhost")
	cache, err := kdc(t).Ticket(t.Context(), "bob", file, 0)
	if err != nil {
		t.Fatal(err)
	}
	l, err := krb.New(krb.Options{Env: env(t, cache)})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Ticket(t.Context(), "rm/localhost"); err != nil || l.Principal() != "bob@TEST.LOCAL" {
		t.Errorf("%v, %v", l, err)
	}
	if cache, err = kdc(t).Ticket(t.Context(), "bob", file, time.Second); err != nil {
		t.Fatal(err)
	}
	err = cluster.Await(t.Context(), 10*time.Second, "the end of the ticket", func(context.Context) error {
		if _, err := krb.New(krb.Options{Env: env(t, cache)}); err == nil {
			return errors.New("it is valid")
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	_, err = krb.New(krb.Options{Env: env(t, cache)})
	wantError(t, err, "kinit bob@TEST.LOCAL", "bob@TEST.LOCAL", cache, "expired at", "now it is")
}

func TestPrincipalsThatTheKDCRefuses(t *testing.T) {
	file := keytab(t, "carol", "carol")
	old, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	keytab(t, "carol", "carol") // replaces the key
	stale := filepath.Join(t.TempDir(), "stale.keytab")
	if err := os.WriteFile(stale, old, 0o600); err != nil {
		t.Fatal(err)
	}
	_, err = byKeytab(t, "carol", stale).Ticket(t.Context(), "krbtgt/TEST.LOCAL")
	wantError(t, err, "ask for a new keytab", "carol@TEST.LOCAL", stale, "refuses the key")
	if err := kdc(t).Remove(t.Context(), "carol"); err != nil {
		t.Fatal(err)
	}
	_, err = byKeytab(t, "carol", stale).Ticket(t.Context(), "krbtgt/TEST.LOCAL")
	wantError(t, err, "klist -k", "carol@TEST.LOCAL", "does not know this principal")
}

// A login by keytab goes on when the KDC is back, and with a new key in the same file.
func TestKDCThatWasAway(t *testing.T) {
	k, ctx := kdc(t), t.Context()
	file := keytab(t, "dave", "dave", "nn/there", "rm/there")
	l := byKeytab(t, "dave", file)
	if err := k.Stop(); err != nil {
		t.Fatal(err)
	}
	_, err := l.Ticket(ctx, "nn/there")
	wantError(t, err, kdc(t).Conf, "dave@TEST.LOCAL", "no KDC of realm TEST.LOCAL answers: 127.0.0.1:")
	if err := k.Start(ctx); err != nil {
		t.Fatal(err)
	}
	if _, err := l.Ticket(ctx, "nn/there"); err != nil {
		t.Errorf("after the KDC is back: %v", err)
	}
	l = byKeytab(t, "dave", file) // reads the key, and does not use it yet
	keytab(t, "dave", "dave")
	if _, err := l.Ticket(ctx, "rm/there"); err != nil {
		t.Errorf("with a new key in the same file: %v", err)
	}
}

// Both clocks are named, whichever side notices that they differ.
func TestClocksThatDiffer(t *testing.T) {
	k, ctx := kdc(t), t.Context()
	l := byKeytab(t, "erin", keytab(t, "erin", "erin"))
	if err := k.SetClock(ctx, time.Hour); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := k.SetClock(context.Background(), 0); err != nil {
			t.Error(err)
		}
	})
	_, err := l.Ticket(ctx, "krbtgt/TEST.LOCAL")
	wantError(t, err, "set the clock", "erin@TEST.LOCAL", "the clocks differ too much: here it is 20", ", at the KDC 127.0.0.1:")
}

// All tickets end while nothing can renew them, as in a process that is suspended. The keytab logs in again afterwards.
func TestTicketsThatEndedMeanwhile(t *testing.T) {
	k, ctx := kdc(t), t.Context()
	short := filepath.Join(t.TempDir(), "short.conf")
	if err := os.WriteFile(short, []byte("[libdefaults]\nticket_lifetime = 5s\nrenew_lifetime = 5s\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	l, err := krb.New(krb.Options{Principal: "fred", Keytab: keytab(t, "fred", "fred", "nn/later"),
		Env: func(name string) (string, bool) { return short + ":" + k.Conf, name == "KRB5_CONFIG" }})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Ticket(ctx, "nn/later"); err != nil {
		t.Fatal(err)
	}
	if err := k.Stop(); err != nil {
		t.Fatal(err)
	}
	err = cluster.Await(ctx, time.Minute, "the end of the ticket", func(context.Context) error {
		if _, err := l.Ticket(ctx, "nn/later"); err == nil {
			return errors.New("it is valid")
		}
		return nil
	})
	if err := errors.Join(err, k.Start(ctx)); err != nil {
		t.Fatal(err)
	}
	if _, err := l.Ticket(ctx, "nn/later"); err != nil {
		t.Error(err)
	}
}

// copyCache puts a ticket cache in another place, which may be on another file system.
func copyCache(cache, path string) error {
	content, err := os.ReadFile(strings.TrimPrefix(cache, "FILE:"))
	if err != nil {
		return err
	}
	return os.WriteFile(path, content, 0o600)
}

// A login from a collection of caches does not become another user after a kinit.
func TestCacheInAFolderKeepsItsPrincipal(t *testing.T) {
	file, dir := keytab(t, "folder", "gina", "hank", "nn/folder"), t.TempDir()
	kinit := func(user string) {
		cache, err := kdc(t).Ticket(t.Context(), user, file, 0)
		if err := errors.Join(err, copyCache(cache, filepath.Join(dir, "tkt1")),
			os.WriteFile(filepath.Join(dir, "primary"), []byte("tkt1\n"), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
	kinit("gina")
	values := map[string]string{"KRB5_CONFIG": kdc(t).Conf, "KRB5CCNAME": "DIR:" + dir}
	l, err := krb.New(krb.Options{Env: func(name string) (string, bool) { return values[name], values[name] != "" }})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := l.Ticket(t.Context(), "nn/folder"); err != nil {
		t.Fatal(err)
	}
	kinit("hank")
	_, err = l.Ticket(t.Context(), "nn/unknown") // a failure makes it read the cache again
	wantError(t, err, "kinit gina@TEST.LOCAL", "now has those of hank@TEST.LOCAL")
}
