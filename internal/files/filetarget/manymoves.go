package filetarget

import (
	"context"
	"encoding/json"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
)

// doMoves takes the place of move if a folder gets more than stepsPerOp files. Its Data is a moves, whose steps run
// concurrently.
const doMoves = "moves"

// moves are the steps of one operation. It names each folder once, because a commit may have millions of files.
type moves struct {
	// The files are below From. To and Final are the folders of these names in a step.
	From  string      `json:"from"`
	To    string      `json:"to"`
	Final string      `json:"final"`
	Files []movedFile `json:"files"`
}

type movedFile struct {
	From  string `json:"f"`
	To    string `json:"t"`
	Bytes int64  `json:"b"`
}

// moveMany is moveAll for many files.
func (p *planner) moveMany(files []sealedFile, dir, finalDir string) {
	for chunk := range slices.Chunk(files, stepsPerOp) {
		m := moves{From: path.Dir(chunk[0].from), To: dir, Final: finalDir}
		for _, f := range chunk {
			for !fsys.Within(f.from, m.From) {
				m.From = path.Dir(m.From)
			}
		}
		for _, f := range chunk {
			m.Files = append(m.Files, movedFile{From: strings.TrimPrefix(f.from[len(m.From):], "/"), To: f.name, Bytes: f.Bytes})
		}
		p.add(doMoves, fmt.Sprintf("rename %s and %d more into %s", chunk[0].from, len(chunk)-1, dir), m)
	}
}

// stepsOfMoves returns the steps that the Data of doMoves stand for.
func stepsOfMoves(data []byte) (steps []step, _ error) {
	var m moves
	err := json.Unmarshal(data, &m)
	for _, f := range m.Files {
		steps = append(steps, step{From: path.Join(m.From, f.From), To: path.Join(m.To, f.To), Final: path.Join(m.Final, f.To), Bytes: f.Bytes})
	}
	return steps, err
}

// listAhead lists many folders concurrently, so that list need not list them one after the other.
func (t *Target) listAhead(ctx context.Context, list *listing, dirs []string) error {
	dirs = slices.DeleteFunc(slices.Compact(dirs), func(dir string) bool { return list.folders[dir] != nil })
	if len(dirs) <= requestsAtOnce || t.isFileServer() { // each concurrent call would need a login
		return nil
	}
	sizes := make([]map[string]int64, len(dirs))
	err := t.concurrently(ctx, len(dirs), func(ctx context.Context, i int) (err error) {
		sizes[i], err = list.read(ctx, dirs[i])
		return err
	})
	for i, dir := range dirs {
		list.folders[dir] = sizes[i]
	}
	return err
}
