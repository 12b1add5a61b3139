//go:build faultpoints

package faultpoint

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"math"
	"os"
	"path"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/faulty"
	"github.com/weft-hadoop/weft/plugins"
)

// Enabled says whether the program was built with the tag faultpoints.
const Enabled = true

// folder has the orders of the test. Without a Trailer it does not exist.
var folder = folderInTrailer()

func folderInTrailer() string {
	program, err := os.Open("/proc/self/exe")
	if err != nil {
		return os.DevNull
	}
	defer program.Close()
	tail := make([]byte, 4096)
	if _, err = program.Seek(-int64(len(tail)), io.SeekEnd); err == nil {
		_, err = io.ReadFull(program, tail)
	}
	if at := bytes.LastIndex(tail, []byte(trailerMark)); at >= 0 && err == nil { // the copy of a program may have got its own
		return string(tail[at+len(trailerMark):])
	}
	return os.DevNull
}

// passed counts for each order how often this process has reached one of its points.
var passed = struct {
	sync.Mutex
	by map[string]int
}{by: make(map[string]int)}

// At is a point in the code.
func At(name string) {
	if act := order(process() + "." + name); act != nil {
		act.send()
	}
}

// Poison panics if a value of the batch contains the text in the file poison.
func Poison(b *plugins.Batch) {
	text, err := os.ReadFile(path.Join(folder, "poison"))
	if err != nil {
		return
	}
	for i := range b.Columns {
		if v := &b.Columns[i]; v.InData() && bytes.Contains(v.Data, text) {
			panic(fmt.Sprintf("faultpoint: column %d holds %s", i, text)) // on purpose
		}
	}
}

// Hold waits while the test holds readers that have delivered so many rows, or until ctx ends.
func Hold(ctx context.Context, rows int64) {
	for ctx.Err() == nil {
		text, _ := os.ReadFile(path.Join(folder, "hold")) // without the file there is no limit
		if limit, err := strconv.ParseInt(string(text), 10, 64); err != nil || rows < limit {
			return
		}
		<-time.After(50 * time.Millisecond)
	}
}

// HoldEnd is Hold for a reader at the end of its split.
func HoldEnd(ctx context.Context) { Hold(ctx, math.MaxInt64) }

// Connect adds points to the file systems that connect returns.
func Connect(connect fsys.Connect) fsys.Connect {
	return func(ctx context.Context, authority string, login fsys.Login) (fsys.FS, error) {
		inner, err := connect(ctx, authority, login)
		if err != nil {
			return nil, err
		}
		return FS(inner), nil
	}
}

// closing is a file system with points that can be closed.
type closing struct {
	*faulty.FS
	inner fsys.FS
}

func (c closing) Close() error {
	if c, ok := c.inner.(interface{ Close() error }); ok {
		return c.Close()
	}
	return nil
}

// FS adds points to a file system. If the test has no folder for orders, the file system stays
// that of the released program.
func FS(inner fsys.FS) fsys.FS {
	if _, err := os.Stat(path.Join(folder, "armed")); err != nil {
		return inner
	}
	f := faulty.Wrap(inner)
	for side, when := range map[string]faulty.When{"before": faulty.Before, "after": faulty.After} {
		due := make(chan func(), 64) // Match decides, and Do carries it out
		f.Add(faulty.Rule{When: when, IgnoresFailure: true, Do: func() { (<-due)() }, Match: func(op faulty.Op) bool {
			if op.Durable == 0 || strings.Contains(path.Base(op.Name), "history.json") { // a timer writes it, and no run needs it
				return false
			}
			act := order(process() + "." + nameOf(op) + "." + side)
			if act == nil {
				return false
			}
			if act.signal == syscall.SIGSTOP {
				act.send() // the operation is done when the process continues
				return false
			}
			due <- act.send
			return true
		}})
	}
	return closing{f, inner}
}

func process() string {
	for _, arg := range os.Args[1:] {
		if !strings.HasPrefix(arg, "-") {
			return arg
		}
	}
	return "weft"
}

// nameOf returns the operation and its object.
func nameOf(op faulty.Op) string {
	kind, on := strings.ReplaceAll(string(op.Kind), " ", "-"), op.Name
	if op.To != "" {
		on = op.To
	}
	switch op.Kind {
	case faulty.RecoverLease:
		kind = "lease"
	case faulty.RenameNoReplace:
		kind = "rename"
	case faulty.CreateExclusive:
		kind = "create"
	case faulty.PutOnce:
		kind = "put"
	case faulty.StartUpload:
		kind = "upload"
	}
	return kind + "." + objectOf(on)
}

// objectOf returns what a file is, judged by its name.
func objectOf(name string) string {
	if strings.Contains(name, "/.weft-ledger") || strings.Contains(name+"/", "/ledgers/") {
		return "ledger"
	}
	base := path.Base(name)
	for _, known := range []string{"spec.json", "plan.json", "am.json", "commit.json", "result.json", "position.json", "binary.json", "committing.json"} {
		if strings.Contains(base, known) {
			return strings.TrimSuffix(known, ".json")
		}
	}
	for _, prefix := range []string{"gen-", "live-", "fenced-", "image-", "submit-", "commit-", "_SUCCESS"} {
		if strings.HasPrefix(base, prefix) {
			return strings.ToLower(strings.Trim(prefix, "-_"))
		}
	}
	switch {
	case strings.Contains(base, "moved"), strings.Contains(base, "merged"): // the notes of ClickHouse and MongoDB
		return "moved"
	case strings.HasSuffix(base, ".j"):
		return "journal"
	case strings.Contains(name, "/replaced"):
		return "replaced"
	case strings.Contains(name, "/dirty/"):
		return "dirty"
	case strings.Contains(name, "/.weft-"):
		return "staged"
	}
	return "data"
}

// order returns what the test wants at a point; nil for nothing.
func order(name string) *action {
	passed.Lock()
	defer passed.Unlock()
	trace(name)
	armed, err := os.ReadDir(path.Join(folder, "armed"))
	if err != nil {
		return nil
	}
	for _, entry := range armed {
		if ok, err := path.Match(entry.Name(), name); err != nil || !ok {
			continue
		}
		if act := claim(entry.Name()); act != nil {
			return act
		}
	}
	return nil
}

// claim counts a point of an order, and takes the order if the count is reached.
func claim(entry string) *action {
	from := path.Join(folder, "armed", entry)
	text, err := os.ReadFile(from)
	if err != nil {
		return nil // another process took it
	}
	var what string
	var skip int
	if _, err := fmt.Sscan(string(text), &what, &skip); err != nil {
		panic(fmt.Sprintf("faultpoint: %s holds %q, want an action and a number", from, text)) // the test is wrong
	}
	passed.by[entry]++
	if passed.by[entry] <= skip || os.Rename(from, path.Join(folder, "hit", entry)) != nil {
		return nil
	}
	if what == "stop" {
		return &action{syscall.SIGSTOP}
	}
	return &action{syscall.SIGKILL}
}

// action is the signal that an order sends to this process.
type action struct{ signal syscall.Signal }

func (a *action) send() {
	// If another thread got the signal, this one would pass the point before the process stops.
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	if err := syscall.Tgkill(os.Getpid(), syscall.Gettid(), a.signal); err != nil {
		panic("faultpoint: " + err.Error()) // otherwise the test could not fail
	}
	if a.signal == syscall.SIGKILL {
		select {}
	}
}

// trace appends the name of a point to the file trace, if that exists.
func trace(name string) {
	f, err := os.OpenFile(path.Join(folder, "trace"), os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		return
	}
	defer f.Close()
	fmt.Fprintln(f, name)
}
