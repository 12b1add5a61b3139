package upgrade

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestRecord(t *testing.T) {
	const source = `"source":{"name":"t"}`
	for name, c := range map[string]struct{ stored, want string }{ // want is "" if the text must stay
		"none":                {"", ""},
		"damaged":             {`{"run":`, ""},
		"null":                {"null", ""},
		"only appends":        {`[{"run":"a"}]`, ""},
		"of today":            {`{"version":1,"deviation":"soft deletes","mark":"m","basis":"b"}`, ""},
		"0.4.0, taken over":   {`{}`, `{"version":1}`},
		"0.4.0, marks":        {`{"run":"a","mark":"gone","position":{"basis":"b"}}`, `{"marks":["gone"],"position":{"basis":"b"},"run":"a","version":1}`},
		"0.4.0, by a column":  {`{"basis":"b","newest":["4"],"identity":"7","empty":true}`, `{"empty":true,"identity":"7","position":{"basis":"b","newest":["4"]},"version":1}`},
		"0.4.0, by log":       {`{"basis":"b","log":{"at":"1"},"definition":"d","storage":"s","compared":"c"}`, `{"position":{"basis":"b","compared":"c","definition":"d","log":{"at":"1"},"storage":"s"},"version":1}`},
		"0.4.0, unfinished":   {`{"doubt":"why","run":"a"}`, `{"position":{"doubt":"why"},"run":"a","unfinished":true,"version":1}`},
		"0.4.0, dirty rows":   {`{"doubt":"it had dirty rows"}`, `{"position":{"doubt":"it had dirty rows","doubt_dirty":true},"version":1}`},
		"0.6.0, dirty rows":   {`{` + source + `,"position":{"doubt":"a dirty row"}}`, `{"position":{"doubt":"a dirty row","doubt_dirty":true},` + source + `,"version":1}`},
		"0.7.0, kept rows":    {`{` + source + `,"deviation":"soft deletes"}`, `{"deviation":"soft deletes","keeps_deleted":true,` + source + `,"version":1}`},
		"0.7.0, marked rows":  {`{` + source + `,"deviation":"soft deletes","marks":["m"]}`, `{"deviation":"soft deletes","marks":["m"],` + source + `,"version":1}`},
		"0.9.0, exact values": {`{` + source + `,"rows":9007199254740993,"position":{"inferred":{"z":1.0,"version":2}}}`, `{"position":{"inferred":{"z":1.0,"version":2}},"rows":9007199254740993,` + source + `,"version":1}`},
	} {
		if c.want == "" {
			c.want = c.stored
		}
		got, err := Record(c.stored)
		if got != c.want || err != nil {
			t.Errorf("%s: %v\n got %s\nwant %s", name, err, got, c.want)
		}
		if again, err := Record(got); again != got || err != nil {
			t.Errorf("%s: a second conversion gives %s, %v", name, again, err)
		}
	}
}

func TestRecordOfANewerWeftIsRefused(t *testing.T) {
	_, err := Record(`{"version":2,"run":["another form"]}`)
	if !errors.Is(err, ErrNewerRecord) || plugins.ClassOf(err) != plugins.Fatal || !strings.Contains(err.Error(), "it has version 2, and this weft knows 1") {
		t.Errorf("got %v", err)
	}
}

func TestRecordsInProperties(t *testing.T) {
	for value, want := range map[string]string{"12": `{"rows":12}`, "": "", "eyJydW4iOiJhIn0=": ""} {
		if got, isConverted := RecordInHiveProperty(value); got != want || isConverted != (want != "") {
			t.Errorf("Hive's %q gives %q, %t", value, got, isConverted)
		}
	}
	got, err := RecordInIcebergProperty([]byte(`{"run":5,"snapshot":4,"planned":"p","mark":"m","position":{"basis":"b"}}`))
	if string(got) != `{"planned":"p","mark":"m","position":{"basis":"b"}}` || err != nil {
		t.Errorf("Iceberg's gives %s, %v", got, err)
	}
}

func TestSyncPlanOfSurvey(t *testing.T) {
	for name, c := range map[string]struct{ survey, found, next, table string }{
		"no survey":     {table: `{"has_key":true}`},
		"keyed store":   {`{"found":{"basis":"a"},"next":{"basis":"b"},"key":[1]}`, `{"basis":"a"}`, `{"basis":"b"}`, `{"has_key":true,"key":[1]}`},
		"SQL":           {`{"position":{"found":"{\"basis\":\"a\"}","next":{"basis":"b"},"key":[0]}}`, `{"basis":"a"}`, `{"basis":"b"}`, `{"has_key":true,"key":[0]}`},
		"first, in SQL": {`{"position":{"found":"","next":{"basis":"b"}}}`, "", `{"basis":"b"}`, `{"has_key":true}`},
	} {
		text, err := SyncPlanOfSurvey(c.survey, plugins.SyncTable{HasKey: true})
		var plan recordFields
		if err := errors.Join(err, json.Unmarshal(text, &plan)); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		hasLimits := plan.text("loose_claim") == "true" && plan.text("no_dirty_keys") == "true"
		if plan.text("found") != c.found || plan.text("next") != c.next || plan.text("table") != c.table || !hasLimits {
			t.Errorf("%s: got %s", name, text)
		}
	}
}
