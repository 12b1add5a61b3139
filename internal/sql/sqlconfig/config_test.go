package sqlconfig

import (
	"slices"
	"testing"
)

func TestWriteModeOfAddaxNamesTheKey(t *testing.T) {
	c := NewConfig(1)
	c.WriteMode = "update (id, day)"
	c.Validate(nil, nil, 64)
	if c.Writes() != Upsert || !slices.Equal(c.updateKey, []string{"id", "day"}) || c.KeepsOld() {
		t.Errorf("mode %q, key %q, NULL keeps the old value: %v", c.Writes(), c.updateKey, c.KeepsOld())
	}
}
