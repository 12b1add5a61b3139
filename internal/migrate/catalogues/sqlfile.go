package catalogues

import (
	"fmt"
	"hash/crc32"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
)

const fileHead = `What the target is missing of its source.
Each line is a comment, so this file does nothing as it is. To create an item,
remove the first "-- " of its lines, and adapt the SQL to the target.`

// SQLFile returns missing objects as a file of SQL in which each line is a comment.
func SQLFile(items []Item) string {
	var b strings.Builder
	writeComment(&b, remark, fileHead)
	if len(items) == 0 {
		b.WriteByte('\n')
		writeComment(&b, remark, "Nothing is missing.")
	}
	for _, item := range items {
		b.WriteByte('\n')
		writeComment(&b, remark, item.Kind+": "+item.Name+"\nreason: "+item.Reason)
		if item.Ready == "" {
			writeStatement(&b, item.SQL)
			continue
		}
		when := ", after the cut-over"
		if isRule(inventory.Kind(item.Kind)) {
			when = ""
		}
		if item.SQL != "" {
			writeComment(&b, remark, strings.TrimSpace("the source has: "+item.SQL))
		}
		writeComment(&b, remark, "ready for the target"+when+":")
		writeStatement(&b, item.Ready)
	}
	return b.String() + sealOf(b.String())
}

// IsUnedited reports whether a text is a result of SQLFile.
func IsUnedited(file string) bool {
	at := strings.LastIndex(file, "\n"+remark)
	return at >= 0 && file[at:] == sealOf(file[:at])
}

func sealOf(text string) string {
	return fmt.Sprintf("\n%sweft replaces this file only as long as you have not edited it (%08x).\n", remark, crc32.ChecksumIEEE([]byte(text)))
}

// The beginnings of lines. A remark stays a comment when the user removes the first mark.
const (
	commented = "-- "
	remark    = commented + commented
)

func writeStatement(b *strings.Builder, sql string) {
	if sql = strings.TrimRight(strings.TrimSpace(sql), ";"); sql != "" {
		writeComment(b, commented, sql+";")
	}
}

// writeComment begins each line of a text with a mark. Servers, clients and editors differ in what ends a line, so all
// such characters begin a new one. Other control characters are replaced.
func writeComment(b *strings.Builder, mark, text string) {
	text = strings.Map(func(r rune) rune {
		switch {
		case strings.ContainsRune("\n\r\v\f\u0085\u2028\u2029", r):
			return '\n'
		case r != '\t' && (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r)):
			return unicode.ReplacementChar
		}
		return r
	}, strings.ReplaceAll(text, "\r\n", "\n"))
	for line := range strings.SplitSeq(text, "\n") {
		b.WriteString(mark + line + "\n")
	}
}
