package sqltext

import (
	"slices"
	"testing"
)

func TestScan(t *testing.T) {
	standard, brackets := Syntax{Quotes: `'"`}, Syntax{Quotes: `'[`}
	escaping := Syntax{Quotes: "'", Escapes: func(string, int) bool { return true }}
	for _, tt := range []struct {
		syntax Syntax
		sql    string
		want   []Token
	}{
		{standard, "t.a>=1.5", []Token{{Word, "t", 0}, {Symbol, ".", 1}, {Word, "a", 2}, {Symbol, ">=", 3}, {Word, "1.5", 5}}},
		{standard, "'it''s' -- ')\n/* ' */", []Token{{Quoted, "'it''s'", 0}, {Comment, "-- ')", 8}, {Comment, "/* ' */", 14}}},
		{standard, `'a\' b`, []Token{{Quoted, `'a\'`, 0}, {Word, "b", 5}}},
		{escaping, `'a\' b`, []Token{{Unterminated, `'a\' b`, 0}}},
		{standard, "a /*/ b", []Token{{Word, "a", 0}, {Unterminated, "/*/ b", 2}}},
		{brackets, "[a]]'b];", []Token{{Quoted, "[a]]'b]", 0}, {Symbol, ";", 7}}},
	} {
		if got := slices.Collect(tt.syntax.Scan(tt.sql)); !slices.Equal(got, tt.want) {
			t.Errorf("%s: %v, want %v", tt.sql, got, tt.want)
		}
	}
}
