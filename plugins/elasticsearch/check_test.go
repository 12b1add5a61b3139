//go:build long

package elasticsearch

import (
	"encoding/pem"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestCheck(t *testing.T) {
	s := firstServer(t)
	secure := s.gateway(func(w http.ResponseWriter, r *http.Request, node http.Handler) bool {
		name, password, _ := r.BasicAuth()
		switch {
		case password != "s3cr3t-right" && r.Header.Get("Authorization") != "ApiKey aWQ6czNjcjN0":
			w.WriteHeader(http.StatusUnauthorized)
		case name == "guest" && (r.Method != "GET" || r.URL.Path == "/es/"):
			forbid(w, r, node)
		default:
			http.StripPrefix("/es", node).ServeHTTP(w, r)
		}
		return true
	})
	secure.StartTLS()
	ca := rig.File(t, "ca.pem", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})))
	https := rig.Params{"address": secure.URL, "pathPrefix": "es", "tls": rig.Params{"ca": ca}}
	hangUp := func(http.ResponseWriter, *http.Request, http.Handler) { panic(http.ErrAbortHandler) }

	index, blocked := s.create(1, `{"dynamic":"strict","properties":{"id":{"type":"long"},"o":{"type":"object"},"b":{"type":"binary"}}}`), s.create(1, `{"dynamic":false}`)
	s.call("PUT", "/"+blocked+"/_settings", `{"index.blocks.write":true}`)
	for _, c := range []struct {
		reads      bool
		settings   rig.Params
		code, text string
	}{
		{false, https.And(rig.Params{"username": "etl", "password": "s3cr3t-right"}), "", "can be written"},
		{false, https.And(rig.Params{"apiKey": "id:s3cr3t"}), "", "can be written"},
		{true, https.And(rig.Params{"apiKey": "aWQ6czNjcjN0"}), "", "0 documents"},
		{false, https.And(rig.Params{"username": "etl", "password": "s3cr3t-wrong"}), "E3002", "status 401"},
		{false, https.And(rig.Params{"username": "guest", "password": "s3cr3t-right"}), "E3003", "unauthorized for user"},
		{true, https.And(rig.Params{"username": "guest", "password": "s3cr3t-right"}), "E3003", "unauthorized for user"},
		{false, https.And(rig.Params{"tls": nil}), "E3002", "tls.ca"},
		{false, s.faulty("/", map[int]injectedFault{1: hangUp}), "E3001", "connect to the cluster at 127.0.0.1"},
		{false, s.faulty("/", map[int]injectedFault{1: answerWith(200, "<html>")}), "E3006", "not one of Elasticsearch"},
		{false, s.faulty("/", map[int]injectedFault{1: answerWith(200, `{"version":{"number":"5.6.16"}}`)}), "E3006", "5.6.16 is not supported"},
		{false, rig.Params{"index": blocked}, "E3003", "index write"},
		{false, byID.And(rig.Params{"index": "missing", "writeMode": "update"}), "E3004", "does not exist"},
		{false, rig.Params{"writeMode": "delete"}, "E3006", "needs a document id"},
		{false, rig.Params{"idColumn": []string{"ID"}}, "E3006", `did you mean "id"`},
		{false, rig.Params{"column": []string{"o"}}, "E3007", "type object cannot hold"},
		{false, rig.Params{"column": []string{"b"}}, "E3007", "type binary cannot hold"},
		{false, rig.Params{"column": []string{"other"}}, "E3007", "does not allow it"},
		{false, rig.Params{"index": "t*", "cleanup": true}, "E2", "must not contain"},
		{false, rig.Params{"index": "_all", "cleanup": true}, "E2", "must not begin"},
		{false, rig.Params{"index": "<a-{now/d}>"}, "E2", "date math"},
		{false, rig.Params{"address": "http://etl:s3cr3t@" + s.Addr}, "E2", "contains a login"},
		{false, rig.Params{"sslConfig": rig.Params{"fileName": "ca.p12"}}, "E2", "sent unencrypted"},
		{true, rig.Params{"index": blocked}, "", "fields that its mapping lacks"},
		{true, rig.Params{"index": "missing"}, "E3004", "no such index"},
		{true, rig.Params{"index": "missing*"}, "E3004", "no index matches"},
		{true, rig.Params{"column": []string{"idd"}}, "E3004", `has no field "idd"`},
		{true, rig.Params{"query": rig.Params{"nonsense": rig.Params{}}}, "E3006", "nonsense"},
	} {
		u := copying(t, numbers(1), s.side(index, c.settings), nil)
		if c.reads {
			u = copying(t, s.side(index, c.settings), rig.Side{Name: "null"}, nil)
		}
		ran := u.Weft(t, "check", "--connect", u.file)
		out := ran.Stdout + ran.Stderr
		missing := slices.ContainsFunc([]string{c.code, c.text}, func(text string) bool { return !strings.Contains(out, text) })
		if missing || (ran.Code == 0) != (c.code == "") || strings.Contains(out, "s3cr3t") {
			t.Errorf("%v: want %s %q, got exit code %d:\n%s", c.settings, c.code, c.text, ran.Code, out)
		}
	}
	s.has(index)
}

func TestListHasIndicesAndAliases(t *testing.T) {
	onEachServer(t, func(t *testing.T, s server) {
		open, closed := s.create(1, "{}"), s.create(1, "{}")
		s.put(open, `{"n": 1}`, `{"n": 2}`)
		s.call("PUT", "/"+open+"/_alias/"+open+"-all", "")
		s.call("POST", "/"+closed+"/_close", "")
		c := &ReaderConfig{Connection: defaultConnection()}
		c.Address = Names{s.Addr}
		list, err := tableSource{}.List(t.Context(), c, plugins.Setup{Log: slog.New(slog.DiscardHandler)}, "")
		got := make(map[string]string)
		for _, table := range list {
			if strings.HasPrefix(table.Name, open) || table.Name == closed || table.Name[0] == '.' {
				got[table.Name] = fmt.Sprint(table.Rows, table.IsView)
			}
		}
		if want := map[string]string{open: "2 false", open + "-all": "-1 true", closed: "-1 false"}; err != nil || !maps.Equal(got, want) {
			t.Errorf("%v and %v, want %v", got, err, want)
		}
	})
}
