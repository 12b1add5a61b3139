package sqltext

import (
	"strings"
	"testing"
)

func spaced(s Tokens) string {
	var texts []string
	for _, t := range s {
		texts = append(texts, t.Text)
	}
	return strings.Join(texts, " ")
}

func joined(parts []Tokens) (text string) {
	for _, part := range parts {
		text += "[" + part.Text() + "]"
	}
	return text
}

func TestMySQLTokens(t *testing.T) {
	for sql, want := range map[string]string{
		"DROP /* a */ TABLE a$b # c":               "DROP TABLE a$b",
		"/*!40000 ALTER TABLE t*/ /*M!100100 x */": "ALTER TABLE t x",
		"5--3 -- x":  "5 - - 3",
		`'a\'b' "c"`: `'a\'b' "c"`,
		"/*!*/":      "",
	} {
		tokens := MySQL.MySQLTokens(sql)
		if got := spaced(tokens); got != want {
			t.Errorf("%s has the tokens %s, want %s", sql, got, want)
		}
		for i, token := range tokens {
			if got := tokens[i : i+1].Text(); got != token.Text {
				t.Errorf("%s has %s at the offset of %s", sql, got, token.Text)
			}
		}
	}
	if got := MySQL.UnwrapMySQLComments("a /*!50100 b */ /* c */ '/*!d*/'"); got != "a b /* c */ '/*!d*/'" {
		t.Errorf("the unwrapped text is %s", got)
	}
}

func TestReadTable(t *testing.T) {
	for sql, want := range map[string]string{
		"t x":                    "default|t|x",
		"if not exists `a``b`.t": "a`b|t|",
		"2024db.2t$, u":          "2024db|2t$|, u",
		"2024db.`t`":             "2024db|t|",
		".t":                     "default|t|",
		"":                       "default||",
	} {
		s := MySQL.MySQLTokens(sql)
		schema, name := s.ReadTable("default")
		if got := schema + "|" + name + "|" + s.Text(); got != want {
			t.Errorf("%s is read as %s, want %s", sql, got, want)
		}
	}
}

func TestTokensSplitOutsideOfParentheses(t *testing.T) {
	scan := MySQL.Tokens
	inner, rest := scan("KEY k (a(3),  b) USING HASH").Group()
	for _, c := range [][2]string{
		{joined(scan("a (1,  2), ',',").Items()), "[a (1,  2)][','][]"},
		{joined(scan("a (1,  2), ',',").List()), "[a (1,  2)][',']"},
		{joined(scan("").Items()), "[]"},
		{joined(scan("").List()), ""},
		{joined([]Tokens{inner, rest}), "[a(3),  b][USING HASH]"},
		{joined(scan("NOT NULL DEFAULT NULL DEFAULT (NULL) null").SplitBefore("NOT", "NULL", "DEFAULT")), "[NOT NULL][DEFAULT NULL][DEFAULT (NULL)][null]"},
	} {
		if c[0] != c[1] {
			t.Errorf("the parts are %s, want %s", c[0], c[1])
		}
	}
}

func TestReadGroup(t *testing.T) {
	for sql, want := range map[string]string{"(a (b)) c": "a (b)|c", "a (b)": "|a (b)", "(a (b)": "|(a (b)"} {
		s := MySQL.Tokens(sql)
		group := s.ReadGroup()
		if got := group.Text() + "|" + s.Text(); got != want {
			t.Errorf("%s is read as %s, want %s", sql, got, want)
		}
	}
}
