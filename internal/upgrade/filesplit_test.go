package upgrade

import (
	"slices"
	"testing"
)

func TestFilePiecesOfSplit(t *testing.T) {
	for data, want := range map[string][]FilePiece{
		`[{"path":"/a","bytes":4,"modTime":7}]`:                                         {{Path: "/a", End: 4, Size: 4, ModTime: 7}},
		`{"pieces":[{"path":"/a","start":1,"end":3,"size":4,"mtime":7,"codec":"lzo"}]}`: {{Path: "/a", Start: 1, End: 3, Size: 4, ModTime: 7, Codec: "lzo"}},
		`{"folders":[{"path":"/","files":"pieces"}]}`:                                   nil,
	} {
		if got, isConverted, err := FilePiecesOfSplit([]byte(data)); !slices.Equal(got, want) || isConverted != (want != nil) || err != nil {
			t.Errorf("%s gives %v, %t, %v", data, got, isConverted, err)
		}
	}
}

func TestFileColumnsByPlace(t *testing.T) {
	got := FileColumnsByPlace([]string{"id", "old", "moved", "dropped"}, []string{"id", "new", "added", "moved"})
	if want := []string{"id", "new", "moved", "dropped"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
