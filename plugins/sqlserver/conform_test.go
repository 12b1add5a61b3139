//go:build long

package sqlserver

import (
	"context"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func TestReaderConformance(t *testing.T) {
	s := newSchema(t, "CREATE TABLE ~.t (id int PRIMARY KEY, n bigint, d decimal(30,3), f real, s nvarchar(20), y varbinary(9), dt datetime, ok bit)",
		"INSERT INTO ~.t SELECT i * 3, NULLIF(i % 50, 7), i / 8.0, i / 7.0, CONCAT(N'中', i), 0x00ff, '2024-03-31 02:30:00.120', i % 2"+numbers(200),
		"CREATE INDEX n ON ~.t (n)")
	for _, c := range []struct {
		name, keys string
		resumes    bool
	}{
		{"clustered key", ``, true},
		{"split column with NULLs", `"splitPk": "[n]"`, false},
		{"query", `"customSql": "SELECT id, s, id + 1 AS later FROM ~.t", "splitPk": "id"`, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			s := s.in(t)
			var err error
			s.setup.Columns, err = s.reader(c.keys).Describe(t.Context())
			s.must(err)
			plugintest.Check(t, plugintest.Suite{Reader: &plugintest.Reader{Columns: s.setup.Columns, Rows: 200, Resumes: c.resumes, Divides: c.resumes,
				New: func() (plugins.Reader, error) {
					r := s.reader(c.keys)
					r.PageRows, r.MinRows = 50, 20
					return r, nil
				}}})
		})
	}
}

// everyKind has each kind with a column that holds it, and the SQL of PostgreSQL that gives its
// canonical text. The suite's times are spans of up to 838 hours, which the type time cannot hold.
var everyKind = []struct {
	plugins.Column
	declared, text string
}{
	{plugins.Column{Name: "id", Kind: plugins.KindInt64}, "bigint PRIMARY KEY", "id"},
	{plugins.Column{Name: "s", Kind: plugins.KindString}, "nvarchar(60) CHECK (s <> N'refused')", "s"},
	{plugins.Column{Name: "b", Kind: plugins.KindBool}, "bit", "(b = 1)::text"},
	{plugins.Column{Name: "u", Kind: plugins.KindUint64}, "decimal(20,0)", "u"},
	{plugins.Column{Name: "r", Kind: plugins.KindFloat32}, "real", "r"},
	{plugins.Column{Name: "f", Kind: plugins.KindFloat64}, "float", "f"},
	{plugins.Column{Name: "n", Kind: plugins.KindDecimal, Precision: 38, Scale: 9}, "decimal(38,9)", "n"},
	{plugins.Column{Name: "y", Kind: plugins.KindBytes}, "varbinary(max)", "encode(y, 'base64')"},
	{plugins.Column{Name: "j", Kind: plugins.KindJSON}, "nvarchar(max)", "j"},
	{plugins.Column{Name: "d", Kind: plugins.KindDate}, "date", "d"},
	{plugins.Column{Name: "dt", Kind: plugins.KindDatetime, Scale: 6}, "datetime2", "to_char(dt, 'YYYY-MM-DD HH24:MI:SS.US')"},
	{plugins.Column{Name: "ts", Kind: plugins.KindTimestamp, Scale: 6}, "datetimeoffset", "to_char(ts, 'YYYY-MM-DD HH24:MI:SS.US')"},
}

func TestWriterConformance(t *testing.T) {
	var columns []plugins.Column
	var declared, texts []string
	for i, c := range everyKind {
		c.Nullable = i > 0
		columns, declared = append(columns, c.Column), append(declared, c.Name+" "+c.declared)
		texts = append(texts, "coalesce(("+c.text+")::text, '<null>')")
	}
	for name, keys := range map[string]string{"direct": ``, "staging": `"mode": "staging"`, "update": `"writeMode": "update"`} {
		t.Run(name, func(t *testing.T) {
			s := newSchema(t, "CREATE TABLE ~.t ("+strings.Join(declared, ", ")+")")
			plugintest.Check(t, plugintest.Suite{Writer: &plugintest.Writer{Columns: columns, VisibleAtSeal: name != "staging",
				LaterSettings: []string{``, `"mode": "staging"`, `"preSql": "DELETE FROM @table"`},
				NewTarget: func() (*plugintest.Target, error) {
					staging, _ := sqldb.StagingNames(s.setup.Run, "t", writes.NameLimit)
					s.exec("DELETE FROM ~.t", "IF OBJECT_ID(N'~._weft_checkpoint') IS NOT NULL DROP TABLE ~._weft_checkpoint",
						"IF OBJECT_ID(N'~."+staging+"') IS NOT NULL DROP TABLE ~."+staging)
					return &plugintest.Target{
						New: func() (plugins.Writer, error) { return s.writer(keys), nil },
						NewLater: func(run, settings string) (plugins.Writer, error) {
							later := *s
							later.setup.Run = run
							return later.writer(settings), nil
						},
						Visible: func(context.Context) (rows []string, _ error) {
							for _, row := range s.stored("SELECT " + strings.Join(texts, ", ") + " FROM ~.t") {
								rows = append(rows, plugintest.Row(strings.Split(strings.ReplaceAll(row, "<null>", plugintest.Null), "|")...))
							}
							return rows, nil
						}}, nil
				},
				Refused: func(b *plugins.Batch, key int) {
					b.Columns[0].AppendInt(int64(key))
					b.Columns[1].AppendString("refused")
					for i := 2; i < len(columns); i++ {
						b.Columns[i].AppendNull()
					}
					b.EndRow(100)
				}}})
		})
	}
}
