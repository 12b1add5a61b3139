package fieldpath

import (
	"testing"

	"github.com/tidwall/gjson"
)

func TestFind(t *testing.T) {
	const missing, refused = "missing", "refused"
	document := gjson.Parse(`{"a": {"b": 1, "0": 2, "list": [10, {"x": 11}]}, "c.d": 3, "c": {"d": 4}, "text": "abc", "*": 5, "none": null}`)
	for name, want := range map[string]string{
		"a.b": "1", "a.0": "2", "a.list.0": "10", "a.list.1.x": "11", "c.d": "3", "*": "5", "none": "null",
		"a.list.2": missing, "a.*": missing, "text.0": missing, "none.b": missing, "A.b": missing, "a.list.0.x": missing,
		"a.list.x": refused, "a.list.-1": refused, "a.list.01": refused, "a.list.#": refused,
	} {
		value, exists, err := Find(JSON{}, document, Parse(name))
		got := value.Raw
		if err != nil {
			got = refused
		} else if !exists {
			got = missing
		}
		if got != want {
			t.Errorf("%s is %s, want %s", name, got, want)
		}
	}
}
