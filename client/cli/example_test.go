package cli_test

import (
	"context"
	"io"

	"github.com/weft-hadoop/weft/client/cli"
	"github.com/weft-hadoop/weft/plugins"
)

type answerConfig struct {
	Value int64 `json:"value"`
}

func (*answerConfig) Validate() []plugins.Finding { return nil }

// answer reads one row.
type answer struct {
	value int64
	done  bool
}

func (a *answer) Describe(context.Context) ([]plugins.Column, error) {
	return []plugins.Column{{Name: "answer", Kind: plugins.KindInt64}}, nil
}

func (a *answer) Splits(context.Context, int) ([]plugins.Split, error) {
	return []plugins.Split{{Label: "the row", Rows: 1}}, nil
}

func (a *answer) Open(context.Context, plugins.Split, plugins.Position) error {
	a.done = false
	return nil
}

func (a *answer) Read(_ context.Context, b *plugins.Batch) error {
	if a.done {
		return io.EOF
	}
	b.Columns[0].AppendInt(a.value)
	b.EndRow(8)
	a.done = true
	return nil
}

func (a *answer) Close() error { return nil }

// The function main of a weft with one more reader. It has all commands, and runs that reader on YARN, too.
func ExampleMain() {
	cli.Main(cli.Options{Plugins: []plugins.Plugin{{
		Name:            "answer",
		Summary:         "reads one number",
		NewReaderConfig: func() plugins.Config { return &answerConfig{Value: 42} },
		NewReader: func(c plugins.Config, _ plugins.Setup) (plugins.Reader, error) {
			return &answer{value: c.(*answerConfig).Value}, nil
		},
	}}})
}
