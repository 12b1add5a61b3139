package filesource

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// selectedFiles is the stored form of plugins.SelectionComparer.SelectedRows.
type selectedFiles struct {
	Paths []string `json:"paths"`
	// Variant is a digest of the other settings that decide which rows the target gets.
	Variant string `json:"variant"`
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

// SelectedRows implements plugins.SelectionComparer for a reader. variant has the other settings that
// decide which rows the target gets: the filter of names, and the values of constant columns.
func (s Search) SelectedRows(variant []string) string {
	text, err := json.Marshal(selectedFiles{Paths: s.locations(), Variant: digest(variant)})
	if err != nil {
		panic(err) // strings always marshal
	}
	return string(text)
}

// Overlap implements plugins.SelectionComparer for a reader. It compares paths, and lists no files.
func (s Search) Overlap(variant []string, selection string) plugins.Overlap {
	var other selectedFiles
	if json.Unmarshal([]byte(selection), &other) != nil {
		return plugins.PossibleOverlap
	}
	own := s.locations()
	paths, otherPaths := setOf(own), setOf(other.Paths)
	sharesFiles := anyBelow(own, otherPaths) || anyBelow(other.Paths, paths) || anyMatches(own, other.Paths) || anyMatches(other.Paths, own)
	switch {
	case !sharesFiles:
		return plugins.NoOverlap
	case digest(variant) != other.Variant:
		return plugins.PossibleOverlap
	}
	return plugins.LikelyOverlap
}

func digest(texts []string) string {
	return fmt.Sprintf("%.8x", sha256.Sum256(fmt.Appendf(nil, "%q", texts)))
}

// anyMatches reports whether one of the locations matches one of the paths that are patterns.
func anyMatches(locations, paths []string) bool {
	for _, pattern := range paths {
		matches := func(location string) bool {
			ok, _ := path.Match(pattern, location) // a broken pattern is a plain name
			return ok || strings.Contains(pattern, anyFolders) && HadoopPaths{AnyDepth: true}.covers(pattern, location)
		}
		if strings.ContainsAny(pattern, "*?[") && slices.ContainsFunc(locations, matches) {
			return true
		}
	}
	return false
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
