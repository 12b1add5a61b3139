package page

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
)

// Language is one of the languages of the texts.
type Language int

// The languages, in the order of the catalogue.
const (
	English Language = iota
	Chinese
)

var languageTags = [...]string{"en", "zh-CN"}

// String returns the tag for the attribute lang.
func (l Language) String() string { return languageTags[l] }

// LanguageOf returns the language that a header Accept-Language, or a single tag, prefers. The default is English.
func LanguageOf(accepted string) Language {
	best, bestWeight := English, 0.0
	for item := range strings.SplitSeq(strings.ToLower(accepted), ",") {
		tag, q, weighted := strings.Cut(strings.ReplaceAll(item, " ", ""), ";q=")
		weight := 1.0
		if weighted {
			weight, _ = strconv.ParseFloat(q, 64) // a bad weight counts as 0
		}
		primary, _, _ := strings.Cut(tag, "-")
		for lang, known := range languageTags {
			if primary == known[:2] && weight > bestWeight {
				best, bestWeight = Language(lang), weight
			}
		}
	}
	return best
}

// Catalogue has each text in all languages, by its key.
type Catalogue map[string][len(languageTags)]string

func (k *Kit) readTexts() (Catalogue, error) {
	all := Catalogue{}
	return all, k.Files("texts/*.json", func(_ string, content []byte) error {
		var texts Catalogue
		if err := json.Unmarshal(content, &texts); err != nil {
			return err
		}
		for key, text := range texts {
			if _, twice := all[key]; twice {
				return fmt.Errorf("another file has the key %q too", key)
			}
			all[key] = text
		}
		return nil
	})
}

// Text returns a text with its arguments filled in. Whole numbers get separators.
func (c Catalogue) Text(lang Language, key string, args ...any) (string, error) {
	entry, ok := c[key]
	if !ok {
		return "", fmt.Errorf("no text has the key %q", key)
	}
	text := entry[lang]
	if len(args) == 0 {
		return text, nil
	}
	pairs := make([]string, 0, 2*len(args))
	for i, arg := range args {
		value := fmt.Sprint(arg)
		switch arg.(type) {
		case int, int64:
			value = Number(arg)
		}
		pairs = append(pairs, "{"+strconv.Itoa(i)+"}", value)
	}
	if singular, plural, ok := strings.Cut(text, "|"); ok {
		if text = plural; pairs[1] == "1" {
			text = singular
		}
	}
	return strings.NewReplacer(pairs...).Replace(text), nil
}
