package plugins

import (
	"strings"
	"testing"
	"time"
)

// convertArray returns the list, or else the cause of the refusal. The text "null" stands for NULL.
func convertArray(t *testing.T, element Column, list List, text string) (result string, adjusted int) {
	t.Helper()
	from := []Column{{Name: "a", Kind: KindString, Nullable: true, List: &List{Element: element, Dimensions: 1}}}
	to := []Column{{Name: "a", Kind: KindJSON, Nullable: !list.EmptyForNull, List: &list}}
	c, err := NewBatchConverter(from, to, time.FixedZone("", 8*3600))
	if err != nil {
		t.Fatal(err)
	}
	b := NewBatch(from)
	if text == "null" {
		b.Columns[0].AppendNull()
	} else {
		b.Columns[0].AppendString(text)
	}
	b.EndRow(0)
	var refused Refusals
	refused.Reset(1)
	if c.Convert(b, &refused); refused.Len() > 0 {
		return refused.Rows()[0].Cause, 0
	}
	return string(b.Columns[0].Bytes(0)), len(b.Adjusted.Count(nil))
}

func TestArraysBecomeLists(t *testing.T) {
	for _, c := range []struct {
		from, to   Kind
		text, want string
	}{
		{KindString, KindString, `{a,"b c","","NULL",NULL,"q\"\\,{}",é}`, `["a","b c","","NULL",null,"q\"\\,{}","é"]`},
		{KindString, KindString, `{}`, `[]`},
		{KindInt64, KindInt64, `{{1,NULL},{-3,4}}`, `[[1,null],[-3,4]]`},
		{KindBool, KindBool, `{t,f}`, `[true,false]`},
		{KindFloat64, KindFloat64, `{1e+300,NaN,-Infinity,0.1}`, `[1e+300,"NaN","-Infinity",0.1]`},
		{KindDecimal, KindDecimal, `{9.50,100}`, `[9.50,100]`},
		{KindDecimal, KindString, `{9.50,NaN}`, `["9.50","NaN"]`},
		{KindBytes, KindBytes, `{"\\x00ff","\\x"}`, `["AP8=",""]`},
		{KindJSON, KindJSON, `{"{\"a\": [1]}",2}`, `[{"a":[1]},2]`},
		{KindDate, KindDate, `{0001-01-01,9999-12-31}`, `["0001-01-01","9999-12-31"]`},
		{KindDatetime, KindDatetime, `{"2024-01-02 03:04:05.5"}`, `["2024-01-02T03:04:05.500"]`},
		{KindTimestamp, KindTimestamp, `{"2024-01-02 03:04:05+00","2024-01-02 03:04:05-03:30","1800-01-01 00:53:28+00:53:28"}`,
			`["2024-01-02T03:04:05Z","2024-01-02T06:34:05Z","1800-01-01T00:00:00Z"]`},
		{KindTimestamp, KindDatetime, `{"2024-01-02 03:04:05+00"}`, `["2024-01-02T11:04:05"]`},
	} {
		to := Column{Kind: c.to, Scale: AnyScale, Nullable: true}
		if !isFractional(c.to) {
			to.Scale = 0
		}
		if got, _ := convertArray(t, Column{Kind: c.from}, List{Element: to}, c.text); got != c.want {
			t.Errorf("%s: got %s, want %s", c.text, got, c.want)
		}
	}
}

func TestListChangesNoArraySilently(t *testing.T) {
	list := List{Element: Column{Kind: KindInt64, Length: 2}, Dimensions: 1}
	for text, cause := range map[string]string{"[0:1]={1,2}": "index 1", "{{1},{2}}": "dimensions", "{1,NULL}": "NULL", "{70000}": "range",
		"{007}": "is a text", "{1": "does not fit", "{1}}": "does not fit", "{1,}": "does not fit", `{"1}`: "does not fit", "1": "does not fit", "": "does not fit"} {
		if got, _ := convertArray(t, Column{Kind: KindString}, list, text); !strings.Contains(got, cause) {
			t.Errorf("%s: got %s, want a refusal with %q", text, got, cause)
		}
	}
	list = List{Element: Column{Kind: KindDate}, EmptyForNull: true, TextForMisfit: true}
	for text, want := range map[string]string{"null": "[]", "{infinity}": `"{infinity}"`, `{"0044-03-15 BC"}`: `"{\"0044-03-15 BC\"}"`} {
		if got, adjusted := convertArray(t, Column{Kind: KindDate}, list, text); got != want || adjusted != 1 {
			t.Errorf("%s: got %s and %d adjustments, want %s and one", text, got, adjusted, want)
		}
	}
}
