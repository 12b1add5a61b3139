package schemachange

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestNumberTypeHoldsTheValuesWithRoom(t *testing.T) {
	narrow, wide, floating := NumberLimits{Digits: 38, Scale: 38}, NumberLimits{Digits: 65, Scale: 30}, NumberLimits{Digits: 15, Scale: 15, Floating: "NUMERIC", IntegerDigits: 18}
	decimal := func(precision, scale int) *plugins.Column {
		return &plugins.Column{Kind: plugins.KindDecimal, Precision: precision, Scale: scale}
	}
	for name, c := range map[string]struct {
		limits         NumberLimits
		declared, made *plugins.Column
		need           plugins.Digits
		appends        bool
		want           string
	}{
		"no rows":                      {limits: wide, want: "38,10"},
		"amounts":                      {limits: narrow, need: plugins.Digits{Whole: 9, Fraction: 2}, want: "38,18"},
		"averages":                     {limits: narrow, need: plugins.Digits{Whole: 2, Fraction: 20}, want: "38,28"},
		"averages in the second type":  {limits: wide, need: plugins.Digits{Whole: 2, Fraction: 20}, want: "65,30"},
		"all digits":                   {limits: narrow, need: plugins.Digits{Whole: 30, Fraction: 8}, want: "38,8"},
		"one digit too many":           {limits: narrow, need: plugins.Digits{Whole: 30, Fraction: 9}, want: "text"},
		"too long a fraction":          {limits: wide, need: plugins.Digits{Fraction: 31}, want: "text"},
		"NaN":                          {limits: wide, need: plugins.Digits{HasNaN: true}, want: "text"},
		"unknown":                      {limits: wide, need: plugins.Digits{IsUnknown: true}, want: "text"},
		"declared integers":            {limits: narrow, declared: decimal(78, 0), need: plugins.Digits{Whole: 25}, want: "38,0"},
		"fewer digits than before":     {limits: wide, made: decimal(65, 30), need: plugins.Digits{Whole: 1}, want: "65,30"},
		"unknown digits, made before":  {limits: wide, made: decimal(38, 10), need: plugins.Digits{IsUnknown: true}, want: "38,10"},
		"wider in place":               {limits: wide, made: decimal(38, 10), need: plugins.Digits{Fraction: 11}, appends: true, want: "65,30"},
		"the point moves in a rebuild": {limits: narrow, made: decimal(38, 18), need: plugins.Digits{Whole: 22, Fraction: 2}, want: "38,9"},
		"old rows hold the point":      {limits: narrow, made: decimal(38, 18), need: plugins.Digits{Whole: 22, Fraction: 2}, appends: true, want: "text"},
		"a long integer":               {limits: floating, need: plugins.Digits{Whole: 18}, want: "0,0"},
		"more than a double keeps":     {limits: floating, made: decimal(0, 0), need: plugins.Digits{Whole: 14, Fraction: 2}, want: "text"},
	} {
		source := decimal(0, 0)
		if c.declared != nil {
			source = c.declared
		}
		source.Digits = &c.need
		chosen := c.limits.TypeFor(NumberRequest{Migration: plugins.Migration{HasAllRows: true}, CanRebuild: !c.appends, Source: *source,
			Made: &Column{IsMeasured: c.made != nil}, Parse: func(string) plugins.Column { return *c.made }})
		got := fmt.Sprintf("%d,%d", chosen.Column.Precision, chosen.Column.Scale)
		if chosen.IsText {
			got = "text"
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestNumberTypeHoldsTheKeptRows(t *testing.T) {
	for want, kept := range map[string]plugins.Column{
		"38,18": {Kind: plugins.KindDecimal, Precision: 12, Scale: 2},
		"38,28": {Kind: plugins.KindDecimal, Precision: 38, Scale: 28},
		"38,5":  {Kind: plugins.KindDecimal, Precision: 30},
		"0,0":   {Kind: plugins.KindString},
	} {
		source := plugins.Column{Kind: plugins.KindDecimal, Digits: &plugins.Digits{Whole: 2, Fraction: 2}}
		chosen := NumberLimits{Digits: 38, Scale: 38}.TypeFor(NumberRequest{Migration: plugins.Migration{Rebuild: true}, Source: source,
			KeptType: "old", Parse: func(string) plugins.Column { return kept }})
		if got := fmt.Sprintf("%d,%d", chosen.Column.Precision, chosen.Column.Scale); got != want || chosen.IsText != (want == "0,0") {
			t.Errorf("beside %+v: got %s, want %s", kept, got, want)
		}
	}
}
