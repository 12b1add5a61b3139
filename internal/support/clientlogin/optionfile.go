package clientlogin

import (
	"path/filepath"
	"slices"
	"strings"
)

// clientGroups are the groups of an option file that the clients mysql and mariadb read.
var clientGroups = []string{"client", "mysql", "client-server", "client-mariadb", "mariadb-client"}

// maxIncludeDepth is that of the clients.
const maxIncludeDepth = 10

// clientOptions reads an option file of mysql, with the files that it includes. The last value counts. Names have dashes
// for underscores, and a switch without a value has 1 or 0. isOpen says that others may write the file, so that it is ignored.
func clientOptions(file string) (options map[string]string, isOpen bool) {
	options = map[string]string{}
	return options, readOptions(options, file, 0)
}

func readOptions(options map[string]string, file string, depth int) (isOpen bool) {
	text, isOpen := readPrivate(file, 0o002)
	isOfClient := false
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if group, isGroup := strings.CutPrefix(line, "["); isGroup {
			group, _, _ = strings.Cut(strings.ToLower(group), "]")
			isOfClient = slices.Contains(clientGroups, group)
		} else if strings.HasPrefix(line, "!") && depth < maxIncludeDepth {
			for _, included := range includedFiles(line) {
				readOptions(options, included, depth+1)
			}
		} else if isOfClient {
			setOption(options, line)
		}
	}
	return isOpen
}

// includedFiles returns the files of a line with !include or !includedir.
func includedFiles(line string) []string {
	if dir, isDir := strings.CutPrefix(line, "!includedir"); isDir {
		files, _ := filepath.Glob(filepath.Join(strings.TrimSpace(dir), "*.cnf")) // a name that is no pattern has no files
		return files
	}
	return []string{strings.TrimSpace(strings.TrimPrefix(line, "!include"))}
}

func setOption(options map[string]string, line string) {
	name, value, hasValue := strings.Cut(line, "=")
	name, _, hasComment := strings.Cut(name, "#")
	name = strings.TrimPrefix(strings.ReplaceAll(strings.TrimSpace(name), "_", "-"), "loose-")
	switch prefix, rest, _ := strings.Cut(name, "-"); {
	case hasValue && !hasComment:
		options[name] = optionValue(value)
	case prefix == "skip", prefix == "disable":
		options[rest] = "0"
	case prefix == "enable":
		options[rest] = "1"
	case strings.HasPrefix(name, "ssl"): // password without a value is no switch: it makes the client ask
		options[name] = "1"
	}
}

// isOn reports whether the value of a switch turns it on.
func isOn(value string) bool {
	return !slices.Contains([]string{"", "0", "off", "false"}, strings.ToLower(value))
}

var optionEscapes = strings.NewReplacer(`\b`, "\b", `\t`, "\t", `\n`, "\n", `\r`, "\r", `\s`, " ", `\\`, `\`, `\"`, `"`, `\'`, `'`)

// optionValue removes a comment, quotes and escapes.
func optionValue(text string) string {
	var quote byte
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quote != 0:
			i++
		case c == '#' && quote == 0:
			text = text[:i]
		case c == quote:
			quote = 0
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		}
	}
	text = strings.TrimSpace(text)
	if last := len(text) - 1; last > 0 && text[0] == text[last] && (text[0] == '"' || text[0] == '\'') {
		text = text[1:last]
	}
	return optionEscapes.Replace(text)
}

// serviceOptions returns the settings of one service in a service file of libpq; nil if it has no such service.
func serviceOptions(file, service string) (options map[string]string) {
	text, _ := readPrivate(file, 0)
	for line := range strings.Lines(text) {
		switch line = strings.TrimSpace(line); {
		case line == "["+service+"]":
			options = map[string]string{}
		case options == nil:
		case strings.HasPrefix(line, "["):
			return options
		default:
			keyword, value, _ := strings.Cut(line, "=")
			options[keyword] = value
		}
	}
	return options
}
