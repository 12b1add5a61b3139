package web

import (
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/internal/ui/page"
	"github.com/weft-hadoop/weft/plugins"
)

func (u *testUI) saveConnection(pairs ...string) testAnswer {
	form := url.Values{"system": {"mysql"}, "host": {"127.0.0.1"}, "port": {"1"}, "database": {"shop"}, "user": {"etl"}, "only": {"save"}}
	for pair := range slices.Chunk(pairs, 2) {
		form.Set(pair[0], pair[1])
	}
	return u.post("/connections", form).lacks("HUSH")
}

func (u *testUI) wantSecrets(want string) {
	u.t.Helper()
	files, _ := filepath.Glob(u.options.Client.StateDir + "/secrets/*")
	got := ""
	for _, file := range files {
		content, _ := os.ReadFile(file)
		got += string(content)
	}
	if got != want {
		u.t.Fatalf("the stored secrets are %q, want %q", got, want)
	}
}

func TestPasswordOfAConnectionStaysWithItsServer(t *testing.T) {
	u := newTestUI(t)
	u.saveConnection("password", "HUSH-1").want(303)
	reference := connections.List(u.client)[0].Password
	u.get("/connections/form?name=shop").want(200, `value="127.0.0.1"`, `value="etl"`).lacks("HUSH")
	for _, only := range []string{"", "test", "save"} {
		u.saveConnection("only", only, "existing", "shop", "port", "2").want(400, "belongs to another server")
		u.saveConnection("only", only, "existing", "shop", "port", "2", "password", reference).want(400, "belongs to another server")
		u.saveConnection("only", only, "port", "2", "password", reference).want(400, "belongs to another server")
	}
	u.saveConnection("existing", "shop", "password", "HUSH-2").want(303)
	if u.wantSecrets("HUSH-2\n"); connections.List(u.client)[0].Password != reference {
		t.Error("a failed run would not find the corrected password")
	}
	u.saveConnection("existing", "shop", "port", "2", "password", "HUSH-3").want(303)
	if u.wantSecrets("HUSH-3\n"); connections.List(u.client)[0].Password == reference {
		t.Error("an old run would send the new password to the old server")
	}
	u.post("/connections/shop/remove", nil).want(303)
	u.wantSecrets("")
	u.get("/connections").want(200).lacks("etl@", "site settings")
}

func TestPasswordOfAJobDoesNotFollowItsConnection(t *testing.T) {
	u := newTestUI(t)
	u.saveConnection().want(303)
	u.writeJob("a.json", `{"weft": 1, "job": {"content": [{"reader": {"connection": "shop", "parameter": {"password": "HUSH"}}}]}}`)
	u.saveConnection("existing", "shop", "description", "the shop").want(303)
	u.saveConnection("existing", "shop", "port", "2").want(400, "a.json would send")
	u.post("/connections/shop/remove", nil).want(303)
	u.saveConnection("port", "2").want(400, "a.json would send")
}

func TestWrongConnectionsAreNotSaved(t *testing.T) {
	u := newTestUI(t, withSite(t, `{"connections": {"shared": {"url": "mysql://etl@127.0.0.1:1/shop"}}}`))
	for _, pairs := range [][]string{{"name", "shared"}, {"existing", "shared"}, {"name", "../a"}, {"host", ""}, {"host", "a@b"}, {"port", "x"},
		{"system", "other", "url", "mysql://etl:HUSH@127.0.0.1:1/shop"}, {"system", "other", "url", "mysql://127.0.0.1:1/shop/orders"}} {
		if a := u.saveConnection(append(pairs, "password", "HUSH")...); a.StatusCode < 400 || len(connections.List(u.client)) != 1 {
			t.Errorf("%q: status %d", pairs, a.StatusCode)
		}
	}
	u.post("/connections/shared/remove", nil).want(400)
	u.wantSecrets("")
}

func TestEachTileMakesAConnectionThatItCanEdit(t *testing.T) {
	u := newTestUI(t)
	for _, s := range u.tiles {
		u.saveConnection("system", s.ID, "name", s.ID, "user", "a@b", "path", "/data/a.db", "folder", "in", "bucket", "lake", "tls", "true",
			"password", "HUSH", "secretKey", "HUSH", "url", "mysql://etl@127.0.0.1:1/shop?useSSL=true").want(303)
		u.get("/connections/form?name="+s.ID).want(200, `name="system" value="`+s.ID+`"`).lacks("HUSH")
		if w := u.openWizard("?source="+s.ID+"&step=target").use("writer-use-"+s.ID, s.ID); strings.Contains(w.Text, `"sync"`) == (s.ID == "kafka") {
			t.Errorf("want a sync, except into a topic: %s\n%s", w.Message, w.Text)
		}
	}
}

