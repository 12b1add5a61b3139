package sqoop

import (
	"strconv"
	"strings"
	"unicode/utf8"
)

// character returns the value of an option such as --fields-terminated-by. It is usual if the command lacks the option.
func (t *translation) character(name, usual string) (string, error) {
	text, ok := t.Options[name]
	if !ok {
		return usual, nil
	}
	escape, isEscape := strings.CutPrefix(text, `\`)
	if !isEscape || escape == "" {
		_, size := utf8.DecodeRuneInString(text)
		if size < len(text) {
			t.warn("", "--%s takes only its first character, %q, as in Sqoop", name, text[:size])
		}
		return text[:size], nil
	}
	if i := strings.Index(`btnr"'\`, escape); i >= 0 && len(escape) == 1 {
		return "\b\t\n\r\"'\\"[i : i+1], nil
	}
	code, err := strconv.ParseUint(escape, 0, 7) // octal or hexadecimal
	if err != nil || code == 0 || escape[0] != '0' {
		return "", refuse("--"+name, `write a character, or an escape such as \t, \001 or \0x7c`, "%q is no such character", text)
	}
	return string(rune(code)), nil
}

// javaText returns the value of an option that Sqoop puts between the quotes of a Java string. So \\N means \N.
func (t *translation) javaText(name, usual string) (string, error) {
	text, ok := t.Options[name]
	if !ok {
		return usual, nil
	}
	if text == hiveNull { // a shell has removed one backslash
		return text, nil
	}
	value, err := strconv.Unquote(`"` + text + `"`)
	if err != nil || !utf8.ValidString(value) {
		return "", refuse("--"+name, `write each backslash twice, as in '\\N'`, "%q is no valid text of Java", text)
	}
	return value, nil
}

// hiveNull is Hive's usual text for NULL, and sqoopNull that of Sqoop.
const hiveNull, sqoopNull = `\N`, "null"

// checkLineEnd refuses rows that end with another character than a line feed.
func (t *translation) checkLineEnd(name string) error {
	end, err := t.character(name, "\n")
	if err == nil && end != "\n" {
		return refuse("--"+name, "remove it", `weft ends rows only with \n`)
	}
	return err
}
