package s3

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"strings"
	"sync"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/weft-hadoop/weft/internal/fsys"
)

const (
	mostParts = 10_000
	// partsInFlight is the number of parts of one upload that are sent at the same time.
	partsInFlight = 3
	// abortLimit bounds the abort in Close. weft clean finds an upload that stays.
	abortLimit = 20 * time.Second
)

// partBytes returns the size of a part, counted from 0. It doubles every 1,000 parts, so that 10,000 parts
// hold more than the 5 TiB of the largest object.
// A run needs room for one part in TMPDIR for each open partition.
func partBytes(index int) int64 { return 8 << 20 << (index / 1000) }

// nextPartBytes does not grow on Cloudflare R2, which wants one size for all parts but the last.
func (u *uploader) nextPartBytes() int64 {
	if strings.HasSuffix(u.fs.endpointIn(u.fs.currentRegion()).Hostname(), ".r2.cloudflarestorage.com") {
		return partBytes(0)
	}
	return partBytes(len(u.tags))
}

// StartUpload implements fsys.ObjectStore.
func (f *FS) StartUpload(ctx context.Context, name string) (fsys.Uploader, error) {
	if err := checkObjectName(ctx, "upload", name); err != nil {
		return nil, err
	}
	u := f.newUploader(name)
	if err := u.start(ctx); err != nil {
		u.end(err)
		return nil, fsys.PathError("upload", name, err)
	}
	return u, nil
}

// uploader sends full parts in the background while the caller fills the next one.
type uploader struct {
	fs      *FS
	upload  fsys.Upload
	filling *part
	tags    []*string // each is set when its part has arrived
	// life ends with the first failure as its cause.
	life     context.Context
	end      context.CancelCauseFunc
	inFlight chan struct{}
	senders  sync.WaitGroup

	sealed, closed bool
}

func (f *FS) newUploader(name string) *uploader {
	u := &uploader{fs: f, upload: fsys.Upload{Name: name, Mark: rand.Text()}, filling: new(part), inFlight: make(chan struct{}, partsInFlight)}
	u.life, u.end = context.WithCancelCause(f.life)
	return u
}

func (u *uploader) start(ctx context.Context) error {
	c := &call{permission: "s3:PutObject", changes: true, header: u.fs.objectHeader(u.upload.Mark)}
	return u.fs.do(ctx, c, func(core *minio.Core) (err error) {
		u.upload.ID, err = core.NewMultipartUpload(ctx, u.fs.bucket, keyOf(u.upload.Name), minio.PutObjectOptions{})
		return err
	})
}

func (u *uploader) ID() string { return u.upload.ID }

func (u *uploader) Write(data []byte) (n int, _ error) {
	for u.life.Err() == nil && n < len(data) {
		room := u.nextPartBytes() - u.filling.size
		if room == 0 {
			u.flush()
			continue
		}
		piece := data[n : n+int(min(room, int64(len(data)-n)))]
		if err := u.filling.write(piece); err != nil {
			u.end(err)
			break
		}
		n += len(piece)
	}
	return n, fsys.PathError("write", u.upload.Name, context.Cause(u.life))
}

// flush hands the current part to a sender.
func (u *uploader) flush() {
	if len(u.tags) == mostParts {
		u.end(fmt.Errorf("%w: an object has at most %d parts", fsys.ErrNoSpace, mostParts))
		return
	}
	if u.upload.ID == "" { // a file of Create
		if err := u.start(u.life); err != nil {
			u.end(err)
			return
		}
	}
	select {
	case u.inFlight <- struct{}{}:
	case <-u.life.Done():
		return
	}
	p, tag := u.filling, new(string)
	u.filling, u.tags = new(part), append(u.tags, tag)
	u.upload.Bytes += p.size
	number := len(u.tags)
	u.senders.Go(func() {
		var err error
		if *tag, err = u.send(number, p); err != nil {
			u.end(err)
		}
		p.release()
		<-u.inFlight
	})
}

func (u *uploader) send(number int, p *part) (tag string, _ error) {
	digest, err := p.digest()
	if err != nil {
		return "", err
	}
	err = u.fs.do(u.life, &call{permission: "s3:PutObject", header: u.fs.customerKey}, func(core *minio.Core) error {
		sent, err := core.PutObjectPart(u.life, u.fs.bucket, keyOf(u.upload.Name), u.upload.ID, number, p.reader(), p.size,
			minio.PutObjectPartOptions{Md5Base64: digest})
		if tag = sent.ETag; err == nil && tag == "" {
			return errors.New("the store gives the part no ETag")
		}
		return err
	})
	return tag, err
}

func (u *uploader) Seal() (fsys.Upload, error) {
	if u.life.Err() == nil && (u.filling.size > 0 || len(u.tags) == 0) { // an empty object has one empty part
		u.flush()
	}
	u.senders.Wait()
	if err := context.Cause(u.life); err != nil {
		return fsys.Upload{}, fsys.PathError("seal", u.upload.Name, err)
	}
	for _, tag := range u.tags {
		u.upload.Parts = append(u.upload.Parts, *tag)
	}
	u.sealed = true
	u.end(fs.ErrClosed)
	return u.upload, nil
}

func (u *uploader) Close() error {
	if u.closed {
		return nil
	}
	u.closed = true
	u.end(fs.ErrClosed)
	u.senders.Wait()
	u.filling.release()
	if u.sealed || u.upload.ID == "" {
		return nil
	}
	ctx, cancel := context.WithTimeout(u.fs.life, abortLimit)
	defer cancel()
	return u.fs.Abort(ctx, u.upload)
}
