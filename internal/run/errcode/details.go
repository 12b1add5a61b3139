package errcode

import (
	"embed"
	"strconv"
	"strings"
)

// details has a file CODE.txt for each code that needs more words than its line in Table. It is plain text, wrapped at 80 columns.
//
//go:embed details/*.txt
var details embed.FS

// Details says when weft reports the code, and how to go on. It is empty if Meaning and Remedy say it all.
func (e Entry) Details() string {
	text, _ := details.ReadFile("details/" + e.Code + ".txt") // most codes have no file
	return string(text)
}

// ExitText says with which exit code the program ends. ExitUsage promises that nothing was changed. So a run that may have
// written ends with ExitFailed instead. The codes E2xxx are found before a run begins.
func (e Entry) ExitText() string {
	if e.Exit == ExitUsage && !strings.HasPrefix(e.Code, "E2") {
		return "2, or 1 if the run has begun to write"
	}
	return strconv.Itoa(e.Exit)
}
