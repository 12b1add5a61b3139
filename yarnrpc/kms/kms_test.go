package kms

import (
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// The servers of this file fail on demand. test/clusters/secure has a real KMS.

func TestParseProvider(t *testing.T) {
	for uri, want := range map[string][]string{
		"kms://https@a;b.example:9600/kms": {"a:9600", "b.example:9600"},
		"kms://https@a/kms/":               {"a:443"},
		"kms://http@a":                     {"a:80"},
		"":                                 nil,
		"jceks://file/keys":                nil,
		"kms://http@a:1;b:2/kms":           nil,
		"kms://ftp@a:1/kms":                nil,
	} {
		p, err := ParseProvider(uri)
		if !slices.Equal(p.addresses, want) || errors.Is(err, ErrNoProvider) != (want == nil) {
			t.Errorf("%q: %v, %v", uri, p.addresses, err)
		}
	}
}

// clientOf starts a server for each handler. The client asks the first one first.
func clientOf(t testing.TB, retryFor time.Duration, handlers ...http.HandlerFunc) *Client {
	t.Helper()
	p := Provider{URI: "the KMS", scheme: "http", path: "/kms"}
	for _, h := range handlers {
		server := httptest.NewServer(h)
		t.Cleanup(server.Close)
		p.addresses = append(p.addresses, server.Listener.Addr().String())
	}
	c, err := New(p, Options{Conf: hadoopconf.New(nil), User: "alice", RetryFor: retryFor})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	c.current.Store(0)
	return c
}

func answer(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(status)
		io.WriteString(w, body)
	}
}

func hangUp(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func TestDecryptWaitsForAServer(t *testing.T) {
	var calls atomic.Int32
	c := clientOf(t, time.Minute, hangUp, func(w http.ResponseWriter, r *http.Request) {
		if want := "/kms/v1/keyversion/a%2Fb%3F@1/_eek?eek_op=decrypt&user.name=alice"; r.RequestURI != want {
			t.Errorf("the request is %s, want %s", r.RequestURI, want)
		}
		if calls.Add(1) < 3 {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		io.WriteString(w, `{"material": "-_8"}`)
	})
	if key, err := c.Decrypt(t.Context(), nn.Encryption{ZoneKeyVersion: "a/b?@1"}); err != nil || string(key) != "\xfb\xff" {
		t.Errorf("%q, %v", key, err)
	}
}

func TestRefusalIsFinal(t *testing.T) {
	for body, want := range map[string]string{
		`{"RemoteException": {"message": "not\nyou"}}`:      "not you (HTTP 403)",
		`<html><title>token can&apos;t be found</title>...`: "token can't be found (HTTP 403)",
		``: "Forbidden",
	} {
		c := clientOf(t, time.Hour, answer(http.StatusForbidden, body), answer(http.StatusOK, `{"material": "AA"}`))
		if _, err := c.Decrypt(t.Context(), nn.Encryption{}); !errors.Is(err, fs.ErrPermission) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %s", err, want)
		}
	}
}

func TestErrorHasNoToken(t *testing.T) {
	secret := token.Token{Password: []byte("the password of the token")}
	_, err := clientOf(t, 0, hangUp).RenewDelegationToken(t.Context(), secret)
	if !errors.Is(err, ErrUnavailable) || strings.Contains(err.Error(), secret.EncodeURL()) {
		t.Error(err)
	}
}

func FuzzAnswers(f *testing.F) {
	f.Add(true, `{"material": "+/8=", "long": 1700000000000, "Token": {"urlString": "AAAAAA"}}`)
	f.Add(true, `{}`)
	f.Add(false, `<title>`)
	var current atomic.Value
	c := clientOf(f, 0, func(w http.ResponseWriter, r *http.Request) { current.Load().(http.HandlerFunc)(w, r) })
	f.Fuzz(func(t *testing.T, ok bool, body string) {
		current.Store(answer(map[bool]int{true: http.StatusOK, false: http.StatusForbidden}[ok], body))
		if key, err := c.Decrypt(t.Context(), nn.Encryption{}); err == nil && (!ok || len(key) == 0) {
			t.Errorf("key %q", key)
		}
		issued, err := c.DelegationToken(t.Context(), "yarn")
		if err == nil && !ok {
			t.Errorf("token %v", issued)
		}
		if until, err := c.RenewDelegationToken(t.Context(), issued); err == nil && (!ok || until.UnixMilli() <= 0) {
			t.Errorf("valid until %v", until)
		}
	})
}
