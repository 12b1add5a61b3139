package sqltext

import (
	"crypto/sha256"
	"slices"
	"strings"
)

// Mask replaces the texts in SQL by digests, because they may be keys or passwords. Numbers and
// dates stay, so that ranges can be compared.
func Mask(sql string, quotes Quotes) string {
	tokens, ok := normalize(sql, quotes)
	if !ok {
		return Digest(sql)
	}
	for i, t := range tokens {
		if text := strings.ToLower(strings.TrimSpace(t.value())); t.isString() && !isNumber(text) && !datetimeText().MatchString(t.value()) && !slices.Contains(typedWords, text) {
			tokens[i].Text = QuoteText(Digest(text))
		}
	}
	return format(tokens)
}

// Digest returns a hash as a word of letters. It is stored, so it must not change.
func Digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	word := sum[:12]
	for i, b := range word {
		word[i] = 'a' + b%26
	}
	return string(word)
}
