package filesource

import "testing"

func TestPartitionDecodesOnlyWholeEscapes(t *testing.T) {
	for folder, want := range map[string]string{"a%3Ab": "a:b", "a%2f": "a/", "5%discount": "5%discount", "5% a": "5% a", "5%": "5%"} {
		if got, _, _ := Partition("/t/p="+folder+"/file", "p"); got != want {
			t.Errorf("folder p=%s has the value %q, want %q", folder, got, want)
		}
	}
}
