package main

import (
	"context"
	"crypto/md5"
	"crypto/sha512"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/mem"
)

// storeKind has the delays of a store. The rates of HDFS are those that NNThroughputBenchmark measured in
// HADOOP-3860, and its delays are assumed. The figures of the object store are from "Optimizing Amazon S3
// performance" in the S3 User Guide.
type storeKind struct {
	scheme       string
	read, change pace
}

// pace is how long a call takes, and how many the store answers in a second.
type pace struct {
	delay     time.Duration
	perSecond int
}

var storeKinds = map[string]storeKind{
	"hdfs": {scheme: "hdfs", read: pace{time.Millisecond, 126_000}, change: pace{5 * time.Millisecond, 5600}},
	"s3":   {scheme: "s3", read: pace{100 * time.Millisecond, 5500}, change: pace{100 * time.Millisecond, 3500}},
}

const (
	// bytesPerSecond is the rate of one stream.
	bytesPerSecond = 100_000_000
	// pageEntries is the number of names that one call lists.
	pageEntries = 1000
	// pieceBytes is the size of the pieces in which data travel.
	pieceBytes = 256 << 10
	// partsPerUpload is the number of entity tags of each upload.
	partsPerUpload = 4
)

// Call is a call to the store. Op is in lower case, as the report prints it.
type Call struct {
	Op, Name, To string
	Handle       int
	Data         []byte
	Upload       fsys.Upload
}

// Reply is the answer to a Call.
type Reply struct {
	// Error is the text of the error. Kind is 1 + its index in errorKinds.
	Error   string
	Kind    int
	Handle  int
	Data    []byte
	Infos   []fsys.Info
	Uploads []fsys.Upload
	Yes     bool
}

var errorKinds = []error{fs.ErrNotExist, fs.ErrExist, fsys.ErrIsDir, fsys.ErrNotDir, fsys.ErrNotEmpty, fsys.ErrLease, fsys.ErrUnsupported}

// The operations that move a piece of data, and those that change nothing.
var (
	pieceOps = []string{"read piece", "write piece", "drop", "begin put"}
	readOps  = []string{"open", "list", "stat", "is closed", "uploads"}
)

// Store serves the calls of one party: a master, or all workers. Only a master has to wait for them.
type Store struct {
	fs   fsys.FS
	kind *storeKind // nil for no delays

	mu      sync.Mutex
	counts  map[string]int
	handles map[int]any
	handle  int
	free    map[*pace]time.Time // when the store can take the next call
}

// newStores returns a function that makes a client of one new store, and the function that crashes this client.
func newStores(kind string) func() (_ fsys.FS, crash func()) {
	files, bucket := mem.New(mem.Options{Leases: true}), mem.NewBucket(mem.BucketOptions{})
	return func() (fsys.FS, func()) {
		if kind == "s3" {
			c := bucket.Client()
			return c, c.Crash
		}
		c := files.Client()
		return c, c.Crash
	}
}

func newStore(f fsys.FS, kind *storeKind) *Store {
	return &Store{fs: f, kind: kind, counts: map[string]int{}, handles: map[int]any{}, free: map[*pace]time.Time{}}
}

// takeCounts returns the number of calls since the last time, by operation.
func (s *Store) takeCounts() map[string]int {
	s.mu.Lock()
	defer s.mu.Unlock()
	counts := maps.Clone(s.counts)
	clear(s.counts)
	return counts
}

// Do carries out a call.
func (s *Store) Do(c *Call, r *Reply) error {
	isPiece := slices.Contains(pieceOps, c.Op)
	if !isPiece {
		s.request(c.Op)
	}
	if err := s.do(context.Background(), c, r); err != nil {
		r.Error, r.Kind = err.Error(), 1+slices.IndexFunc(errorKinds, func(kind error) bool { return errors.Is(err, kind) })
	}
	for range (len(r.Infos) + len(r.Uploads) - 1) / pageEntries {
		s.request(c.Op)
	}
	if s.kind != nil {
		delay(time.Duration(len(c.Data)+len(r.Data)) * time.Second / bytesPerSecond)
	}
	return nil
}

// delay lets the time of a simulated call pass.
func delay(d time.Duration) {
	if d > 0 {
		<-time.After(d)
	}
}

// request counts a request and waits as long as it takes.
func (s *Store) request(op string) {
	s.mu.Lock()
	s.counts[op]++
	var wait time.Duration
	if s.kind != nil {
		p := &s.kind.change
		if slices.Contains(readOps, op) {
			p = &s.kind.read
		}
		queued := max(time.Until(s.free[p]), 0)
		s.free[p], wait = time.Now().Add(queued+time.Second/time.Duration(p.perSecond)), queued+p.delay
	}
	s.mu.Unlock()
	delay(wait)
}

func (s *Store) keep(v any) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.handle++
	s.handles[s.handle] = v
	return s.handle
}

