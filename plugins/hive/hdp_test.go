//go:build long

package hive

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/test/cluster"
)

// insertEvents returns the INSERT events of the notification log.
func (w *world) insertEvents() (events []string) {
	conn, err := thrift.Dial(w.t.Context(), w.hive.MetastoreAddr, nil)
	must(w.t, err)
	defer conn.Close()
	r, err := conn.Call(w.t.Context(), "get_next_notification", thrift.Struct{{ID: 1, Value: thrift.Struct{{ID: 1, Value: int64(0)}}}})
	must(w.t, err)
	for _, e := range r.Struct(0).Structs(1) {
		if e.String(3) != "INSERT" {
			continue
		}
		var message struct{ PtnObjJSON, Replace string }
		must(w.t, json.Unmarshal([]byte(e.String(6)), &message))
		_, partition, _ := strings.Cut(message.PtnObjJSON, "/p=")
		events = append(events, fmt.Sprintf("%s %.1s replace=%s", e.String(5), partition, message.Replace))
	}
	return events
}

func TestSettingsOfHDP(t *testing.T) {
	h, err := cluster.StartHive(t.Context(), cluster.HiveOptions{Version: cluster.Hive3, Queries: true, LikeHDP: true})
	must(t, err)
	t.Cleanup(func() { must(t, h.Close()) })
	w := worldIn(t, h)

	w.move(w.lines(idAndP, "1|a", "2|b"), w.side("parted", params{"partition": "p"}))
	w.move(w.lines(idAndP, "3|b", "4|c"), w.side("parted", params{"writeMode": "overwrite"}))
	w.move(w.lines("id int", "1"), w.side("purged", params{"create": createManaged}))
	w.want(w.insertEvents(), "parted b replace=true", "purged  replace=false")

	w.query("CREATE EXTERNAL TABLE judge (id int)")
	for _, name := range []string{"parted", "purged"} {
		if got, want := w.folder(name), strings.TrimSuffix(w.folder("judge"), "judge")+name; got != want || w.table(name).Kind != metastore.External {
			t.Errorf("%s is a %s in %s, want an external table in %s", name, w.table(name).Kind, got, want)
		}
	}
	w.want([]string{w.table("purged").Parameters["external.table.purge"]}, "true")
	w.want(w.query("SELECT * FROM purged"), "1")

	w.query("CREATE TABLE usual (id int) PARTITIONED BY (p string) STORED AS ORC")
	if !w.table("usual").Transactional() {
		t.Error("the usual table is not transactional")
	}
	w.move(w.lines(idAndP, "1|a", "2|b"), w.served("usual", nil))
	w.want(w.query("SELECT * FROM usual"), "1|a", "2|b")
	w.wantNoStaging()
}
