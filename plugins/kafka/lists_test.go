//go:build long

package kafka

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

func TestArraysBecomeListsOnRequest(t *testing.T) {
	w := newWatched(t)
	w.execute("DROP TABLE t", "CREATE TABLE t (id int PRIMARY KEY, words text[], days date[], amounts numeric(6,2)[])")
	source, changes := w.url(w.database), newTopic(t, 1)
	history := []string{"copy", source, changes.url(), "--history=now", "--writer=format=debezium", "--nested"}
	w.does(history...)
	want := w.records(true, `INSERT INTO t VALUES (1, '{a,"b c",NULL}', '{1969-12-31}', '{1.5}'), (2, '{}', NULL, NULL)`)
	w.does(history...)
	var essences [2][]string
	for i, record := range changes.records() {
		essences[0], essences[1] = append(essences[0], essence(record)), append(essences[1], essence(want[i]))
	}
	if wantSame(t, essences[0], essences[1]); len(essences[0]) != len(want) {
		t.Fatalf("weft has written %d records, and Debezium %d", len(essences[0]), len(want))
	}

	const records = `{"id":1,"words":%s,"days":%s,"amounts":%s}`
	texts, lists := newTopic(t, 1), newTopic(t, 1)
	w.does("copy", source, texts.url(), "--where=id = 1")
	texts.want(fmt.Sprintf(records, `"{a,\"b c\",NULL}"`, `"{1969-12-31}"`, `"{1.50}"`))
	w.does("copy", source, lists.url(), "--where=id = 1", "--nested")
	lists.want(fmt.Sprintf(records, `["a","b c",null]`, `["1969-12-31"]`, `[1.50]`))

	registry, err := cluster.StartRegistry(t.Context())
	must(t, err)
	defer registry.Close()
	typed := newTopic(t, 1)
	w.does(avroFlags("writer", registry.URL, "copy", source, typed.url(), "--nested")...)
	wantSame(t, typed.confluent("read", registry.URL), []string{"b'1'|id=1|words=['a', 'b c', None]|days=[datetime.date(1969, 12, 31)]|amounts=[Decimal('1.50')]",
		"b'2'|id=2|words=[]|days=None|amounts=None"})
}
