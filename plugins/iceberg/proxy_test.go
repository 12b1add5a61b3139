//go:build long

package iceberg_test

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// useProxy puts a handler between weft and the real catalogue. That has no logins, no keys for S3, and no faults, so
// the handlers add them as the specification of the REST protocol describes. All metadata still comes from the catalogue.
func (tb *table) useProxy(handle func(w http.ResponseWriter, r *http.Request, catalog http.Handler)) {
	address, err := url.Parse(lake.URL)
	must(tb.t, err)
	catalog := httputil.NewSingleHostReverseProxy(address)
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { handle(w, r, catalog) }))
	tb.t.Cleanup(proxy.Close)
	tb.catalog = proxy.URL
}

func TestOAuthAndPrefixes(t *testing.T) {
	const secret, usesOfToken = "s3cr&t +", 3
	var uses atomic.Int64
	tb, source := newTable(t), pairs(t, `[1,"a"]`)
	tb.useProxy(func(w http.ResponseWriter, r *http.Request, catalog http.Handler) {
		token, bearer := fmt.Sprint("token", min(1, uses.Load()/usesOfToken)), strings.TrimPrefix(r.Header.Get("Authorization"), "Bearer ")
		switch path, hasPrefix := strings.CutPrefix(r.URL.Path, "/api/v1/lakes/7/"); {
		case path == "/api/v1/oauth/tokens" && r.PostFormValue("client_id") == "etl" && r.PostFormValue("client_secret") == secret:
			fmt.Fprintf(w, `{"access_token":%q,"token_type":"bearer"}`, token)
		case bearer != token:
			w.WriteHeader(http.StatusUnauthorized)
		case r.RequestURI == "/api/v1/config?warehouse=w":
			fmt.Fprint(w, `{"defaults":{"prefix":"other"},"overrides":{"prefix":"lakes/7"}}`)
		case hasPrefix:
			uses.Add(1)
			r.URL.Path = "/v1/" + path
			catalog.ServeHTTP(w, r)
		default:
			w.WriteHeader(http.StatusBadRequest)
		}
	})
	logIn := func(user, key, value string) rig.Ran {
		target := strings.Replace(tb.url(), "//", "//"+user, 1) + "?prefix=/api&warehouse=w"
		ran := tb.weft("copy", "-v", source.url(), target, "--append", "--writer", key+"=file:"+rig.File(t, key, value))
		if strings.Contains(ran.Stdout+ran.Stderr, value) {
			t.Errorf("the output has the %s", key)
		}
		return ran
	}
	logIn("etl@", "password", "mistyped").Want(t, 6)
	logIn("etl@", "password", secret).Want(t, 0)
	logIn("", "token", "token0").Want(t, 6)
	logIn("", "token", "token1").Want(t, 0)
	tb.javaFinds(`[1,"a"]`, `[1,"a"]`)
}

func TestVendedCredentials(t *testing.T) {
	bucket := servers.Bucket(t, cluster.MinIO)
	folder := "s3://" + bucket.Name + "/data"
	tb := newTable(t, createPairs, fmt.Sprintf(`set "write.data.path", %q`, folder))
	vended := fmt.Sprintf(`{"config":{"s3.endpoint":%q,"s3.path-style-access":"true"},"storage-credentials":[
		{"prefix":%q,"config":{"s3.access-key-id":%q,"s3.secret-access-key":%q}},
		{"prefix":"s3://","config":{"s3.access-key-id":"other","s3.secret-access-key":"other"}}],`,
		bucket.Store.URL, folder, cluster.StoreAccessKey, cluster.StoreSecretKey)
	tb.useProxy(func(w http.ResponseWriter, r *http.Request, catalog http.Handler) {
		if r.Header.Get("X-Iceberg-Access-Delegation") != "vended-credentials" {
			t.Error("weft does not ask for credentials")
		}
		answer := httptest.NewRecorder()
		catalog.ServeHTTP(answer, r)
		w.WriteHeader(answer.Code)
		w.Write(bytes.Replace(answer.Body.Bytes(), []byte("{"), []byte(vended), 1))
	})
	tb.copyFrom(pairs(t, `[1,"a"]`)).Want(t, 0)
	sameRows(t, "weft", tb.read(), []string{`[1,"a"]`})
	if keys, err := bucket.Keys(t.Context(), "data/weft-"); err != nil || strings.Count(fmt.Sprint(keys), ".parquet") != 1 {
		t.Errorf("want one file in the bucket: %q, %v", keys, err)
	}
}

func TestNestedNamespace(t *testing.T) {
	tb, source := newTable(t), pairs(t, `[1,"a"]`)
	nested := strings.TrimSuffix(tb.url(), "/t") + ".raw/t"
	tb.weft("copy", source.url(), nested).Want(t, 0)
	tb.weft("copy", nested, tb.url()).Want(t, 0)
	tb.javaFinds(`[1,"a"]`)
}

// The catalogue has a name that only the proxy knows. It moves the client, and wants headers and the token of the table.
func TestProxyHeadersAndTokenOfATable(t *testing.T) {
	const tenant = "secret-tenant"
	tb, source := pairs(t, `[1,"a"]`), pairs(t, `[2,"b"]`)
	tb.useProxy(func(w http.ResponseWriter, r *http.Request, catalog http.Handler) {
		path, isMoved := strings.CutPrefix(r.URL.Path, "/moved")
		r.URL.Path = path
		switch {
		case r.Host != "catalog.invalid" || r.Header.Get("X-Tenant") != tenant:
			w.WriteHeader(http.StatusBadRequest)
		case !isMoved && path == "/v1/config":
			fmt.Fprint(w, `{"defaults":{"header.X-Region":"north"},"overrides":{"uri":"http://catalog.invalid/moved"}}`)
		case !isMoved || r.Header.Get("X-Region") != "north":
			w.WriteHeader(http.StatusBadRequest)
		case r.Method == http.MethodGet:
			answer := httptest.NewRecorder()
			r.Header.Del("Accept-Encoding")
			catalog.ServeHTTP(answer, r)
			fmt.Fprintf(w, `{"config":{"token":"of-table"},%s`, answer.Body.String()[1:])
		case r.Header.Get("Authorization") != "Bearer of-table":
			w.WriteHeader(http.StatusForbidden)
		default:
			catalog.ServeHTTP(w, r)
		}
	})
	headers := fmt.Sprintf(`--writer=headers={"X-Tenant": %q}`, "file:"+rig.File(t, "tenant", tenant))
	ran := tb.weft("copy", "-v", source.url(), strings.Replace(tb.url(), tb.catalog, "http://catalog.invalid", 1), "--append", headers, "--writer=proxy="+tb.catalog)
	if ran.Want(t, 0); strings.Contains(ran.Stdout+ran.Stderr, tenant) {
		t.Error("the output has the value of a header")
	}
	tb.javaFinds(`[1,"a"]`, `[2,"b"]`)
}
