//go:build long

package kafka

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/plugintest"
)

func (p testTopic) connection() Connection {
	c := defaultConnection()
	c.Brokers, c.Topic = []string{broker.Addr}, p.name
	return c
}

func TestReaderConforms(t *testing.T) {
	source := newTopic(t, 3).add(0, numbered(`{"n":%d}`, 30)...).add(2, `{"n":"x"}`, `{"n":1.5}`, `[1]`, `{"n":1`, ``, `{"n":9223372036854775808}`, `{"n":30}`)
	source.begin(`{"n":31}`)(kgo.TryCommit)
	source.begin(`{"n":-1}`)(kgo.TryAbort)
	config := &ReaderConfig{Connection: source.connection(), Column: []Column{{Name: "n", Type: "bigint"}}}
	columns, err := config.columns(nil)
	must(t, err)
	plugintest.Check(t, plugintest.Suite{Reader: &plugintest.Reader{
		New: func() (plugins.Reader, error) {
			return Plugin().NewReader(config, plugins.Setup{Columns: columns, Zone: time.UTC, MaxRowBytes: 1 << 20})
		},
		Columns: columns, Rows: 32, Refused: 6, Want: numbered("%d", 32), Resumes: true,
	}})
}

func TestWriterConforms(t *testing.T) {
	const delimiter = "<|>"
	columns := []plugins.Column{{Name: "id", Kind: plugins.KindInt64}, {Name: "s", Kind: plugins.KindString, Nullable: true}}
	plugintest.Check(t, plugintest.Suite{Writer: &plugintest.Writer{
		Columns: columns, VisibleAtSeal: true, LaterSettings: []string{""},
		Refused: func(b *plugins.Batch, key int) {
			b.Columns[0].AppendInt(int64(key))
			b.Columns[1].AppendString(delimiter)
			b.EndRow(1)
		},
		NewTarget: func() (*plugintest.Target, error) {
			target, config := newTopic(t, 1), Plugin().NewWriterConfig().(*WriterConfig)
			config.Connection = target.connection()
			config.Format, config.FieldDelimiter = formatText, delimiter
			create := func(run, _ string) (plugins.Writer, error) {
				return Plugin().NewWriter(config, plugins.Setup{Run: run, Columns: columns, Zone: time.UTC})
			}
			return &plugintest.Target{NewLater: create,
				New: func() (plugins.Writer, error) { return create("plugintest", "") },
				Visible: func(context.Context) (rows []string, _ error) {
					for _, value := range target.values() {
						rows = append(rows, plugintest.Row(strings.Split(value, delimiter)...))
					}
					return rows, nil
				}}, nil
		},
	}})
}
