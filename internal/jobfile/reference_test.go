package jobfile

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	pages "github.com/weft-hadoop/weft/test/repo/reference"
)

func TestReferenceOfDifferences(t *testing.T) {
	tools := map[plugins.Dialect]string{"": "both", plugins.DialectDataX: "DataX", plugins.DialectFlinkX: "FlinkX"}
	var rows []string
	for _, d := range differences {
		if d.inTool == "" || d.inWeft == "" {
			t.Errorf("%s does not say what both tools do", d.name)
		}
		rows = append(rows, pages.Row(pages.Code(d.name), tools[d.tool], d.inTool, d.inWeft))
	}
	const template = "internal/jobfile/testdata/differences.tmpl"
	before, after, found := strings.Cut(pages.Read(t, template), "{differences of columns}")
	if !found {
		t.Fatalf("%s has no place for the table", template)
	}
	page := pages.NewPage("differences.md", "Where weft differs from DataX, FlinkX and Sqoop", "`internal/jobfile/differences.go` and `"+template+"`")
	page.Add(before, pages.Table("name | tool | the old tool | weft", rows...), after)
	page.WantCurrent(t)
}
