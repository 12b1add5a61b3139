package filetarget

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// adoptedAttempt names an attempt of an earlier generation that may continue.
type adoptedAttempt struct {
	Generation int64 `json:"generation"`
	Split      int   `json:"split"`
	Number     int   `json:"attempt"`
}

// Fence implements plugins.Committer. It writes the list of adopted attempts, and then creates the
// folder of the generation. All other attempts fail at their next Open or Seal. Until then they do no
// harm: each writes into its own folder, and only accepted files are committed. If the folder of the
// run is gone, the commit has ended and no attempt can start, so Fence does nothing.
func (t *Target) Fence(ctx context.Context, generation int64, adopted []plugins.Attempt) error {
	if err := t.openFS(ctx); err != nil {
		return err
	}
	if generation == 1 && t.store == nil && t.found.isPrivate { // the call fails if the folder of the run has gone since
		return filesource.Classed(t.at.String(), ignoreMissing(fsys.EnsureDir(ctx, t.fs, path.Join(t.found.name, generationName(1)), privatePerm)))
	}
	staging, err := t.staging(ctx)
	if errors.Is(err, errNotExist) {
		return nil
	}
	if err != nil {
		return filesource.Classed(t.at.String(), err)
	}
	// The first generation has nothing to adopt. On an object store the list also shows that the run has not ended.
	if generation > 1 || t.store != nil {
		if err := t.writeAdopted(ctx, path.Join(staging, adoptedList(generation)), adopted); err != nil {
			return filesource.Classed(t.at.String(), err)
		}
	}
	dir := path.Join(staging, generationName(generation))
	if t.isInPrivateStaging(dir) {
		return filesource.Classed(t.at.String(), fsys.EnsureDir(ctx, t.fs, dir, privatePerm))
	}
	return filesource.Classed(t.at.String(), fsys.MkdirForWriters(ctx, t.fs, dir))
}

func (t *Target) writeAdopted(ctx context.Context, name string, adopted []plugins.Attempt) error {
	list := make([]adoptedAttempt, len(adopted))
	for i, a := range adopted {
		list[i] = adoptedAttempt{a.Generation, a.Split.ID, a.Number}
	}
	data, err := json.Marshal(list)
	if err != nil {
		return err
	}
	if len(list) == 0 { // an empty file needs no block of HDFS
		data = nil
	}
	return t.publisher().writeWhole(ctx, name, data)
}

// adoptedList names the file with the attempts that a generation has adopted.
func adoptedList(generation int64) string { return adoptedName + generationName(generation) + ".json" }

// generationOf returns the generation that a folder belongs to.
func generationOf(e fsys.Info) (int64, bool) {
	digits, ok := strings.CutPrefix(e.Name, "g")
	if !ok || !e.Dir {
		return 0, false
	}
	generation, err := strconv.ParseInt(digits, 10, 64)
	return generation, err == nil
}

// adopts reports whether a generation lets an attempt of an earlier one continue.
func (t *Target) adopts(ctx context.Context, staging string, generation int64, attempt plugins.Attempt) (bool, error) {
	const limitBytes = 64 << 20
	data, err := fsys.ReadFile(ctx, t.fs, path.Join(staging, adoptedList(generation)), limitBytes)
	if err != nil || len(data) == 0 {
		return false, err
	}
	var list []adoptedAttempt
	if err := json.Unmarshal(data, &list); err != nil {
		return false, fmt.Errorf("read adopted attempts: %w", err)
	}
	return slices.Contains(list, adoptedAttempt{attempt.Generation, attempt.Split.ID, attempt.Number}), nil
}
