package metastore

import (
	"bytes"
	"maps"
	"testing"
)

// Each value is stored over the pieces of a longer one.
func TestLongProperties(t *testing.T) {
	stored := map[string]string{}
	for _, size := range []int{20_000, 11_997, 3000, 2997, 1} {
		data := bytes.Repeat([]byte{byte(size)}, size)
		maps.Copy(stored, LongProperty("key", data))
		if got := ReadLongProperty(stored, "key"); !bytes.Equal(got, data) {
			t.Errorf("%d bytes come back as %d others", size, len(got))
		}
		for key, value := range stored {
			if len(value) > 4000 || value == "" {
				t.Errorf("%s has %d characters", key, len(value))
			}
		}
	}
}
