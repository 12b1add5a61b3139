package reference

import (
	"regexp"
	"strings"
	"testing"
)

// Page is a page of docs/reference while a test writes it.
type Page struct {
	name   string
	blocks []string
}

// NewPage begins a page with its title, and a sentence that says from what it is generated.
func NewPage(name, title, source string) *Page {
	return &Page{name, []string{"# " + title, "*This page is generated from " + source + ". Do not edit it: `make generate` writes it anew.*"}}
}

// Add appends blocks of Markdown, such as headings and paragraphs. It skips empty ones.
func (p *Page) Add(blocks ...string) {
	for _, block := range blocks {
		if block = strings.Trim(block, "\n"); block != "" {
			p.blocks = append(p.blocks, block)
		}
	}
}

// WantCurrent fails unless the page in docs/reference has this text. With WEFT_REWRITE it writes the page instead.
func (p *Page) WantCurrent(t *testing.T) {
	t.Helper()
	WantCurrent(t, "docs/reference/"+p.name, strings.Join(p.blocks, "\n\n")+"\n")
}

// Table returns a table with these rows, or nothing if there is none. header has the titles of the columns, with " | " between them.
func Table(header string, rows ...string) string {
	if len(rows) == 0 {
		return ""
	}
	return Row(header) + strings.Repeat("|---", strings.Count(header, "|")+1) + "|\n" + strings.Join(rows, "")
}

// Row returns one line of a table.
func Row(cells ...string) string { return "| " + strings.Join(cells, " | ") + " |\n" }

// Code sets each word as code, with commas between them.
func Code(words ...string) string {
	if len(words) == 0 {
		return ""
	}
	return "`" + strings.Join(words, "`, `") + "`"
}

// Block returns a block of code.
func Block(language, text string) string {
	return "```" + language + "\n" + strings.Trim(text, "\n") + "\n```"
}

// Link returns a link to a heading of the same page.
func Link(text, heading string) string {
	return "[" + text + "](#" + strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading), ""), " ", "-") + ")"
}

var notInAnchor = regexp.MustCompile(`[^\w -]`)

// markup finds the characters that Markdown would not show.
var markup = regexp.MustCompile(`[\\*<|\[$~]|\b_|_\b`)

// Escape turns plain text into Markdown that shows it unchanged.
func Escape(text string) string { return markup.ReplaceAllString(text, `\$0`) }
