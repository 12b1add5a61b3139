//go:build long

package s3_test

import (
	"context"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop"
	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
	"github.com/weft-hadoop/weft/plugins/s3"
)

// native returns the plugin "oss", and a function that fills and validates one of its configs.
func (s *site) native(side params) (plugins.Plugin, func(plugins.Config) plugins.Config) {
	files := hadoop.NewFileSystems(testenv.Lookup(s.environ), nil)
	s.t.Cleanup(func() { must(s.t, files.Close()) })
	return s3.Plugins(files.Opener)[1], func(c plugins.Config) plugins.Config {
		text, err := json.Marshal(s.dataX("", side)["parameter"])
		must(s.t, err)
		must(s.t, json.Unmarshal(text, c))
		if found := c.Validate(); len(found) > 0 {
			s.t.Fatal(found)
		}
		return c
	}
}

func setup(columns ...plugins.Column) plugins.Setup {
	return plugins.Setup{Run: "r1", Dialect: plugins.DialectNative, Zone: time.UTC, Planned: time.Unix(1e9, 0), Columns: columns, Log: slog.New(slog.DiscardHandler)}
}

func TestReaderConformance(t *testing.T) {
	s := newSite(t)
	var want []string
	for object := range 3 {
		var text strings.Builder
		text.WriteString("name,id\nrefused,x\n")
		for id := object * 10; id < object*10+10; id++ {
			fmt.Fprintf(&text, "\"a,\n%d\",%d\n", id, id)
			want = append(want, plugintest.Row(fmt.Sprint(id), fmt.Sprint("a,\n", id)))
		}
		s.put(fmt.Sprint("in/", object, ".csv"), text.String())
	}
	p, fill := s.native(params{"object": "in/*.csv", "skipHeader": true, "column": []params{{"index": 1, "type": "bigint"}, {"index": 0, "type": "string"}}})
	r, err := p.NewReader(fill(p.NewReaderConfig()), setup())
	must(t, err)
	columns, err := r.(plugins.Describer).Describe(t.Context())
	must(t, err)
	_, err = r.(plugins.Splitter).Splits(t.Context(), 1) // it opens the connection, whose goroutines the suite would count
	must(t, err)
	plugintest.Check(t, plugintest.Suite{Reader: &plugintest.Reader{
		New:     func() (plugins.Reader, error) { return p.NewReader(fill(p.NewReaderConfig()), setup(columns...)) },
		Columns: columns, Rows: len(want), Refused: 3, Want: want, Resumes: true, Divides: true,
	}})
}

func TestWriterConformance(t *testing.T) {
	s, targets := newSite(t), 0
	columns := []plugins.Column{{Name: "key", Kind: plugins.KindInt64}, {Name: "n", Kind: plugins.KindDecimal, Precision: 38, Scale: 10, Nullable: true},
		{Name: "s", Kind: plugins.KindString, Nullable: true}, {Name: "day", Kind: plugins.KindDate, Nullable: true}}
	side := params{"writeMode": "truncate", "fileFormat": "csv", "nullFormat": "<null>"}
	p, fill := s.native(side)
	plugintest.Check(t, plugintest.Suite{Writer: &plugintest.Writer{Columns: columns, Uploads: true, LaterSettings: []string{"append", "truncate"}, NewTarget: func() (*plugintest.Target, error) {
		targets++
		object := fmt.Sprintf("t%d/rows", targets)
		side["object"], side["writeMode"] = object, "truncate"
		config := fill(p.NewWriterConfig())
		return &plugintest.Target{
			New: func() (plugins.Writer, error) { return p.NewWriter(config, setup()) },
			NewLater: func(run, mode string) (plugins.Writer, error) {
				later := setup()
				later.Run, side["writeMode"] = run, mode
				return p.NewWriter(fill(p.NewWriterConfig()), later)
			},
			Visible: func(context.Context) ([]string, error) { return csvRows(s.objects(object)) },
		}, nil
	}}})
}

func csvRows(objects map[string]string) (rows []string, _ error) {
	const cr = "\uE000" // encoding/csv drops a CR before LF
	for _, text := range objects {
		records, err := csv.NewReader(strings.NewReader(strings.ReplaceAll(text, "\r", cr))).ReadAll()
		if err != nil {
			return nil, err
		}
		for _, record := range records {
			for i, value := range record {
				if record[i] = strings.ReplaceAll(value, cr, "\r"); value == "<null>" {
					record[i] = plugintest.Null
				}
			}
			rows = append(rows, plugintest.Row(record...))
		}
	}
	return rows, nil
}
