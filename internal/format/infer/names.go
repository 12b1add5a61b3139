package infer

import (
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// maxNameBytes leaves room for a number within the 63 bytes of PostgreSQL.
const maxNameBytes = 58

// Names makes column names of the cells of a header. Spaces and control characters in a row become one
// space, and long names are cut. An empty name is c and the column's place, from 0. A name that is there
// already, in any case, gets _2, _3 and so on.
func Names(header []string) []string {
	names, taken := make([]string, len(header)), map[string]int{}
	var repeated []int
	for i, cell := range header {
		name := strings.Join(strings.FieldsFunc(strings.ToValidUTF8(cell, " "), func(r rune) bool { return unicode.IsSpace(r) || !unicode.IsGraphic(r) }), " ")
		if end := maxNameBytes; len(name) > end+5 {
			for !utf8.RuneStart(name[end]) {
				end--
			}
			name = strings.TrimSpace(name[:end])
		}
		if names[i] = name; name == "" {
			names[i] = "c" + strconv.Itoa(i)
		}
		if key := strings.ToLower(name); name == "" || taken[key] > 0 {
			repeated = append(repeated, i) // names that the header has come first
		} else {
			taken[key] = 1
		}
	}
	for _, i := range repeated {
		base := names[i]
		for key := strings.ToLower(base); taken[strings.ToLower(names[i])] > 0; {
			taken[key]++
			names[i] = strings.ToValidUTF8(base[:min(len(base), maxNameBytes)], "") + "_" + strconv.Itoa(taken[key])
		}
		taken[strings.ToLower(names[i])] = 1
	}
	return names
}
