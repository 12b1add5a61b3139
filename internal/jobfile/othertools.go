package jobfile

import (
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// The files of SeaTunnel and of Flink CDC have the sections source and sink, and no section job.
var (
	sourceSection   = lazyregexp.New(`(?:^|[\s{},])"?source"?\s*[{:=]`)
	sinkSection     = lazyregexp.New(`(?:^|[\s{},])"?sink"?\s*[{:=]`)
	ownSection      = lazyregexp.New(`(?:^|[\s{,])["']?(?:job|weft|reader)["']?\s*:`)
	pipelineSection = lazyregexp.New(`(?m)^sink:[ \t]*(?:#.*)?\r?$`)
)

// refuseOtherTool returns an error for a job of SeaTunnel or Flink CDC, and nil for any other text.
func refuseOtherTool(file string, data []byte) []diag.Diagnostic {
	text := diag.PlainText(data)
	if ownSection().Match(text) || !sourceSection().Match(text) || !sinkSection().Match(text) {
		return nil
	}
	what := "a job of SeaTunnel"
	if pipelineSection().Match(text) {
		what = "a pipeline of Flink CDC"
	}
	return []diag.Diagnostic{{Code: diag.CodeUnsupported, Severity: plugins.Fail, File: file, Text: "this is " + what + ", which weft does not run",
		Hint: "docs/old-jobs/datax-and-flinkx.md maps its settings to weft sync"}}
}
