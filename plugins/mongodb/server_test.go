//go:build long

package mongodb

import (
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo/options"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	server  *cluster.MongoDB
	program = rig.Program{Points: true}
)

func TestMain(m *testing.M) {
	var err error
	if server, err = cluster.StartMongoDB(context.Background()); err != nil {
		log.Fatal(err)
	}
	code := m.Run()
	if err := errors.Join(program.Close(), server.Close()); err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// open connects to a collection, and inserts documents in Extended JSON.
func open(t *testing.T, database, name string, documents ...string) *session {
	s := &session{Connection: &Connection{Address: []string{server.Addr}, Database: database, Collection: name, dialect: plugins.DialectNative}}
	must(t, s.connect(t.Context()))
	t.Cleanup(func() { s.Close() })
	for _, text := range documents {
		var document bson.Raw
		must(t, bson.UnmarshalExtJSON([]byte(text), false, &document))
		_, err := s.collection.InsertOne(t.Context(), document)
		must(t, err)
	}
	return s
}

func stored(t *testing.T, s *session) (list []bson.Raw) {
	cursor, err := s.collection.Find(t.Context(), bson.D{}, options.Find().SetSort(byID(1)))
	must(t, err)
	must(t, cursor.All(t.Context(), &list))
	return list
}

func mixedIDs() (documents, numbers []string) {
	for i, id := range strings.Fields(`{"$minKey":1} null {"$numberDouble":"NaN"} 1 1.5 2 9007199254740993 "" "1" {"a":1}
{"$oid":"0123456789abcdef01234567"} true {"$date":"2020-01-01T00:00:00Z"} {"$maxKey":1}`) {
		documents = append(documents, fmt.Sprintf(`{"_id":%s,"n":%d}`, id, i))
		numbers = append(numbers, plugintest.Row(fmt.Sprint(i)))
	}
	return documents, numbers
}

func checkReader(t *testing.T, config *ReaderConfig, want []string, refused int) {
	columns, err := config.columns()
	must(t, err)
	plugintest.Check(t, plugintest.Suite{Reader: &plugintest.Reader{
		New: func() (plugins.Reader, error) {
			return newReader(config, plugins.Setup{Columns: columns, MaxRowBytes: 1 << 20}), nil
		},
		Columns: columns, Rows: len(want), Refused: refused, Want: want, Resumes: config.Collection != "view",
	}})
}

func TestReaderConformsWithMixedIDs(t *testing.T) {
	documents, want := mixedIDs()
	s := open(t, "read", "mixed", documents...)
	config := &ReaderConfig{Connection: *s.Connection, Column: []Column{{Name: "n", Type: "bigint"}}}
	checkReader(t, config, want, 0)
	must(t, s.collection.Database().CreateView(t.Context(), "view", "mixed", bson.A{}))
	config.Collection = "view"
	checkReader(t, config, want, 0)
}

func TestReaderKeepsOrRefusesValues(t *testing.T) {
	const uuid, null = "01234567-89ab-cdef-0123-456789abcdef", plugintest.Null
	s := open(t, "read", "values", `{"_id":9007199254740993}`, `{"_id":9007199254740992,"j":1}`, `{"j":[1],"a":{"b":1.5}}`,
		`{"u":{"$uuid":"`+uuid+`"}}`, `{"a":[{"b":1}]}`, `{"a":{"b":1.234}}`, `{"u":1}`, `{"t":{"$date":{"$numberLong":"-62167219200000"}}}`)
	checkReader(t, &ReaderConfig{Connection: *s.Connection, Query: `{"_id":{"$ne":9007199254740993}}`,
		Column: []Column{{Name: "j", Type: "json"}, {Name: "a.b", Type: "decimal(5,2)"}, {Name: "u", Type: "string"}, {Name: "t", Type: "timestamp"}}},
		[]string{plugintest.Row("1", null, null, null), plugintest.Row("[1]", "1.50", null, null), plugintest.Row(null, null, uuid, null),
			plugintest.Row(null, null, "1", null)}, 3)
}

func TestWritersConform(t *testing.T) {
	t.Run("insert", func(t *testing.T) { checkWriter(t, WriterConfig{WriteMode: modeInsert, IDColumn: []string{"id"}}, "") })
	t.Run("upsert", func(t *testing.T) { checkWriter(t, WriterConfig{WriteMode: modeUpsert, IDColumn: []string{"id"}}, "") })
	t.Run("replace", func(t *testing.T) {
		checkWriter(t, WriterConfig{WriteMode: modeUpsert, ReplaceKey: []string{"id"}}, "")
	})
	t.Run("staged", func(t *testing.T) { checkWriter(t, WriterConfig{WriteMode: modeInsert}, `{"staged":true}`) })
}

func checkWriter(t *testing.T, config WriterConfig, survey string) {
	columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "s", Kind: plugins.KindString, Nullable: true}}
	plugintest.Check(t, plugintest.Suite{Writer: &plugintest.Writer{
		Columns: columns, VisibleAtWrite: survey == "", LaterSettings: []string{"", "truncate"},
		NewTarget: func() (*plugintest.Target, error) {
			s := open(t, "write", bson.NewObjectID().Hex())
			must(t, s.Close())
			create := func(run, settings string) (plugins.Writer, error) {
				config := config
				config.Connection, config.Truncate = *s.Connection, settings == "truncate"
				return newWriter(&config, plugins.Setup{Run: run, Columns: columns, Survey: survey})
			}
			return &plugintest.Target{NewLater: create,
				New: func() (plugins.Writer, error) { return create("plugintest", "") },
				Visible: func(context.Context) (rows []string, _ error) {
					must(t, s.connect(t.Context()))
					for _, document := range stored(t, s) {
						text, ok := document.Lookup("s").StringValueOK()
						if !ok {
							text = plugintest.Null
						}
						rows = append(rows, plugintest.Row(fmt.Sprint(document.Lookup("id").Int64()), text))
					}
					return rows, s.Close()
				}}, nil
		},
	}})
}

