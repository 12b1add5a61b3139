package settings

import (
	"regexp"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/repo/reference"
)

// excerpt names sections of a page by their headings. A section ends at the next heading of any level.
type excerpt struct {
	page     string
	headings []string
}

// helpTopics has the text of each topic of weft help.
var helpTopics = map[string]excerpt{
	"locations": {"docs/guide/05-connections.md", []string{"Name a source or a target", urlsHeading, "Passwords"}},
	"files":     {"docs/guide/04-files.md", []string{"Flags for reading files", "Load a folder of files"}},
	"masks":     {"docs/guide/10-filter-and-mask.md", []string{"Mask columns", "Choose a mask"}},
	"retries":   {"docs/guide/13-failures.md", []string{"Find the cause", "Retry or resume"}},
}

// urlsHeading is on no page of the guide. weft help fills its section from the plugins of its program.
const urlsHeading = "URLs of each system"

func TestHelpTopicsAreCurrent(t *testing.T) {
	for name, e := range helpTopics {
		reference.WantCurrent(t, "client/cli/topics/"+name+".txt", e.text(t))
	}
}

func (e excerpt) text(t *testing.T) (text string) {
	page := reference.Read(t, e.page) + "\n# " + urlsHeading + "\n\n{systems}\n"
	for _, heading := range e.headings {
		_, section, found := strings.Cut(page, "# "+heading+"\n")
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
