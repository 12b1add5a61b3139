package upgrade

import (
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

func TestPlanInLines(t *testing.T) {
	const today = "{\"run\":\"r\",\"until\":\"9\",\"splits\":[\n{\"id\":0},\n{\"id\":1,\"data\":12345678901234567890}\n]}\n"
	const indented = "{\n \"run\": \"r\",\n \"splits\": [\n  {\n   \"id\": 0\n  },\n  {\"id\": 1, \"data\": 12345678901234567890}\n ],\n \"until\": \"9\"\n}\n"
	for stored, want := range map[string]string{
		indented:                    today,
		today:                       today,
		`{"run":"r","splits":null}`: "{\"run\":\"r\",\"splits\":[\n]}\n",
		`{"inferred":{"splits":1}}`: "{\"inferred\":{\"splits\":1},\"splits\":[\n]}\n",

		// These are damaged.
		indented[:len(indented)-3]: "",
		`{"run":"r","splits":7}`:   "",
		`null`:                     "",
		``:                         "",
	} {
		if got, err := PlanInLines([]byte(stored)); string(got) != want || (err != nil) != (want == "") {
			t.Errorf("%q: %q, %v; want %q", stored, got, err, want)
		}
	}
}

func TestKeepPlannedConversions(t *testing.T) {
	rules := plugins.RulesOf(plugins.DialectFlinkX, "mysql")
	for hasToolSessions, want := range map[bool]plugins.Rules{true: rules, false: rules + "/older"} {
		source, target := []plugins.Column{{Rules: rules}, {}}, []plugins.Column{{Rules: rules}}
		for range 2 { // a plan may be stored and opened again
			KeepPlannedConversions(hasToolSessions, source, target)
			if source[0].Rules != want || target[0].Rules != want || source[1].Rules != "" {
				t.Errorf("tool sessions %t: %+v and %+v, want the rules %q", hasToolSessions, source, target, want)
			}
		}
	}
}