func TestWriterKeepsOrRefusesValues(t *testing.T) {
	ctx, s := t.Context(), open(t, "write", "values")
	must(t, s.collection.Database().CreateCollection(ctx, "values", options.CreateCollection().SetValidator(bson.M{"k": bson.M{"$ne": 2}})))
	columns := []plugins.Column{{Name: "k", Kind: plugins.KindInt64}, {Name: "j", Kind: plugins.KindJSON}, {Name: "t", Kind: plugins.KindDatetime}}
	b := plugins.NewBatch(columns)
	for _, row := range [][2]int64{{1, 0}, {3, 1}, {2, 0}, {1, 5000}} {
		b.Columns[0].AppendInt(row[0])
		b.Columns[1].AppendString(`{"a":[0.1,18446744073709551617]}`)
		b.Columns[2].AppendInt(row[1])
		b.EndRow(1)
	}
	w := &directWriter{target: &target{session: *s, config: &WriterConfig{WriteMode: modeUpsert, IDColumn: []string{"k"}}}}
	_, err := w.Open(ctx, plugins.Attempt{Columns: columns})
	must(t, err)
	var dirty *plugins.RowErrors
	if err := w.Write(ctx, b); !errors.As(err, &dirty) || len(dirty.Rows) != 2 || dirty.Rows[1].Index != 2 {
		t.Fatalf("want the rows 1 and 2 refused: %v", err)
	}
	const want = `{"a": [{"$numberDouble":"0.1"},{"$numberDecimal":"18446744073709551617"}]}`
	if got := stored(t, s); len(got) != 1 || got[0].Lookup("t").DateTime() != 5 || got[0].Lookup("j").String() != want {
		t.Errorf("stored %s", got)
	}
	_, _, err = w.Map(ctx, columns)
	must(t, err)
	open(t, "write", "values", `{"k":7}`)
	if _, _, err = w.Map(ctx, columns); plugins.ReasonOf(err) != plugins.ReasonSchema {
		t.Errorf("a collection with other ids: %v", err)
	}
}

func TestLogin(t *testing.T) {
	s := open(t, "admin", "none")
	user := bson.D{{Key: "createUser", Value: "etl"}, {Key: "pwd", Value: "right"}, {Key: "roles", Value: bson.A{}}}
	must(t, s.collection.Database().RunCommand(t.Context(), user).Err())
	for _, password := range []string{"right", "wrong"} {
		must(t, s.Close())
		s.Username, s.Password = "etl", plugins.NewSecret(password)
		if _, err := s.specification(t.Context()); password == "right" {
			must(t, err)
		} else if plugins.ReasonOf(err) != plugins.ReasonAuth {
			t.Errorf("a wrong password: %v", err)
		}
	}
}

func TestProgramCopies(t *testing.T) {
	documents, _ := mixedIDs()
	source, r, url := open(t, "from", "mixed", documents...), rig.New(t, nil, nil, &program), "mongodb://"+server.Addr
	r.Weft(t, "copy", url+"/from", url+"/to", "--state-dir", t.TempDir()).Want(t, 0)
	if got, want := fmt.Sprint(stored(t, open(t, "to", "mixed"))), fmt.Sprint(stored(t, source)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	r.Weft(t, "copy", rig.File(t, "twice.csv", "id,n\n1,1\n1,2\n"), url+"/to/twice", "--upsert", "--key", "id", "--state-dir", t.TempDir()).Want(t, 0, "keeps the last row of each key")
	file := rig.File(t, "rows.csv", "id,price,day\n1,1.50,2020-01-02\n2,2.25,2020-01-03\n")
	r.Weft(t, "copy", file, url+"/to/rows", "--key", "id", "--state-dir", t.TempDir()).Want(t, 0)
	if got := stored(t, open(t, "to", "rows")); len(got) != 2 || got[0].Lookup("day").DateTime() != 1577923200000 {
		t.Errorf("stored %s", got)
	}
}
