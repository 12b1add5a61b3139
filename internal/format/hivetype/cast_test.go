package hivetype

import (
	"testing"
)

func TestProjection(t *testing.T) {
	column, err := Parse("array<struct<a:string,c:map<int,struct<x:int>>>>")
	if err != nil {
		t.Fatal(err)
	}
	for value, want := range map[string]string{
		`[{"a":"A","b":"B"},null]`:           `[{"a":"A","c":null},null]`,
		`[{"C": {"1": {"y": [2], "x": 1}}}]`: `[{"a":null,"c":{"1":{"x":1}}}]`,
		`{"a":1}`:                            `{"a":1}`,
		`[{`:                                 `[{`,
	} {
		if got := NewProjection(column).Apply([]byte(value)); string(got) != want {
			t.Errorf("%s became %s, want %s", value, got, want)
		}
	}
}
