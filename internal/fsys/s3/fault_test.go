//go:build long

package s3

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
)

// proxied returns a bucket of MinIO, and its client through a proxy.
func proxied(t *testing.T, pairs ...string) (*cluster.Bucket, *cluster.StoreProxy, *FS) {
	b := shared.Bucket(t, cluster.MinIO)
	p := b.Store.Proxy(t)
	return b, p, client(t, b, append(pairs, "AWS_ENDPOINT_URL_S3="+p.URL)...)
}

func noise(size int) []byte {
	data := make([]byte, size)
	rand.NewChaCha8([32]byte{1}).Read(data)
	return data
}

func wantObject(t *testing.T, b *cluster.Bucket, key string, want []byte) {
	t.Helper()
	if got, err := b.Get(t.Context(), key); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s has %d bytes (%v); want %d others", key, len(got), err, len(want))
	}
}

func seal(t *testing.T, f *FS, name string, data []byte) fsys.Upload {
	t.Helper()
	w, err := f.StartUpload(t.Context(), name)
	must(t, err)
	defer w.Close()
	_, err = w.Write(data)
	must(t, err)
	u, err := w.Seal()
	must(t, err)
	return u
}

// once applies a fault to the first request of a method.
func once(method string, fault cluster.StoreFault) cluster.StoreFault {
	var done atomic.Bool
	return func(w http.ResponseWriter, r *http.Request, store http.Handler) {
		if r.Method == method && done.CompareAndSwap(false, true) {
			fault(w, r, store)
			return
		}
		store.ServeHTTP(w, r)
	}
}

func loseAnswer(_ http.ResponseWriter, r *http.Request, store http.Handler) {
	store.ServeHTTP(httptest.NewRecorder(), r)
	panic(http.ErrAbortHandler)
}

func refuse(status int, code string) cluster.StoreFault {
	return func(w http.ResponseWriter, _ *http.Request, _ http.Handler) { cluster.Refuse(w, status, code) }
}

// edit changes the answers of the store.
func edit(change func(r *http.Request, h http.Header, body []byte) []byte) cluster.StoreFault {
	return func(w http.ResponseWriter, r *http.Request, store http.Handler) {
		answer := httptest.NewRecorder()
		store.ServeHTTP(answer, r)
		maps.Copy(w.Header(), answer.Header())
		body := change(r, w.Header(), answer.Body.Bytes())
		w.WriteHeader(answer.Code)
		w.Write(body)
	}
}

func counting(p *cluster.StoreProxy) *atomic.Int64 {
	n := new(atomic.Int64)
	p.Set(func(w http.ResponseWriter, r *http.Request, store http.Handler) {
		n.Add(1)
		store.ServeHTTP(w, r)
	})
	return n
}

// MinIO answers so if a client has died during an earlier completion.
func TestUploadWithoutItsPartsIsLost(t *testing.T) {
	t.Parallel()
	_, p, f := proxied(t)
	u := seal(t, f, "/upload", []byte("parts"))
	p.Set(once("POST", refuse(400, "InvalidPart")))
	wantError(t, f.Complete(t.Context(), u), fs.ErrNotExist)
}

// The client hangs up at a random moment of a completion, as one that dies. The next one completes the upload.
func TestCompletionSurvivesItsClient(t *testing.T) {
	t.Parallel()
	b := shared.Bucket(t, cluster.MinIO)
	f, random := client(t, b), rand.New(rand.NewPCG(1, 2))
	within := 5 * time.Millisecond // follows the time that a completion takes
	for i := range 150 {
		u := seal(t, f, fmt.Sprint("/upload", i), []byte("parts"))
		ctx, cancel := context.WithTimeout(t.Context(), time.Duration(random.Int64N(int64(within))))
		if f.Complete(ctx, u) == nil {
			within -= within / 4
		} else {
			within += within / 16
		}
		cancel()
		if err := f.Complete(t.Context(), u); err != nil {
			t.Error(err)
			continue
		}
		wantObject(t, b, u.Name[1:], []byte("parts"))
	}
}

