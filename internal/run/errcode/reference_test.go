package errcode

import (
	"strconv"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/repo/reference"
)

func TestReferenceOfCodes(t *testing.T) {
	page := reference.NewPage("codes.md", "Error codes and exit codes", "the table of codes in `internal/run/errcode`")
	page.Add("Each error has a code, such as E3006, and a code never changes its meaning. `weft help E3006` prints what this page says about it.")
	page.Add("## Exit codes", tableOfExitCodes())
	page.Add("## Error codes", "The exit code 2 promises that nothing was changed. So a run that has begun to write ends with 1 instead. "+
		"For example, a sync that is refused after it has compared the rows ends with 1.", tableOfErrorCodes())
	page.Add("## Details")
	for _, e := range Table() {
		if e.Details() != "" {
			page.Add("### "+e.Code, markdownOfDetails(e.Details()))
		}
	}
	page.WantCurrent(t)
}

func tableOfExitCodes() string {
	var rows []string
	for _, e := range ExitMeanings() {
		rows = append(rows, reference.Row(strconv.Itoa(e.Code), reference.Escape(e.Meaning)))
	}
	return reference.Table("exit code | meaning", rows...)
}

func tableOfErrorCodes() string {
	var rows []string
	for _, e := range Table() {
		code, exit := e.Code, strconv.Itoa(e.Exit)
		if e.Details() != "" {
			code = reference.Link(code, code)
		}
		if exit != e.ExitText() {
			exit += " or 1"
		}
		rows = append(rows, reference.Row(code, exit, reference.Escape(e.Meaning), reference.Escape(e.Remedy)))
	}
	return reference.Table("code | exit code | meaning | what to do", rows...)
}

// markdownOfDetails lets the paragraphs flow. One with indented lines keeps its line ends and its indentation.
func markdownOfDetails(details string) string {
	paragraphs := strings.Split(strings.TrimSpace(reference.Escape(details)), "\n\n")
	for i, text := range paragraphs {
		if strings.Contains("\n"+text, "\n ") {
			lines := strings.Split(text, "\n")
			for j, line := range lines {
				if strings.HasPrefix(line, " ") {
					lines[j] = "&emsp;" + strings.TrimSpace(line)
				}
			}
			paragraphs[i] = strings.Join(lines, "<br>\n")
		}
	}
	return strings.Join(paragraphs, "\n\n")
}
