package checkpoint

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"path"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// Commit is the write-ahead plan that makes the output of a run visible. It is stored once.
// A master that finds it applies it from the beginning and never rolls back.
type Commit struct {
	// Generation made the plan.
	Generation int64 `json:"generation"`
	// Counters and Hash are those of the whole output.
	Counters plugins.Counters `json:"counters"`
	Hash     uint64           `json:"hash"`
	// Unreadable says why the target cannot be read back as a whole; empty if it
	// can, or if its units can.
	Unreadable string `json:"unreadable,omitempty"`
	// Ops are the target's operations, in their order.
	Ops []plugins.Op `json:"ops"`
	// Location, if not empty, is where the next incremental run starts; it is
	// set before the operations.
	Location string `json:"location,omitempty"`
}

// encode returns the JSON of the plan after a prefix. It encodes one operation at a time, because json.Marshal needs
// several times the size of its result.
func (c *Commit) encode(prefix string) ([]byte, error) {
	head := *c
	head.Ops = []plugins.Op{}
	const opsBegin = `"ops":[`
	before, after, _ := bytes.Cut(must(json.Marshal(head)), []byte(opsBegin))

	const keyBytes = 80 // of one operation, at most
	size := len(prefix) + len(before) + len(after) + keyBytes
	for _, op := range c.Ops {
		size += len(op.Do) + len(op.Label) + len(op.Output) + len(op.Data) + keyBytes
	}
	data := append(make([]byte, 0, size), prefix+string(before)+opsBegin...)
	for i, op := range c.Ops {
		text, err := json.Marshal(op)
		if err != nil {
			return nil, fmt.Errorf("encode %s: %w", commitName, err)
		}
		if i > 0 {
			data = append(data, ',')
		}
		data = append(data, text...)
	}
	data = append(append(data, after...), '\n')
	return data, checkSize(commitName, data)
}

// PutCommit writes the commit plan in the journal's folder and renames it into the run
// folder; see Journal.PutCommit. It returns fs.ErrExist if there is one.
func (f Folder) PutCommit(ctx context.Context, journal string, c *Commit) error {
	place := path.Join(f.Dir, commitName)
	data, err := c.encode("")
	if err != nil {
		return err
	}
	return fsys.WriteAndRename(ctx, f.FS, path.Join(journal, commitName), data, filePerm, func(ctx context.Context, from, _ string) error {
		return f.FS.RenameNoReplace(ctx, from, place)
	})
}

// Commit returns the commit plan; fs.ErrNotExist if there is none. The data of its operations stay encoded.
func (f Folder) Commit(ctx context.Context) (*Commit, error) {
	name, err := f.journalStore(0).findCommit(ctx)
	if err != nil {
		return nil, err
	}
	data, err := fsys.ReadFile(ctx, f.FS, name, maxFileBytes)
	if err != nil {
		data, err = f.readShared(ctx, commitName, err)
	}
	if err != nil {
		return nil, err
	}
	c := new(Commit)
	if err := json.Unmarshal(bytes.TrimPrefix(data, []byte(commitMagic)), c); err != nil {
		return nil, fmt.Errorf("read %s: %w: %w", name, ErrCorrupt, err)
	}
	return c, nil
}

// UnfinishedCommit reports whether the run has a commit plan and has not succeeded.
func (f Folder) UnfinishedCommit(ctx context.Context) (bool, error) {
	result, err := f.Result(ctx)
	if ignoreAbsent(err) != nil || err == nil && result.State == job.StateSucceeded {
		return false, err
	}
	name, err := f.journalStore(0).findCommit(ctx)
	if err == nil {
		_, err = f.FS.Stat(ctx, name)
	}
	if err != nil {
		_, err = f.readShared(ctx, commitName, err)
	}
	return err == nil, ignoreAbsent(err)
}
