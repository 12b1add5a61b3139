package sqlwrite

import "testing"

func TestOnlyEscapesThatAreNoCharactersAreReplaced(t *testing.T) {
	for text, want := range map[string]string{
		`{"\u0000":"a\u0000\u0000"}`:  `{"\ufffd":"a\ufffd\ufffd"}`,
		`"\\u0000 \\\u0000"`:          `"\\u0000 \\\ufffd"`,
		`"\ud83d\uDE00 \u00e9\n"`:     `"\ud83d\uDE00 \u00e9\n"`,
		`"\uD83D\ud83d\ude00\ude00"`:  `"\ufffd\ud83d\ude00\ufffd"`,
		`["\ude00\ud83d","\ud83d\n"]`: `["\ufffd\ufffd","\ufffd\n"]`,
		`"\u00`:                       `"\u00`,
		`"\`:                          `"\`,
	} {
		got := []byte(text)
		if replaceNoCharacters(got); string(got) != want {
			t.Errorf("%s becomes %s, want %s", text, got, want)
		}
	}
}

func TestBracketsInStringsAreNoLevels(t *testing.T) {
	for text, want := range map[string]bool{`[[1],{"a":2},[3]]`: false, `[["\"[[["]]`: false, `[[[]]]`: true, `["\\",{"a":[]}]`: true} {
		if got := isDeeperThan([]byte(text), 2); got != want {
			t.Errorf("%s is deeper than 2: %t", text, got)
		}
	}
}
