package mysql

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
)

// A row is refused only if the server takes it in no way: just below and at
// max_allowed_packet, by INSERT and by LOAD DATA.
func TestRowsAsLargeAsTheServerTakes(t *testing.T) {
	const limit = 1 << 20
	options := cluster.DatabaseOptions{Server: map[string]string{"max_allowed_packet": fmt.Sprint(limit)}}
	test := func(t *testing.T, db *cluster.Database) {
		t.Run("alone", func(t *testing.T) { testLargeRows(t, schemaOf(t, db), limit) })
		t.Run("beside a duplicate", func(t *testing.T) { testLargeRowBesideADuplicate(t, schemaOf(t, db), limit) })
	}
	t.Run("mariadb", func(t *testing.T) {
		testenv.Need(t, "a server")
		db, err := cluster.StartMariaDB(t.Context(), options)
		test(t, ownServer(t, db, err))
	})
	onEachMySQL(t, func(t *testing.T, version cluster.MySQLVersion) {
		testenv.Need(t, "a server")
		db, err := cluster.StartMySQL(t.Context(), version, options)
		test(t, ownServer(t, db, err))
	})
}

func testLargeRows(t *testing.T, s *schema, limit int) {
	source := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "a", Kind: plugins.KindBytes, Nullable: true},
		{Name: "b", Kind: plugins.KindBytes, Nullable: true}, {Name: "s", Kind: plugins.KindString, Nullable: true}}
	// What stands in an INSERT of one row beside its bytes: command, id, flags, bitmap, types, key and the length of the bytes.
	const frame = 1 + 4 + 1 + 4 + 1 + 1 + 4*2 + 8 + 4
	for i, c := range []struct {
		settings string
		a, b, s  int
		good     bool
	}{
		{`{"loadData": "never"}`, limit - 1 - frame, 0, 0, true},
		{`{"loadData": "never"}`, limit - frame, 0, 0, false},
		{`{"loadData": "never"}`, 0, 0, limit - 1 - frame, true},
		{`{"loadData": "never"}`, 0, 0, limit - frame, false},
		{`{}`, limit - 1 - frame, 0, 0, true},
		{`{}`, limit - 1024, limit - 1024, 0, true},
		{`{}`, 2 * limit, 0, 0, true},
		{`{"writeMode": "update"}`, 2 * limit, 0, 0, false},
		{`{"writeMode": "update"}`, limit - 1 - frame, 0, 0, true},
		{`{"writeMode": "replace"}`, limit - 1024, limit - 1024, 0, true},
	} {
		table := fmt.Sprintf("large%d", i)
		s.exec("CREATE TABLE " + table + " (id bigint PRIMARY KEY, a longblob, b longblob, s longtext)")
		l := s.start(table, source, c.settings, fmt.Sprintf(`{"table": %q}`, table))
		l.must(l.write(t.Context(), 0, 3, func(b *plugins.Batch, row int) {
			b.Columns[0].AppendInt(int64(row))
			for n, size := range []int{c.a, c.b, c.s} {
				if size == 0 || row != 1 {
					b.Columns[n+1].AppendNull()
					continue
				}
				value := make([]byte, size)
				for i := range value {
					value[i] = '\''
				}
				b.Columns[n+1].AppendBytes(value)
			}
			b.BytesRead += int64(c.a + c.b + c.s)
		}))
		_, err := l.seal(t.Context())
		l.must(err)
		want := 3
		if !c.good {
			want = 2
		}
		got := s.number(fmt.Sprintf("SELECT COUNT(*) FROM %s.%s WHERE id <> 1 OR COALESCE(LENGTH(a), 0) = %d AND COALESCE(LENGTH(b), 0) = %d AND COALESCE(LENGTH(s), 0) = %d", s.name, table, c.a, c.b, c.s))
		if int(got) != want || (len(l.refused) == 0) != c.good || !c.good && l.refused[0].Code != plugins.RowTooLarge {
			t.Errorf("%s, %d, %d and %d bytes: %d rows, refused %v, want %d rows", c.settings, c.a, c.b, c.s, got, l.refused, want)
		}
	}
}

func testLargeRowBesideADuplicate(t *testing.T, s *schema, limit int) {
	s.exec("CREATE TABLE beside (id bigint PRIMARY KEY, a longblob)")
	l := s.start("beside", []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "a", Kind: plugins.KindBytes}}, `{"table": "beside"}`)
	l.must(l.write(t.Context(), 0, 3, func(b *plugins.Batch, row int) {
		id := row / 2
		b.Columns[0].AppendInt(int64(id))
		b.Columns[1].AppendBytes(make([]byte, id*2*limit))
		b.BytesRead += int64(id * 2 * limit)
	}))
	if len(l.refused) != 1 || l.refused[0].Code != plugins.RowDuplicate {
		t.Errorf("%d rows are refused, want only the duplicate", len(l.refused))
	}
}
