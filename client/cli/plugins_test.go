package cli

import (
	"strings"
	"testing"
)

func TestPluginsShowHasLevels(t *testing.T) {
	usual := weft(t, nil, "plugins", "show", "mysql")
	usual.want(t, 0, "url (string or list of strings; required without host or connection", "Values: insert, update, replace", "mysql --all` shows")
	all := weft(t, nil, "plugins", "show", "mysql", "--all")
	all.want(t, 0, "fetchSize (any; only for old jobs)", "No effect: rows always stream.")
	asJSON := weft(t, nil, "plugins", "show", "mysql", "-o", "json")
	for _, key := range []string{"zeroDate", "tls.mode", "fetchSize"} {
		if strings.Contains(usual.stdout, key) || !strings.Contains(all.stdout, key) || !strings.Contains(asJSON.stdout, `"key":"`+key+`"`) {
			t.Errorf("%s must be shown with --all and in JSON, and only there", key)
		}
	}
	settings, _, _ := strings.Cut(all.stdout, "Sample:")
	for line := range strings.SplitSeq(settings, "\n") {
		if len(line) > 80 {
			t.Errorf("this line has %d columns: %s", len(line), line)
		}
	}
}

func TestSchemaHasThePlugins(t *testing.T) {
	definitions, _ := weft(t, nil, "schema").object(t)["definitions"].(map[string]any)
	if definitions["mysql-reader"] == nil || definitions["csv-writer"] != nil {
		t.Errorf("%d definitions: want a reader of mysql and no writer of csv", len(definitions))
	}
}
