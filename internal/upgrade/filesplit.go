package upgrade

import (
	"encoding/json"
	"slices"

	"github.com/tidwall/gjson"
)

// FilePiece is a file that a split reads, or a range of its bytes.
type FilePiece struct {
	Path    string `json:"path"`
	Start   int64  `json:"start"`
	End     int64  `json:"end"`
	Size    int64  `json:"size"`
	ModTime int64  `json:"mtime"`
	Codec   string `json:"codec"`
}

// FilePiecesOfSplit returns the files of a split that lists them one by one. isConverted is false for a split of today, which
// packs them. The first releases have written {"pieces": [...]} for hdfs, and a list of whole files for csv.
func FilePiecesOfSplit(data []byte) (pieces []FilePiece, isConverted bool, _ error) {
	if len(data) > 0 && data[0] == '[' {
		var files []struct {
			Path    string `json:"path"`
			Bytes   int64  `json:"bytes"`
			ModTime int64  `json:"modTime"`
		}
		err := json.Unmarshal(data, &files)
		for _, f := range files {
			pieces = append(pieces, FilePiece{Path: f.Path, End: f.Bytes, Size: f.Bytes, ModTime: f.ModTime})
		}
		return pieces, true, err
	}
	listed := gjson.GetBytes(data, "pieces")
	if !listed.Exists() {
		return nil, false, nil
	}
	err := json.Unmarshal([]byte(listed.Raw), &pieces)
	return pieces, true, err
}

// FileColumnsByPlace returns the present names of the columns of an ORC file in Hive, as a run of weft 0.2.0 has read them. A
// column was renamed if its name is gone, and a new name stands in its place.
func FileColumnsByPlace(inFile, present []string) []string {
	names := slices.Clone(inFile)
	for i := range min(len(inFile), len(present)) {
		if !slices.Contains(present, inFile[i]) && !slices.Contains(inFile, present[i]) {
			names[i] = present[i]
		}
	}
	return names
}
