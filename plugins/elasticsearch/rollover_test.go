package elasticsearch

import (
	"testing"

	"github.com/tidwall/gjson"
)

// The servers of the tests have no module for life cycles, so they refuse these settings.
func TestReplaceRefusesAnAliasThatRollsOver(t *testing.T) {
	for settings, isRefused := range map[string]bool{
		`{"lifecycle":{"name":"p","rollover_alias":"logs"}}`:               true,
		`{"plugins":{"index_state_management":{"rollover_alias":"logs"}}}`: true,
		`{"lifecycle":{"name":"p","rollover_alias":"other"}}`:              false,
		`{"lifecycle":{"name":"p"}}`:                                       false,
	} {
		x := &index{name: "logs-000001", aliases: gjson.Parse(`{"logs":{}}`).Map(), settings: gjson.Parse(settings)}
		if err := refuseRollover(x); (err != nil) != isRefused {
			t.Errorf("%s gives %v", settings, err)
		}
	}
}