func TestLostAnswers(t *testing.T) {
	t.Parallel()
	b, p, f := proxied(t)
	ctx := t.Context()
	p.Set(once("PUT", loseAnswer))
	must(t, f.PutOnce(ctx, "/a", []byte("mine")))
	p.Set(once("PUT", loseAnswer))
	wantError(t, f.PutOnce(ctx, "/a", []byte("mine too")), fs.ErrExist)
	wantError(t, f.PutOnce(ctx, "/a", []byte("mine")), fs.ErrExist)
	wantObject(t, b, "a", []byte("mine"))

	p.Set(once("PUT", refuse(409, "ConditionalRequestConflict")))
	must(t, f.PutOnce(ctx, "/conflict", []byte("x")))

	w, err := f.CreateExclusive(ctx, "/exclusive", 0)
	must(t, err)
	p.Set(once("PUT", loseAnswer))
	must(t, w.Close())

	for i, fault := range []cluster.StoreFault{loseAnswer, refuse(200, "InternalError")} {
		u := seal(t, f, fmt.Sprint("/upload", i), []byte("parts"))
		p.Set(once("POST", fault))
		must(t, f.Complete(ctx, u))
		wantObject(t, b, u.Name[1:], []byte("parts"))
	}
}

func TestStoreWithoutConditions(t *testing.T) {
	t.Parallel()
	b, p, f := proxied(t)
	p.Set(func(w http.ResponseWriter, r *http.Request, _ http.Handler) {}) // accepts everything
	wantError(t, f.CheckPutOnce(t.Context(), "/runs"), fsys.ErrUnsupported, "conditional writes")
	p.Set(refuse(501, "NotImplemented"))
	wantError(t, f.CheckPutOnce(t.Context(), "/runs"), fsys.ErrUnsupported)
	if keys, err := b.Keys(t.Context(), ""); len(keys) > 0 || err != nil {
		t.Errorf("left: %v, %v", keys, err)
	}
}

func TestConflictOfOtherDialects(t *testing.T) {
	t.Parallel()
	b, p, _ := proxied(t)
	for scheme, v := range map[string]*vendor{"oss": alibaba, "cosn": tencent} {
		p.Set(func(w http.ResponseWriter, r *http.Request, store http.Handler) {
			if r.Header.Get(v.forbidOverwrite) == "true" {
				cluster.Refuse(w, 409, "FileAlreadyExists")
			}
		})
		conf, o := split([]string{v.prefix + v.endpoint[0] + "=" + p.URL, v.keyVariables[0][0] + "=a", v.keyVariables[0][1] + "=b"})
		f, err := connect(t, scheme+"://"+b.Name, conf, o)
		must(t, err)
		wantError(t, f.PutOnce(t.Context(), "/a", nil), fs.ErrExist)
	}
}

func TestDamagedPartIsSentAgain(t *testing.T) {
	t.Parallel()
	b, p, f := proxied(t)
	p.Set(once("PUT", func(w http.ResponseWriter, r *http.Request, store http.Handler) {
		r.Body = io.NopCloser(strings.NewReader("dented"))
		store.ServeHTTP(w, r)
	}))
	must(t, f.Complete(t.Context(), seal(t, f, "/a", []byte("intact"))))
	wantObject(t, b, "a", []byte("intact"))
}

func TestRefusedPartFailsTheUpload(t *testing.T) {
	t.Parallel()
	b, p, f := proxied(t)
	p.Set(once("PUT", refuse(403, "AccessDenied")))
	w, err := f.Create(t.Context(), "/a", 0)
	must(t, err)
	w.Write(noise(9 << 20)) // it may return before the part is refused
	wantError(t, w.Close(), fs.ErrPermission, "allow s3:PutObject")
	keys, _ := b.Keys(t.Context(), "")
	if open, err := b.OpenUploads(t.Context()); len(open)+len(keys) > 0 || err != nil {
		t.Errorf("left: %v %v, %v", keys, open, err)
	}
}

func TestThrottlingOnlySlows(t *testing.T) {
	t.Parallel()
	b, p, f := proxied(t)
	var n atomic.Int64
	p.Set(func(w http.ResponseWriter, r *http.Request, store http.Handler) {
		switch n.Add(1) % 3 {
		case 1:
			cluster.Refuse(w, 503, "SlowDown")
		case 2:
			w.WriteHeader(429)
		default:
			store.ServeHTTP(w, r)
		}
	})
	data := noise(9 << 20)
	must(t, f.Complete(t.Context(), seal(t, f, "/d/a", data)))
	if got, err := fsys.ReadFile(t.Context(), f, "/d/a", 10<<20); err != nil || !bytes.Equal(got, data) {
		t.Errorf("read %d bytes, %v", len(got), err)
	}
	must(t, f.RemoveAll(t.Context(), "/d"))
	if keys, err := b.Keys(t.Context(), ""); len(keys) > 0 || err != nil {
		t.Errorf("left: %v, %v", keys, err)
	}
}

