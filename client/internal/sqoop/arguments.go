package sqoop

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
)

// maxOptionsBytes limits an options file.
const maxOptionsBytes = 1 << 20

// Split reads the options files of a command line, and separates Sqoop's arguments from the flags of weft. findFlag knows
// those by their names without dashes.
func Split(args []string, findFlag func(name string) (exists, hasValue bool)) (own, flags []string, err error) {
	if args, err = expandFiles(args); err != nil {
		return nil, nil, err
	}
	for i := 0; i < len(args); i++ {
		name, value, isJoined := cutOption(args[i])
		o, isOwn := options[name]
		isFlag, hasValue := findFlag(name)
		if isOwn || isGeneric(name) {
			isFlag, hasValue = false, o.hasValue || !isOwn
		}
		words := args[i : i+1]
		if hasValue && !isJoined && i+1 < len(args) {
			words, value = args[i:i+2], args[i+1]
			i++
		}
		switch {
		case name == "jt" && value == "local", name == "D" && value == "mapreduce.framework.name=local":
			flags = append(flags, "--local")
		case isFlag, name == "D" && !isProperty(value):
			flags = append(flags, words...)
		default:
			own = append(own, words...)
		}
	}
	return own, flags, nil
}

// isGeneric reports whether an option is one that all tools of Hadoop have. Each of these has a value.
func isGeneric(name string) bool {
	switch name {
	case "D", "conf", "fs", "jt", "files", "libjars", "archives":
		return true
	}
	return false
}

// cutOption returns the long name of the option in an argument, or "" if it has none. Sqoop takes one dash or two.
// isJoined says that the argument also has the value, as in --table=orders, -m4 and -Dkey=value.
func cutOption(arg string) (name, value string, isJoined bool) {
	word, isOption := strings.CutPrefix(arg, "-")
	switch {
	case !isOption:
		return "", "", false
	case len(word) > 1 && word[0] == 'D':
		return "D", word[1:], true
	case len(word) > 1 && word[0] == 'm' && word[1] >= '0' && word[1] <= '9':
		return shortNames["m"], word[1:], true
	}
	name, value, isJoined = strings.Cut(strings.TrimPrefix(word, "-"), "=")
	if long, ok := shortNames[name]; ok {
		name = long
	}
	return name, value, isJoined
}

// expandFiles replaces each --options-file by the arguments in that file.
func expandFiles(args []string) (all []string, err error) {
	for i := 0; i < len(args); i++ {
		name, path, isJoined := cutOption(args[i])
		if name != "options-file" {
			all = append(all, args[i])
			continue
		}
		if !isJoined && i+1 < len(args) {
			i++
			path = args[i]
		}
		text, err := diag.ReadAtMost(path, maxOptionsBytes)
		if err != nil {
			return nil, refuse("--options-file", "name a file on this machine", "%w", err)
		}
		found, err := readOptions(string(text))
		if err != nil {
			return nil, refuse("--options-file "+path, "write each option and each value on a line of its own", "%w", err)
		}
		all = append(all, found...)
	}
	return all, nil
}

// readOptions returns the lines of an options file without comments and outer quotes. A backslash continues a line.
func readOptions(text string) (args []string, _ error) {
	var arg string
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' {
			continue
		}
		line, continues := strings.CutSuffix(line, `\`)
		arg += line
		if continues {
			continue
		}
		if quote := arg[0]; quote == '"' || quote == '\'' {
			if len(arg) == 1 || arg[len(arg)-1] != quote {
				return nil, fmt.Errorf("the quote in line %d is not closed", i+1)
			}
			arg = arg[1 : len(arg)-1]
		}
		args = append(args, arg)
		arg = ""
	}
	if arg != "" {
		return nil, fmt.Errorf("the last line ends with %c", '\\')
	}
	return args, nil
}
