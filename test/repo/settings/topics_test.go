package settings

import (
	"os"
	"regexp"
	"strings"
	"testing"
)

// excerpt names sections of a page by their headings. A section ends at the next heading of any level.
type excerpt struct {
	page     string
	headings []string
}

// helpTopics has the text of each topic of weft help.
var helpTopics = map[string][]excerpt{
	"locations": {{"docs/reference/locations.md", []string{"Locations, URLs and passwords", "URLs of each system", "Passwords"}}},
	"files":     {{"docs/reference/text-files.md", []string{"Flags for files", "Titles, totals and spellings", "Several files"}}},
	"masks":     {{"docs/how-to/mask-columns.md", []string{"Mask columns", "Choose a mask", "Mask keys and unique columns"}}},
	"retries": {
		{"docs/how-to/failed-run.md", []string{"Troubleshooting: my run has failed"}},
		{"docs/reference/ledger.md", []string{"Retries on any machine: the ledger of a target"}},
	},
}

func TestTablesAreCurrentForHelp(t *testing.T) {
	for name, excerpts := range helpTopics {
		var parts []string
		for _, e := range excerpts {
			parts = append(parts, e.text(t))
		}
		text := strings.Join(parts, "\n")
		file := root + "/client/cli/topics/" + name + ".txt"
		old, err := os.ReadFile(file)
		switch {
		case err == nil && text == string(old):
		case os.Getenv("WEFT_REWRITE") == "":
			t.Errorf("%s differs from the manual: run make generate", file)
		default:
			if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func (e excerpt) text(t *testing.T) (text string) {
	page, err := os.ReadFile(root + "/" + e.page)
	if err != nil {
		t.Fatal(err)
	}
	page = markedURLs.ReplaceAll(page, []byte("{systems}")) // weft help asks the plugins of its program
	for _, heading := range e.headings {
		_, section, found := strings.Cut(string(page), "# "+heading+"\n")
		if !found {
			t.Fatalf("%s has no heading %q", e.page, heading)
		}
		section, _, _ = strings.Cut(section, "\n#")
		text += heading + "\n" + strings.Repeat("-", len(heading)) + "\n" + plainText(section) + "\n"
	}
	return text + "The manual has more in " + e.page + ".\n"
}

var markdownLink = regexp.MustCompile(`\[([^\[\]]*)\]\([^)]*\)`)

// plainText formats Markdown for a terminal. A row of a table becomes its first cell, with a labelled line for each other cell.
func plainText(markdown string) (text string) {
	var header []string
	isCode := false
	for line := range strings.Lines(markdown) {
		plain := strings.NewReplacer("`", "", "**", "").Replace(markdownLink.ReplaceAllString(line, "$1"))
		cells := strings.Split(plain, "|")[1:]
		switch {
		case strings.HasPrefix(line, "```"):
			isCode = !isCode
		case isCode:
			text += "  " + line
		case !strings.HasPrefix(line, "|"):
			header = nil
			text += wrapped("", plain)
		case header == nil:
			header = cells
		case !strings.HasPrefix(line, "|--"):
			text += wrapped("  ", cells[0])
			for i, cell := range cells {
				if i > 0 && strings.TrimSpace(cell) != "" {
					text += wrapped("      ", strings.TrimSpace(header[i])+":"+cell)
				}
			}
		}
	}
	return text
}

func wrapped(indent, paragraph string) (text string) {
	const width = 80
	line := indent
	for word := range strings.FieldsSeq(paragraph) {
		if line != indent && len(line)+len(word) > width {
			text += strings.TrimRight(line, " ") + "\n"
			line = indent
		}
		line += word + " "
	}
	return text + strings.TrimRight(line, " ") + "\n"
}