func TestThrottledCallOutlastsItsTimeoutWhileOthersPass(t *testing.T) {
	t.Parallel()
	_, p, f := proxied(t)
	f.options.RetryFor = 500 * time.Millisecond
	var n atomic.Int64
	p.Set(func(w http.ResponseWriter, r *http.Request, store http.Handler) {
		if n.Add(1) > 6 { // after more than 3 s of pauses
			store.ServeHTTP(w, r)
			return
		}
		f.lastSuccess.Store(time.Now().Add(f.options.RetryFor * 100).UnixNano())
		cluster.Refuse(w, 503, "SlowDown")
	})
	must(t, f.Put(t.Context(), "/a", nil))
}

func TestGivingUp(t *testing.T) {
	t.Parallel()
	_, p, f := proxied(t)
	f.options.RetryFor = 100 * time.Millisecond
	p.Set(func(http.ResponseWriter, *http.Request, http.Handler) { panic(http.ErrAbortHandler) })
	_, err := f.Stat(t.Context(), "/a")
	wantError(t, err, fsys.ErrUnavailable, p.URL, "AWS_ENDPOINT_URL_S3", "gave up")
	if errors.Is(err, io.EOF) {
		t.Errorf("%v looks like the end of a file", err)
	}
	wantError(t, f.PutOnce(t.Context(), "/a", nil), fsys.ErrOutcomeUnknown, "gave up")
}

func TestReadContinuesAfterBrokenConnections(t *testing.T) {
	t.Parallel()
	b, p, f := proxied(t)
	data := noise(1 << 20)
	must(t, b.Put(t.Context(), "a", data))
	p.Set(edit(func(_ *http.Request, _ http.Header, body []byte) []byte { return body[:min(len(body), 50_001)] }))
	if got, err := fsys.ReadFile(t.Context(), f, "/a", 2<<20); err != nil || !bytes.Equal(got, data) {
		t.Errorf("read %d bytes, %v", len(got), err)
	}
}

func TestReplacedObjectIsNeverMixed(t *testing.T) {
	t.Parallel()
	b, _, f := proxied(t)
	for _, change := range []func() error{
		func() error { return b.Put(t.Context(), "a", make([]byte, 1<<20)) },
		func() error { return b.Delete(t.Context(), "a") },
	} {
		must(t, b.Put(t.Context(), "a", noise(1<<20)))
		file, err := f.Open(t.Context(), "/a")
		must(t, err)
		must(t, change())
		_, err = io.ReadAll(file)
		if wantError(t, err, errReplaced); plugins.ClassOf(err) != plugins.Fatal {
			t.Errorf("another attempt would continue in the new object: %v", err)
		}
		must(t, file.Close())
	}
}

func TestReadsAnywhereWithFewRequests(t *testing.T) {
	t.Parallel()
	b, p, f := proxied(t)
	data := noise(20 << 20)
	must(t, b.Put(t.Context(), "a", data))
	must(t, b.Put(t.Context(), "small", data[:1000]))
	requests := counting(p)
	for name, most := range map[string]int64{"/small": 1, "/a": 6} {
		requests.Store(0)
		if _, err := fsys.ReadFile(t.Context(), f, name, 30<<20); err != nil || requests.Load() > most {
			t.Errorf("%s took %d requests (%v); want at most %d", name, requests.Load(), err, most)
		}
	}
	file, err := f.Open(t.Context(), "/a")
	must(t, err)
	defer file.Close()
	r, places := rand.New(rand.NewPCG(1, 2)), []int{0, 1 << 20, 7 << 20, 9 << 20, 12 << 20, 19 << 20}
	for range 300 {
		at := &places[r.IntN(len(places))]
		*at = max(0, *at+[]int{0, 0, 1, 70_000, 300_000, -5}[r.IntN(6)]) % len(data)
		got := make([]byte, 1+r.IntN(100_000))
		n, err := file.(io.ReaderAt).ReadAt(got, int64(*at))
		want := data[*at:min(*at+len(got), len(data))]
		if !bytes.Equal(got[:n], want) || (err == io.EOF) != (n < len(got)) || err != nil && err != io.EOF {
			t.Fatalf("%d bytes at %d: got %d, %v", len(got), *at, n, err)
		}
		*at += n
	}
}

