package schedule

import "strings"

// CommandIn returns the words of the command in the text of an entry. Those of cron include the ones before the program.
func CommandIn(text string) []string {
	if _, line, isUnit := strings.Cut(text, "\nExecStart="); isUnit {
		line, _, _ = strings.Cut(line, "\n")
		return splitWords(strings.NewReplacer("$$", "$", "%%", "%").Replace(line))
	}
	return splitWords(strings.ReplaceAll(text, `\%`, "%"))
}

// splitWords divides the first line of a text as a shell does, and removes its quotes. It expands nothing.
func splitWords(text string) (words []string) {
	var word strings.Builder
	quote, isEscaped, isInWord := rune(0), false, false
	line, _, _ := strings.Cut(text, "\n")
	for _, r := range line + " " {
		switch {
		case isEscaped:
			word.WriteRune(r)
			isEscaped = false
		case r == '\\' && quote != '\'':
			isEscaped = true
		case quote != 0 && r == quote:
			quote = 0
		case quote == 0 && (r == '\'' || r == '"'):
			quote = r
		case quote == 0 && r == ' ':
			if isInWord {
				words = append(words, word.String())
			}
			word.Reset()
			isInWord = false
			continue
		default:
			word.WriteRune(r)
		}
		isInWord = true
	}
	return words
}
