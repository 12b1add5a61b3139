package spill

import (
	"strconv"
	"testing"
)

func TestSetHasExactlyItsKeys(t *testing.T) {
	for name, c := range map[string]struct{ most, added int }{
		"empty": {0, 0}, "one": {1, 1}, "full": {43_690, 43_690}, "in a file": {maxMemorySlots, 20_000},
	} {
		t.Run(name, func(t *testing.T) {
			s, err := NewSet(int64(c.most))
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			if isInFile := s.file != nil; isInFile != (name == "in a file") {
				t.Fatalf("the set is in a file: %t", isInFile)
			}
			for i := range 2 * c.added { // each key twice
				if err := s.Add([]byte(strconv.Itoa(i / 2))); err != nil {
					t.Fatal(err)
				}
			}
			for i := range 3*c.added + 10 {
				if has, err := s.Has([]byte(strconv.Itoa(i))); err != nil || has != (i < c.added) {
					t.Fatalf("Has(%d) = %t, %v", i, has, err)
				}
			}
		})
	}
}
