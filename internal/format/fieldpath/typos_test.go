package fieldpath

import (
	"fmt"
	"strings"
	"testing"

	"github.com/tidwall/gjson"
)

func TestFindTypos(t *testing.T) {
	sample := gjson.Parse(`[{"email":"a","user":{"city":"b"},"items":[{"price":1}]}, {"mail":null}]`).Array()
	for listed, want := range map[string]string{
		"emial":               "[{emial email}]",
		"emial email":         "[]",
		"mail other user.zip": "[]",
		"usre.City":           "[{usre.City user.city}]",
		"items.0.prize":       "[]",
		"items.0.pirce":       "[{items.0.pirce items.0.price}]",
		"items.1.price":       "[]",
	} {
		if got := fmt.Sprint(FindTypos(strings.Fields(listed), sample)); got != want {
			t.Errorf("%s: got %s, want %s", listed, got, want)
		}
	}
}
