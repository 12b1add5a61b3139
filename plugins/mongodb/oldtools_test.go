package mongodb

import (
	"os"
	"strings"
	"testing"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/plugins"
)

var shanghai = time.FixedZone("CST", 8*3600)

// eachRecorded visits the lines of a file with results of a real tool.
func eachRecorded(t *testing.T, name string, visit func(cells []string, want string)) {
	text, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if cells := strings.Split(strings.TrimSuffix(line, "\n"), "\t"); line[0] != '#' {
			visit(cells, strings.TrimPrefix(cells[len(cells)-1], "weft: "))
		}
	}
}

// isDocument compares with Extended JSON. A missing document is "refused".
func isDocument(got bson.Raw, want string) bool {
	if got == nil {
		return want == "refused"
	}
	var document bson.Raw
	return bson.UnmarshalExtJSON([]byte(want), false, &document) == nil && document.String() == got.String()
}

func TestQueriesAsInTheJavaDriver(t *testing.T) {
	eachRecorded(t, "queries.tsv", func(cells []string, want string) {
		if got, err := (shell{shanghai}).parse(cells[0]); !isDocument(got, want) {
			t.Errorf("%s: got %s, %v; want %s", cells[0], got, err, want)
		}
	})
}

func TestFieldsAsInDataX(t *testing.T) {
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	eachRecorded(t, "dataxwriter.tsv", func(cells []string, want string) {
		field := Field{Name: "a", Splitter: ","}
		field.Type, field.ItemType, _ = strings.Cut(strings.ToLower(cells[0]), ":")
		config := &WriterConfig{Connection: Connection{dialect: plugins.DialectDataX}, Column: []Field{field}}
		from, err := plugins.ParseType(cells[1])
		check(err)
		from.Nullable = true
		b := plugins.NewBatch([]plugins.Column{from})
		if cells[2] == "null" {
			b.Columns[0].AppendNull()
		} else {
			check(plugins.ParseText(&b.Columns[0], []byte(cells[2])))
		}
		to, _, err := config.mapFields([]plugins.Column{from})
		check(err)
		converter, err := plugins.NewConverter(from, to[0], shanghai)
		check(err)
		l, _, err := (&target{config: config}).layoutOf(to)
		check(err)
		var refused plugins.Refusals
		var got bson.Raw
		refused.Reset(1)
		if converter.Convert(&b.Columns[0], &refused); refused.Len() == 0 {
			got, _ = l.document(b, 0)
		}
		if !isDocument(got, want) {
			t.Errorf("%q: got %s", cells, got)
		}
	})
}

func TestOldConnections(t *testing.T) {
	for _, c := range []struct {
		dialect        plugins.Dialect
		settings, want string
	}{
		{plugins.DialectDataX, `"address": ["h:1"], "dbName": "d", "userName": "u", "userPassword": "p"`, "h:1 d.c u p d"},
		{plugins.DialectDataX, `"address": ["h:1"], "dbName": "d", "userName": "u", "userPassword": ""`, "h:1 d.c   d"},
		{plugins.DialectDataX, `"connection": {"address": ["h"], "database": "d", "collection": "e", "authDb": "a"}`, "h d.e   a"},
		{plugins.DialectFlinkX, `"hostPorts": "h:1, i:2", "database": "d", "username": "u", "password": "p"`, "h:1 i:2 d.c u p d"},
		{plugins.DialectFlinkX, `"url": "mongodb://u:p%40@h:1,i:2/d?authSource=a&w=1", "database": "x"`, "h:1 i:2 d.c u p@ a"},
		{plugins.DialectFlinkX, `"url": "mongodb://u:p@h/d?authMechanism=GSSAPI"`, "url cannot be used: its option authMechanism is not supported"},
	} {
		config := &ReaderConfig{Connection: defaultConnection()}
		jsonconfig.Decode([]byte(`{"collectionName": "c", "column": ["a"], `+c.settings+"}"), config, c.dialect)
		got := strings.Join(append(config.Address, config.namespace(), config.Username, config.Password.Reveal(), config.AuthDB), " ")
		if found := config.Validate(); len(found) > 0 {
			got = found[0].Text
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.settings, got, c.want)
		}
	}
}
