package sqltext

import (
	"slices"
	"testing"
)

func TestScan(t *testing.T) {
	standard, brackets := Syntax{Quotes: `'"`}, Syntax{Quotes: `'[`}
	escaping := Syntax{Quotes: "'", Escapes: func(string, int) bool { return true }}
	type token struct {
		kind   Kind
		text   string
		offset int
	}
	for _, tt := range []struct {
		syntax Syntax
		sql    string
		want   []token
	}{
		{standard, "t.a>=1.5", []token{{Word, "t", 0}, {Symbol, ".", 1}, {Word, "a", 2}, {Symbol, ">=", 3}, {Word, "1.5", 5}}},
		{standard, "'it''s' -- ')\n/* ' */", []token{{Quoted, "'it''s'", 0}, {Comment, "-- ')", 8}, {Comment, "/* ' */", 14}}},
		{standard, `'a\' b`, []token{{Quoted, `'a\'`, 0}, {Word, "b", 5}}},
		{escaping, `'a\' b`, []token{{Unterminated, `'a\' b`, 0}}},
		{standard, "a /*/ b", []token{{Word, "a", 0}, {Unterminated, "/*/ b", 2}}},
		{brackets, "[a]]'b];", []token{{Quoted, "[a]]'b]", 0}, {Symbol, ";", 7}}},
		{Syntax{Letters: "$12"}, "2a$.1", []token{{Word, "2a$", 0}, {Symbol, ".", 3}, {Word, "1", 4}}},
	} {
		var got []token
		for scanned := range tt.syntax.Scan(tt.sql) {
			got = append(got, token{scanned.Kind, scanned.Text, scanned.Offset})
		}
		if !slices.Equal(got, tt.want) {
			t.Errorf("%s: %v, want %v", tt.sql, got, tt.want)
		}
	}
}
