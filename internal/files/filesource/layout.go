package filesource

import (
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
)

// PathOfField returns the entry of plugins.Layout.Paths for the field at an index of a row.
func PathOfField(index int) []string { return []string{"row", strconv.Itoa(index)} }

// PathOfPart returns the entry of plugins.Layout.Paths for a part of a file's location, as Partition takes it.
func PathOfPart(part string) []string {
	if part == fileformat.FilePath {
		return []string{"location"}
	}
	return []string{"location", strings.ToLower(part)}
}
