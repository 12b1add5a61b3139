package yamltext

import (
	"bytes"
	"path"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

var (
	firstLine = lazyregexp.New(`^(---|%YAML|["'][^"']*["']:(\s.*[^,{\[])?$|["']weft["']: 1$)`)
	plainKey  = lazyregexp.New(`(?m)^[ \t]*[\w$.-]+ *:(\s|$)`)
)

// IsYAML reports whether a text is meant as YAML. The content decides, because a pipe has no name.
func IsYAML(text []byte) bool {
	text = bytes.TrimPrefix(text, []byte("\ufeff"))
	for line := range bytes.Lines(text) {
		if line = bytes.TrimSpace(line); len(line) > 0 && line[0] != '#' {
			return !bytes.ContainsAny(line[:1], "{[/`") && (firstLine().Match(line) || plainKey().Match(text))
		}
	}
	return bytes.Contains(text, []byte("#"))
}

// HasExtension reports whether a file's name ends with .yaml or .yml.
func HasExtension(file string) bool {
	extension := strings.ToLower(path.Ext(file))
	return extension == ".yaml" || extension == ".yml"
}
