package filesource

import (
	"encoding/json"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// selectedFiles is the stored form of plugins.Selector.SelectedRows.
type selectedFiles struct {
	Paths []string `json:"paths"`
	// Filter is the text from which Search.Accept was made.
	Filter string `json:"filter,omitempty"`
}

// locations returns the paths with their file systems; nil if one of them is invalid.
func (s Search) locations() (list []string) {
	opener, err := s.Source.Opener()
	if err != nil {
		return nil
	}
	for _, location := range s.Paths {
		p, err := opener.Resolve(location)
		if err != nil {
			return nil
		}
		list = append(list, strings.TrimRight(p.String(), "/"))
	}
	return list
}

// SelectedRows implements plugins.Selector for a reader. filter is the text from which Accept was made.
func (s Search) SelectedRows(filter string) string {
	text, err := json.Marshal(selectedFiles{Paths: s.locations(), Filter: filter})
	if err != nil {
		panic(err) // strings always marshal
	}
	return string(text)
}

// Overlap implements plugins.Selector for a reader. It compares paths, and lists no files.
func (s Search) Overlap(filter, selection string) (overlap plugins.Overlap) {
	var other selectedFiles
	if json.Unmarshal([]byte(selection), &other) != nil {
		return plugins.PossibleOverlap
	}
	own := s.locations()
	paths, otherPaths := setOf(own), setOf(other.Paths)
	for _, location := range own {
		if otherPaths[location] && filter == other.Filter {
			return plugins.LikelyOverlap
		}
	}
	if anyBelow(own, otherPaths) || anyBelow(other.Paths, paths) {
		return plugins.PossibleOverlap
	}
	return plugins.NoOverlap
}

func setOf(list []string) map[string]bool {
	set := make(map[string]bool, len(list))
	for _, text := range list {
		set[text] = true
	}
	return set
}

// anyBelow reports whether one of the locations is in a set of paths, or below one of them.
func anyBelow(locations []string, paths map[string]bool) bool {
	for _, location := range locations {
		for end := len(location); end > 0; end = strings.LastIndexByte(location[:end], '/') {
			if paths[location[:end]] {
				return true
			}
		}
	}
	return false
}
