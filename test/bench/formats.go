package main

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/weft-hadoop/weft/test/copy/formats"
)

var _ = register("formats", formatCases)

// formatCases write and read ORC and Parquet. pyarrow cannot read MySQL, so it is compared with
// weft on another job: both convert the same uncompressed Parquet files.
func formatCases(ctx context.Context, p *place) ([]testCase, error) {
	if err := p.startMySQL(ctx); err != nil {
		return nil, err
	}
	pyarrow, err := formats.PyArrow(ctx, p.dir)
	if err != nil {
		return nil, err
	}
	files := func(caseName, format, codec string) string {
		return fmt.Sprintf(`{"name":"hdfs","parameter":{"path":%q,"fileType":%q,"compress":%q,"column":["*"]}}`, "file://"+p.out(caseName), format, codec)
	}
	cases := []testCase{
		p.toText("text", "MySQL to text", p.rows, p.mysql("bench")),
		{name: "read-text", title: "text to null", reader: textReader("file://" + p.out("text")), writer: nullWriter, needs: []string{"text"}},
		{name: "plain", title: "MySQL to Parquet (none)", reader: p.mysql("bench"), writer: files("plain", "parquet", "none")},
	}
	for _, f := range []struct{ title, format, codec string }{
		{"ORC (zlib)", "orc", "zlib"}, {"ORC (zstd)", "orc", "zstd"}, {"Parquet (snappy)", "parquet", "snappy"},
	} {
		name := f.format + "-" + f.codec
		tasks := filepath.Join(p.dir, name+".tasks")
		err := formats.WriteTasks(tasks, formats.Task{Action: "convert", From: p.out("plain"), To: p.out("pyarrow-" + name),
			Format: f.format, Settings: map[string]any{"compression": f.codec}})
		if err != nil {
			return nil, err
		}
		cases = append(cases,
			testCase{name: name, title: "MySQL to " + f.title, reader: p.mysql("bench"), writer: files(name, f.format, f.codec), against: []string{"text"}},
			testCase{name: "read-" + name, title: f.title + " to null", reader: files(name, f.format, ""), writer: nullWriter,
				needs: []string{name}, against: []string{"read-text"}},
			testCase{name: "pyarrow-" + name, title: "Parquet (none) to " + f.title + " by pyarrow",
				args: append(slices.Clone(pyarrow), tasks), needs: []string{"plain"}},
			testCase{name: "convert-" + name, title: "Parquet (none) to " + f.title, reader: files("plain", "parquet", ""),
				writer: files("convert-"+name, f.format, f.codec), against: []string{"pyarrow-" + name}})
	}
	for i := range cases {
		cases[i].rows = p.rows
	}
	return cases, nil
}