func TestTileOfIcebergEditsOnlyURLsThatItCanHold(t *testing.T) {
	tiles := newTestUI(t).tiles
	for address, want := range map[string]string{
		"iceberg+http://h:8181/shop": "iceberg", "iceberg+https://etl@h/shop": "iceberg",
		"iceberg+https://h/shop?prefix=/api": otherSystem, "iceberg://h:9083/shop": otherSystem,
		"iceberg://shop": otherSystem, "iceberg://shop?warehouse=hdfs://ns/lake": otherSystem,
	} {
		if s, parts := tiles.split(address); s.ID != want || s.join(parts) != address {
			t.Errorf("%s becomes %s in the form of %s", address, s.join(parts), s.ID)
		}
	}
}

func TestTileOfPaimonWritesAndListsAWarehouse(t *testing.T) {
	u, warehouse := newTestUI(t), "file://"+t.TempDir()
	u.saveConnection("system", "paimon", "host", "", "warehouse", warehouse).want(303)
	u.get("/connections/form?name=shop").want(200, `name="system" value="paimon"`, warehouse)
	u.startByPage("a.json", `{"weft": 1, "job": {"content": [{
		"reader": {"name": "stream", "parameter": {"rows": 3, "column": [{"name": "id", "type": "int"}]}},
		"writer": {"connection": "shop", "parameter": {"table": "glaciers"}}}]}}`)
	w := u.openWizard("?source=shop&step=target").use("writer-use-shop", "shop")
	u.post("/editor/tables", url.Values{"draft": {w.Draft}, "text": {w.Text}}).want(200, "glaciers", "1 of 1 selected")
}

func TestPluginOfAProgramGetsItsTile(t *testing.T) {
	u := newTestUI(t, func(o *Options) {
		o.Client.Plugins = []plugins.Plugin{{Name: "cards",
			URLs: &plugins.URLs{Schemes: []string{"cards"}, Locate: func(plugins.URLRequest) (plugins.Address, error) { return plugins.Address{}, nil }},
			Presentation: plugins.Presentation{Title: "Index cards", Chinese: `{"Drawer": "抽屉"}`, Form: &plugins.Form{Mark: "Ca", Color: "#123456",
				Fields: []plugins.FormField{{Name: "host", Label: "Host"}, {Name: "database", Label: "Drawer"}}}}}}
	})
	u.get("/connections").want(200, `id="new-cards"`, "Index cards")
	u.get("/connections/form?system=cards").want(200, "Drawer")
	u.get("/static/weft.css").want(200, `[data-system="cards"] { background: #123456; }`)
	s := (&call{Server: u.Server, lang: page.Chinese}).systems().named("cards")
	if address := s.join(url.Values{"host": {"h"}, "database": {"a"}}); address != "cards://h/a" || s.Fields[0].Label+s.Fields[1].Label != "主机抽屉" {
		t.Errorf("the form makes %s of %+v", address, s.Fields)
	}
}

func TestTileOfS3SignsWithItsKeys(t *testing.T) {
	store := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !strings.Contains(r.Header.Get("Authorization"), "Credential=the-key/") {
			t.Errorf("%s is not signed with the key", r.URL)
		}
		http.Error(w, "<Error><Code>AccessDenied</Code></Error>", http.StatusForbidden)
	}))
	defer store.Close()
	u := newTestUI(t)
	u.saveConnection("only", "", "system", "s3", "bucket", "lake", "endpoint", store.URL, "accessKey", "the-key", "secretKey", "HUSH").want(200, "AccessDenied")
	if u.mask.Text("HUSH") == "HUSH" {
		t.Error("the secret key was not read from its file")
	}
}

func TestDialogSetsAndRemovesTLSAndJumpHost(t *testing.T) {
	u := newTestUI(t)
	u.saveConnection("tls-mode", "required", "ssh-host", "127.0.0.1:2", "ssh-username", "hop", "ssh-password", "HUSH").want(303)
	u.get("/connections/form?name=shop").want(200, `value="required"`, `value="hop"`).lacks("HUSH")
	u.saveConnection("existing", "shop").want(303)
	u.wantSecrets("")
}

func TestRefusedLoginLinksItsConnection(t *testing.T) {
	db, schema := mappedMariaDB(t)
	u := newTestUI(t)
	u.saveConnection("system", "other", "name", "shop", "url", "mysql://nobody@"+db.Addr()+"/"+schema, "password", "HUSH").want(303)
	run := u.startByPage("a.json", `{"weft": 1, "job": {"content": [{"reader": {"connection": "shop"}, "tables": [{"match": "*"}],
		"writer": {"name": "sqlite", "parameter": {"url": "sqlite:`+t.TempDir()+`/a.db", "table": "{table}"}}}]}}`)
	u.get(run.Link("")).want(200, `href="/connections#named-shop"`)
	u.await("/job?file=a.json", "a.db</strong>")
}
