package settings

import (
	"fmt"
	"regexp"
	"testing"
)

var markedURLs = regexp.MustCompile(`(?s)(<!-- make generate: URLs of the systems -->\n).*?(<!-- end of URLs -->)`)

func TestTablesAreCurrentForURLs(t *testing.T) {
	text := "| system | many tables | one table |\n|---|---|---|\n"
	for _, p := range builtIns() {
		if shown := p.Presentation; shown.Title != "" {
			text += fmt.Sprintf("| %s | %s | %s |\n", shown.Title, code(shown.ManyTables), code(shown.OneTable))
		}
	}
	wantTable(t, root+"/docs/reference/locations.md", markedURLs, text)
}
