package postgresql

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// The form of money is the locale's: of Germany (1.234,56 €), of Japan, which has no
// smaller parts, and of the United States.
func TestMoneyInTheFormOfTheLocale(t *testing.T) {
	german, japanese, american := money{2, ","}, money{0, ""}, money{2, "."}
	for _, c := range []struct {
		money money
		kind  plugins.Kind
		value string
		want  string // "" for a refused one
	}{
		{german, plugins.KindDecimal, "1234.56", "1234,56"}, {german, plugins.KindString, "-1234.5", "-1234,5"},
		{german, plugins.KindString, "1.234,56 €", "1.234,56 €"}, {german, plugins.KindString, "1,005", ""},
		{german, plugins.KindString, "1.500", ""}, {german, plugins.KindString, "1234", "1234"},
		{american, plugins.KindString, "$1,234.56", "$1,234.56"}, {american, plugins.KindString, "1.005", ""}, {american, plugins.KindString, "1.500", "1.500"},
		{american, plugins.KindString, "1,50", ""}, {american, plugins.KindString, "-1.234,56", ""}, {american, plugins.KindString, "12,34,567.00", "12,34,567.00"},
		{american, plugins.KindString, "", ""}, {american, plugins.KindString, " $ ", ""}, {german, plugins.KindString, "1,234.56", ""}, {japanese, plugins.KindString, "1,5", ""},
		{japanese, plugins.KindString, "1,234", "1,234"}, {japanese, plugins.KindString, "1234", "1234"}, {japanese, plugins.KindString, "1234.5", ""},
	} {
		var v plugins.Vector
		v.Reset(c.kind)
		v.AppendString(c.value)
		got := ""
		if code, _ := c.money.checkText(&v, 0); code == "" {
			got = string(c.money.appendText(nil, &v, 0))
		}
		if got != c.want {
			t.Errorf("%q with point %q: %q, want %q", c.value, c.money.point, got, c.want)
		}
	}
	for value, want := range map[string]int64{"0": 0, "-12.3": -1230, "92233720368547758.07": 1<<63 - 1} {
		if got, err := american.units([]byte(value)); err != nil || got != want {
			t.Errorf("%s: %d, %v, want %d", value, got, err, want)
		}
	}
	if _, err := american.units([]byte(strings.Repeat("9", 17) + ".00")); err == nil {
		t.Error("a value beyond the range passes")
	}
}
