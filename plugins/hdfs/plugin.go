package hdfs

import (
	_ "embed"

	"github.com/weft-hadoop/weft/internal/files/fileurl"
	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// New returns the plugin "hdfs", which finds its file systems through find.
func New(find fsys.Find) plugins.Plugin {
	p := tablefiles.Plugin(find)
	p.Name, p.Summary, p.Sample = "hdfs", "reads and writes text, ORC and Parquet files on HDFS or a local disk", sample
	p.Presentation = presentation
	p.URLs = fileurl.Hadoop
	return p
}

// Txtfile gives a plugin the writer that DataX calls txtfilewriter.
func Txtfile(p *plugins.Plugin, find fsys.Find) { tablefiles.Txtfile(p, find) }
