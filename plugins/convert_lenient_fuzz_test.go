package plugins

import (
	"math/big"
	"strings"
	"testing"
)

// FuzzConvertOfTools: the rules of FlinkX and DataX too give values whose canonical text
// reads back, and numbers are never further from the text than one place of the target.
func FuzzConvertOfTools(f *testing.F) {
	for _, source := range goldenSources {
		for _, text := range source.values {
			f.Add(text)
		}
	}
	for _, text := range []string{"9.995", " -0.5 ", "99999", "1e-400", "2024-1-2 3:4", "20241231235959", "0000-01-01", "5.", ".5", "-9223372036854775808.5"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, dialect := range []Dialect{DialectFlinkX, DialectDataX} {
			for _, system := range []string{textSystem, mysqlSystem, mariadbSystem, postgresqlSystem} {
				for _, target := range goldenTargets {
					target.Rules = RulesOf(dialect, system)
					checkTool(t, text, target)
				}
			}
		}
	})
}

func checkTool(t *testing.T, text string, target Column) {
	t.Helper()
	c, err := NewConverter(Column{Kind: KindString}, target, shanghai)
	if err != nil {
		t.Fatal(err)
	}
	var v, back Vector
	v.Reset(KindString)
	v.AppendString(text)
	var refused Refusals
	refused.Reset(1)
	c.Convert(&v, &refused)
	if v.Len() != 1 || v.Kind != target.Kind {
		t.Fatalf("%q as %s: %d values of %v", text, describe(target), v.Len(), v.Kind)
	}
	if refused.Len() > 0 || v.Kind == KindString {
		return
	}
	canonical := AppendText(nil, &v, 0, 6)
	back.Reset(v.Kind)
	if err := ParseText(&back, canonical); err != nil || !sameValue(&v, &back, 0) {
		t.Errorf("%q as %s is %q, which does not read back: %v", text, describe(target), canonical, err)
	}
	if target.Kind != KindDecimal && !isInteger(target.Kind) {
		return
	}
	a, aok := new(big.Rat).SetString(strings.TrimSpace(text))
	b, bok := new(big.Rat).SetString(string(canonical))
	place := big.NewRat(1, 1)
	for range target.Scale {
		place.Quo(place, big.NewRat(10, 1))
	}
	if !aok || !bok || a.Sub(a, b).Abs(a).Cmp(place) >= 0 {
		t.Errorf("%q as %s became %q", text, describe(target), canonical)
	}
}
