package expr

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

func maskUniquely(t *testing.T, typ string, values ...string) []string {
	t.Helper()
	tb := new(table).add(t, "v "+typ, values...)
	return tb.eval(t, "mask_unique(v, 'k')", testEnv(), tb.rows())
}

// wantSameSet checks that the results are the values in another order. So none repeats, and each fits the type.
func wantSameSet(t *testing.T, typ string, values []string) []string {
	t.Helper()
	masked := maskUniquely(t, typ, values...)
	if slices.Equal(masked, values) || !slices.Equal(slices.Sorted(slices.Values(masked)), slices.Sorted(slices.Values(values))) {
		t.Errorf("%s: the results are no other order of the values: %q", typ, masked)
	}
	return masked
}

func TestUniqueMaskOfIntegersIsTheSameInAllTypes(t *testing.T) {
	var values []string
	for i := -128; i <= 127; i++ {
		values = append(values, fmt.Sprint(i))
	}
	want := wantSameSet(t, "tinyint", values)
	for _, typ := range []string{"bigint", "decimal(3,0)", "varchar(4)"} {
		if got := maskUniquely(t, typ, values...); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", typ, got, want)
		}
	}
	for typ, limits := range map[string][]string{"smallint": {"-32768", "32767"}, "int": {"-2147483648", "2147483647"},
		"bigint": {"-9223372036854775808", "9223372036854775807"}, "decimal(38,0)": {strings.Repeat("9", 38)}} {
		for i, got := range maskUniquely(t, typ, limits...) {
			if len(got) != len(limits[i]) || got == limits[i] {
				t.Errorf("%s: %s becomes %s", typ, limits[i], got)
			}
		}
	}
}

func TestUniqueMaskOfShortTextsIsOneToOne(t *testing.T) {
	var values []string
	const characters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-. абвгдежзийклмнопрстуфхцчшщъыьэюя"
	for _, a := range characters {
		for _, b := range characters {
			values = append(values, string([]rune{a, b}))
		}
	}
	wantSameSet(t, "varchar(2)", values)
}

func TestUniqueMaskKeepsTheShape(t *testing.T) {
	for _, text := range []string{"Ann.Miller@example.org", "Jürgen Weiß", "Иван", "张伟明", "+49 (030) 555-0199", "007007", "123e4567-e89b-42d3-a456-426614174000"} {
		got := maskUniquely(t, "string", text, strings.ToLower(text), text+"  ", "NULL")
		if got[0] == text || len(got[0]) != len(text) || utf8.RuneCountInString(got[0]) != utf8.RuneCountInString(text) || isUUID([]byte(got[0])) != isUUID([]byte(text)) {
			t.Errorf("%q becomes %q", text, got[0])
		}
		if !strings.EqualFold(got[0], got[1]) || got[2] != got[0]+"  " || got[3] != "NULL" {
			t.Errorf("case, padding or NULL change the result of %q: %q", text, got)
		}
	}
}

// Targets store the results, so a release must not change them.
func TestUniqueMaskDependsOnlyOnKeyAndValue(t *testing.T) {
	tb, env := new(table).add(t, "v string", "Ann@example.org", "4711", "张伟"), testEnv()
	want := []string{"Twr@dkgmkks.wfx", "4226", "醖人"}
	if got := tb.eval(t, "mask_unique(v, 'k')", env, tb.rows()); !slices.Equal(got, want) {
		t.Errorf("got %#v, want %#v", got, want)
	}
	env.Keys["k"] = plugins.NewSecret("another")
	if got := tb.eval(t, "mask_unique(v, 'k')", env, tb.rows()); got[0] == want[0] {
		t.Errorf("another key gives %q too", got)
	}
}
