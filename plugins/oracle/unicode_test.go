package oracle

import (
	"reflect"
	"testing"

	"github.com/sijms/go-ora/v2/converters"
)

func FuzzConvertersAgreeWithTheDriver(f *testing.F) {
	const high, low = "\xd8\x3d", "\xde\x00"
	for _, text := range []string{"", "a", "é中😀\x00", high + low, low + high, high + high + low, high + "\x00a", "\xff\xfd"} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, id := range []int{al32utf8, al16utf16} {
			driver := converters.NewStringConverter(id)
			lean := converterOf(id)
			if got, want := lean.Encode(text), driver.Encode(text); !reflect.DeepEqual(got, want) {
				t.Errorf("%T encodes %#v, want %#v", lean, got, want)
			}
			if got, want := lean.Decode([]byte(text)), driver.Decode([]byte(text)); got != want {
				t.Errorf("%T decodes %q, want %q", lean, got, want)
			}
		}
	})
}