// held returns what a handle stands for. Only pieces keep the handle.
func (s *Store) held(c *Call) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	v := s.handles[c.Handle]
	if !strings.HasSuffix(c.Op, " piece") {
		delete(s.handles, c.Handle)
	}
	return v
}

func (s *Store) do(ctx context.Context, c *Call, r *Reply) (err error) {
	held := s.held(c)
	if w, ok := held.(io.Writer); ok && len(c.Data) > 0 {
		if _, err := w.Write(c.Data); err != nil {
			return err
		}
	}
	switch c.Op {
	case "open", "create", "create exclusive":
		return s.open(ctx, c, r)
	case "read piece":
		return readPiece(held.(io.Reader), r)
	case "write piece", "drop":
	case "close":
		return held.(io.Closer).Close()
	case "list":
		r.Infos, err = s.fs.List(ctx, c.Name)
	case "stat":
		r.Infos = make([]fsys.Info, 1)
		r.Infos[0], err = s.fs.Stat(ctx, c.Name)
	case "mkdir":
		return s.fs.Mkdir(ctx, c.Name, 0o700)
	case "replace":
		return s.fs.Rename(ctx, c.Name, c.To)
	case "rename":
		return s.fs.RenameNoReplace(ctx, c.Name, c.To)
	case "remove":
		return s.fs.Remove(ctx, c.Name)
	case "remove all":
		return s.fs.RemoveAll(ctx, c.Name)
	case "recover lease":
		r.Yes, err = s.fs.RecoverLease(ctx, c.Name)
	case "is closed":
		r.Yes, err = s.fs.IsClosed(ctx, c.Name)
	default:
		return s.doOnObjects(ctx, c, r, held)
	}
	return err
}

func (s *Store) open(ctx context.Context, c *Call, r *Reply) (err error) {
	var file fsys.File
	switch c.Op {
	case "open":
		if file, err = s.fs.Open(ctx, c.Name); err == nil {
			if err = readPiece(file, r); !r.Yes {
				return errors.Join(err, file.Close())
			}
		}
	case "create":
		file, err = s.fs.Create(ctx, c.Name, 0o600)
	default:
		file, err = s.fs.CreateExclusive(ctx, c.Name, 0o600)
	}
	if err == nil {
		r.Handle = s.keep(file)
	}
	return err
}

// readPiece reads the next piece. Yes says that more may follow.
func readPiece(from io.Reader, r *Reply) (err error) {
	r.Data, err = io.ReadAll(io.LimitReader(from, pieceBytes))
	r.Yes = len(r.Data) == pieceBytes
	return err
}

func (s *Store) doOnObjects(ctx context.Context, c *Call, r *Reply, held any) (err error) {
	bucket, data := s.fs.(fsys.ObjectStore), c.Data
	if b, ok := held.(*strings.Builder); ok && c.Op != "write piece" {
		data = []byte(b.String())
	}
	switch c.Op {
	case "begin put":
		r.Handle = s.keep(new(strings.Builder))
	case "put":
		return bucket.Put(ctx, c.Name, data)
	case "put once":
		return bucket.PutOnce(ctx, c.Name, data)
	case "start upload":
		var u fsys.Uploader
		if u, err = bucket.StartUpload(ctx, c.Name); err == nil {
			r.Handle, r.Data = s.keep(u), []byte(enlarged(fsys.Upload{ID: u.ID()}).ID)
		}
	case "put part":
		var u fsys.Upload
		u, err = held.(fsys.Uploader).Seal()
		r.Uploads = []fsys.Upload{enlarged(u)}
	case "complete":
		return bucket.Complete(ctx, reduced(c.Upload))
	case "abort":
		return bucket.Abort(ctx, reduced(c.Upload))
	case "uploads":
		r.Uploads, err = bucket.Uploads(ctx, c.Name)
		for i, u := range r.Uploads {
			r.Uploads[i] = enlarged(u)
		}
	default:
		return fmt.Errorf("unknown operation %q", c.Op)
	}
	return err
}

// enlarged gives an upload a long id and more entity tags. Like real ones, they cannot be compressed.
func enlarged(u fsys.Upload) fsys.Upload {
	for i := len(u.Parts); i > 0 && i < partsPerUpload; i++ {
		u.Parts = append(slices.Clip(u.Parts), fmt.Sprintf("%x", md5.Sum(fmt.Append(nil, u.ID, i))))
	}
	sum := sha512.Sum512([]byte(u.ID))
	u.ID += "." + base64.RawURLEncoding.EncodeToString(sum[:])
	return u
}

// reduced is the inverse of enlarged.
func reduced(u fsys.Upload) fsys.Upload {
	u.ID, _, _ = strings.Cut(u.ID, ".")
	u.Parts = u.Parts[:min(len(u.Parts), 1)]
	return u
}
