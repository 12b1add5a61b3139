package csvreader

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/plugins"
)

// With flatten, each key of a nested object is a column: {"address": {"city": "Rome"}} has address_city. Lists stay JSON.

// keyStep stands between the keys of such a path in objects and in the plan. So a.b and a_b are different keys there.
const keyStep = "\x1f"

// dotted returns a path of keys for messages.
func dotted(key string) string { return strings.ReplaceAll(key, keyStep, ".") }

// flatName returns a path of keys as the name of a column.
func flatName(key string) string { return strings.ReplaceAll(key, keyStep, "_") }

// flatNames returns the column name of each key. It refuses a nested key that would have the name of another key.
func (c *Config) flatNames(keys []string) ([]string, error) {
	names, first := make([]string, len(keys)), map[string]string{}
	for i, key := range keys {
		names[i] = flatName(key)
		name := infer.Names(names[i : i+1])[0] // a long name is cut
		other, isTaken := first[strings.ToLower(name)]
		if isTaken && strings.Contains(key+other, keyStep) {
			hint := "remove flatten, and read the nested keys with an expression: get_json_object(COLUMN, '$.KEY')"
			if !c.Flatten {
				hint = "rename one of the keys in the file; or remove explode, and read the list as JSON"
			}
			return nil, filesource.Fatal(plugins.ReasonSchema, "flatten the objects", hint,
				fmt.Errorf("the keys %.200q and %.200q would both be the column %q", dotted(other), dotted(key), name))
		}
		first[strings.ToLower(name)] = key
	}
	return names, nil
}

// parentKeys returns the paths of the objects that have the keys. Such a path is no column if its other values are null.
func parentKeys(keys []string) map[string]bool {
	parents := map[string]bool{}
	for _, key := range keys {
		for end := strings.LastIndex(key, keyStep); end >= 0; end = strings.LastIndex(key[:end], keyStep) {
			parents[key[:end]] = true
		}
	}
	return parents
}
