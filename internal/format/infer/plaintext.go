package infer

import (
	"bytes"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/textfile"
)

// Comments and columns that spaces divide are never inferred, because a wrong guess would drop a row or cut a value.
// The functions of this file only find reasons for a hint.

// LikelyComment returns the sign of the comments with which head seems to begin, or "". A single such line with
// the fields of a row is rather a header, such as #id,name.
func LikelyComment(head []byte, format textfile.Format) string {
	for _, format.Comment = range []string{"#", "//"} {
		if !format.IsComment(bytes.TrimLeft(head, "\r\n")) {
			continue
		}
		lines, comments := linesAndComments(head, format)
		width := tableWidth(lines)
		if width == 0 || len(comments) == 0 {
			continue
		}
		if cells := comments[0].Cells; len(comments) > 1 || len(cells) != width || width == 1 && strings.Contains(cells[0], " ") {
			return format.Comment
		}
	}
	return ""
}

// CommentLikeRow returns the number of the first comment that looks like a row or a header, or 0. Any sentence may have
// as many words as a row has fields, so text that spaces divide has no such comment.
func CommentLikeRow(head []byte, format textfile.Format) int {
	lines, comments := linesAndComments(head, format)
	width := tableWidth(lines)
	for _, comment := range comments {
		isSentence := comment.isMarked || format.Runs || len(comment.Cells) < 2
		if len(comment.Cells) == width && !isSentence {
			return comment.End
		}
	}
	return 0
}

// SeemsAligned reports whether runs of spaces give all rows of head the same fields, while the format does not.
func SeemsAligned(head []byte, format textfile.Format) bool {
	if format.Runs {
		return false
	}
	given := slices.DeleteFunc(Lines(head, format), Line.isBlank)
	width, rows := usualWidth(given, 1)
	hasGaps := slices.ContainsFunc(given, func(l Line) bool { return l.filled() < len(l.Cells) })
	if isUneven := rows < len(given); width > 1 && !(format.Delimiter == " " && (isUneven || hasGaps) || format.Delimiter == "\t" && isUneven) {
		return false
	}
	format.Delimiter, format.Runs = " ", true
	lines := slices.DeleteFunc(Lines(head, format), Line.isBlank)
	if width, rows = usualWidth(lines, 2); rows < 2 || rows < len(lines) {
		return false
	}
	// Names such as Ann Lee and times such as 2026-03-01 09:00 have one space.
	return bytes.Contains(head, []byte("  ")) || roleOf(lines) == namesRole || width > 2 && isMostly(lines, width-1, looksTyped)
}
