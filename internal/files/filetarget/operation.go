package filetarget

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"

	"golang.org/x/sync/errgroup"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// The operations of a commit plan, in their order:
//
//	unmark    removes the old marker of the folder, or of a file with a fixed name
//	mkdir     creates the folder "out", or "replaced" of the backup
//	move      gives a sealed file its final name
//	publish   renames "out" to the new target, or moves its files if the target now exists
//	replace   moves a listed old file into "replaced" (overwrite); before the moves if they need its name
//	mark      writes the marker of a file or of the folder
//	success   writes a small file, such as _SUCCESS
//	receipt   notes on a file server that the run id has delivered its files
//	clean     removes the folder of the run, except for "replaced"
//
// An object store has complete and delete instead of move, publish and replace; see uploadplan.go.
// Operations touch only paths that this run created or that Plan listed.
const (
	doMkdir   = "mkdir"
	doMove    = "move"
	doPublish = "publish"
	doReplace = "replace"
	doWrite   = "success"
	doUnmark  = "unmark"
	doMark    = "mark"
	doReceipt = "receipt"
	doClean   = "clean"
)

// step is the Data of an Op. All paths are on the target's file system.
type step struct {
	From string `json:"from,omitempty"`
	To   string `json:"to,omitempty"`
	// Final is where a moved file is after a later publish.
	Final string `json:"final,omitempty"`
	// Bytes is the size of the file moved.
	Bytes int64 `json:"bytes"`
	// Unless is the published folder. If it exists and the run's folder is gone, mkdir does nothing.
	Unless string `json:"unless,omitempty"`
	// While is the sealed file that needs the name of a replaced file. Once it has moved, the name is its own.
	While string `json:"while,omitempty"`
	// Withheld are the permission bits that a new folder does not get, because the folder that it replaces lacks them.
	Withheld fs.FileMode `json:"withheld,omitempty"`
	// Rights are those of that folder, which the new one gets too. It is nil if they are unknown.
	Rights *fsys.Rights `json:"rights,omitempty"`
	// Old are the files that a swap replaces. It is nil if they are unknown.
	Old fileTimes `json:"old,omitzero"`
	// Text is the content of a small file.
	Text string `json:"text,omitempty"`

	// Upload is the sealed file on an object store. Replaces says that the plan found an old file of its name.
	Upload   *plugins.Upload `json:"upload,omitempty"`
	Replaces bool            `json:"replaces,omitempty"`
	// Changed is the modification time of a file to delete, in milliseconds.
	Changed int64 `json:"changed,omitempty"`
	// Completed are the records of the uploads that the commit completes, sorted.
	Completed []string `json:"completed,omitempty"`
}

// stepsPerOp limits the steps of one operation.
const stepsPerOp = 1000

// stepsOf returns the steps of an operation of this package.
func stepsOf(op plugins.Op) (steps []step, err error) {
	if op.Do == doComplete || op.Do == doDelete {
		err = json.Unmarshal(op.Data, &steps)
	} else if op.Do == doMoves {
		steps, err = stepsOfMoves(op.Data)
	} else {
		steps = make([]step, 1)
		err = json.Unmarshal(op.Data, &steps[0])
	}
	if err != nil {
		return nil, &plugins.Error{Class: plugins.Bug, Err: err}
	}
	return steps, nil
}

// kindOf returns what each step of an operation does.
func kindOf(op plugins.Op) string {
	if op.Do == doMoves {
		return doMove
	}
	return op.Do
}

// stepsIn returns the steps of all operations of one kind.
func stepsIn(ops []plugins.Op, do string) (all []step, _ error) {
	for _, op := range ops {
		if kindOf(op) != do {
			continue
		}
		steps, err := stepsOf(op)
		if err != nil {
			return nil, err
		}
		all = append(all, steps...)
	}
	return all, nil
}

// planner collects the operations.
type planner struct {
	*Target
	ops []plugins.Op
	err error
}

// add adds an operation with a step, or a list of steps.
func (p *planner) add(do, label string, steps any) {
	data, err := json.Marshal(steps)
	p.err = errors.Join(p.err, err)
	op := plugins.Op{Do: do, Label: label, Data: data}
	if do == doMove || do == doMoves || do == doPublish || do == doComplete {
		op.Output = p.at.String()
		if s := p.Single; s.Name != "" && s.Channels <= 1 && !s.Evades { // the name of the only file is certain
			op.Output = p.at.Join(s.Name).String()
		}
	}
	p.ops = append(p.ops, op)
}

func unknownOperation(do string) error {
	return &plugins.Error{Class: plugins.Bug, Err: fmt.Errorf("unknown operation %q", do)}
}

const (
	// requestsAtOnce limits the concurrent requests of a commit.
	requestsAtOnce = 32
	// manyRequestsAtOnce is the limit for a large commit to an object store, where a request may take 100 ms.
	manyRequestsAtOnce = 250
)

// concurrently calls do for 0 to n-1. It stops at the first error, and if another run has taken the lock.
func (t *Target) concurrently(ctx context.Context, n int, do func(ctx context.Context, i int) error) error {
	group, running := errgroup.WithContext(ctx)
	limit := requestsAtOnce
	if t.store != nil && n >= stepsPerOp {
		limit = manyRequestsAtOnce
	}
	group.SetLimit(limit)
	var err error
	for i := 0; i < n && err == nil; i++ {
		if err = cmp.Or(running.Err(), t.checkOwner(running)); err == nil {
			group.Go(func() error { return do(running, i) })
		}
	}
	return cmp.Or(group.Wait(), err)
}