func TestManyOpenUploadsShareLittleMemory(t *testing.T) {
	b := shared.Bucket(t, cluster.MinIO)
	f, data := client(t, b), noise(3<<20+17)
	var open []fsys.Uploader
	for i := range 16 {
		w, err := f.StartUpload(t.Context(), fmt.Sprint("/", i))
		must(t, err)
		open = append(open, w)
	}
	for piece := range bytes.SplitAfterSeq(data, []byte{0, 0}) {
		for _, w := range open {
			_, err := w.Write(piece)
			must(t, err)
		}
	}
	if used := usedChunks.Load() * chunkBytes; used > memoryBytes || open[15].(*uploader).filling.overflow == nil {
		t.Errorf("the parts use %d bytes of memory, or no file", used)
	}
	for i, w := range open {
		u, err := w.Seal()
		must(t, errors.Join(err, w.Close(), f.Complete(t.Context(), u)))
		wantObject(t, b, fmt.Sprint(i), data)
	}
	if used := usedChunks.Load(); used != 0 {
		t.Errorf("%d chunks were not given back", used)
	}
}

func TestEncryption(t *testing.T) {
	t.Parallel()
	b := shared.Bucket(t, cluster.MinIO)
	for method, want := range map[string]string{"AES256": "AES256", "SSE-KMS": "aws:kms"} {
		f := client(t, b, "fs.s3a.encryption.algorithm="+method, "fs.s3a.server-side-encryption.key="+cluster.StoreKMSKey)
		u := seal(t, f, "/upload", []byte("secret"))
		must(t, errors.Join(f.Complete(t.Context(), u), f.Complete(t.Context(), u), f.Put(t.Context(), "/put", []byte("secret"))))
		for _, key := range []string{"upload", "put"} {
			header, err := b.Head(t.Context(), key)
			got, _ := fsys.ReadFile(t.Context(), f, "/"+key, 10)
			if header.Get("X-Amz-Server-Side-Encryption") != want || string(got) != "secret" {
				t.Errorf("%s, %s: %q, %v, %v", method, key, got, header, err)
			}
		}
	}
}

func TestHints(t *testing.T) {
	t.Parallel()
	b, p, f := proxied(t)
	ctx := t.Context()
	stat := func(f *FS) error { _, err := f.Stat(ctx, "/a"); return err }
	wantError(t, stat(client(t, b, "AWS_ACCESS_KEY_ID=nobody")), fsys.ErrLogin, "does not know the access key")
	wantError(t, stat(client(t, b, "AWS_SECRET_ACCESS_KEY=wrong")), fsys.ErrLogin, "the secret key from AWS_SECRET_ACCESS_KEY is wrong")
	wantError(t, stat(client(t, b, "AWS_ACCESS_KEY_ID=", "AWS_SECRET_ACCESS_KEY=")), fsys.ErrLogin, "no credentials", "fs.s3a.secret.key")
	wantError(t, stat(client(t, b, "fs.s3a.aws.credentials.provider=org.apache.hadoop.fs.s3a.AnonymousAWSCredentialsProvider")),
		fs.ErrPermission, "allow s3:ListBucket")
	wantError(t, stat(client(t, b, "AWS_ENDPOINT_URL_S3="+strings.TrimPrefix(p.URL, "http://"))), nil, "begin it with http://")
	err := stat(client(t, &cluster.Bucket{Name: "missing", Store: b.Store}))
	if wantError(t, err, nil, `has no bucket "missing"`); errors.Is(err, fs.ErrNotExist) {
		t.Errorf("a missing bucket looks like a missing folder: %v", err)
	}
	p.Set(func(w http.ResponseWriter, _ *http.Request, _ http.Handler) {
		w.Header().Set("Date", time.Now().Add(-time.Hour).UTC().Format(http.TimeFormat))
		cluster.Refuse(w, 403, "RequestTimeTooSkewed")
	})
	wantError(t, stat(f), fsys.ErrLogin, "differ by 1h0m")
}

func TestRegion(t *testing.T) {
	t.Parallel()
	store, err := cluster.StartObjectStore(t.Context(), cluster.ObjectStoreOptions{Region: "eu-west-1"})
	must(t, err)
	defer store.Close()
	b, err := store.NewBucket(t.Context())
	must(t, err)
	_, err = client(t, b, "AWS_REGION=us-west-2").Stat(t.Context(), "/a")
	wantError(t, err, nil, "in the region eu-west-1, not in us-west-2 (AWS_REGION)")
	_, err = client(t, b, "AWS_REGION=").Stat(t.Context(), "/a")
	wantError(t, err, fs.ErrNotExist)

	// The store is away for a while.
	f := client(t, b)
	w, err := f.StartUpload(t.Context(), "/a")
	must(t, errors.Join(err, store.Kill()))
	_, err = w.Write(noise(9 << 20))
	must(t, errors.Join(err, store.Start(t.Context())))
	u, err := w.Seal()
	must(t, errors.Join(err, f.Complete(t.Context(), u)))
	wantObject(t, b, "a", noise(9<<20))
}
