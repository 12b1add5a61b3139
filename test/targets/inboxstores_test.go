//go:build long

package targets

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// inboxStore is a folder as its sender sees it. Its functions take the names of files, and use no code of weft.
type inboxStore struct {
	url        string
	flags, env []string
	// put gives the file a new time. extend adds bytes to its end.
	put, extend func(name string, content []byte) error
	rename      func(from, to string) error
	remove      func(name string) error
}

func inboxOnDisk(t *testing.T, _ *site) inboxStore { return inboxInFolder(t.TempDir()) }

func inboxInFolder(folder string) inboxStore {
	written := time.Now().Add(-time.Hour) // an inbox watches a fresh file for a moment
	path := func(name string) string { return filepath.Join(folder, name) }
	return inboxStore{url: folder,
		put: func(name string, content []byte) error {
			written = written.Add(time.Second)
			return errors.Join(os.WriteFile(path(name), content, 0o644), os.Chtimes(path(name), written, written))
		},
		extend: func(name string, content []byte) error {
			file, err := os.OpenFile(path(name), os.O_WRONLY|os.O_APPEND, 0)
			if err != nil {
				return err
			}
			_, err = file.Write(content)
			return errors.Join(err, file.Close())
		},
		rename: func(from, to string) error { return os.Rename(path(from), path(to)) },
		remove: func(name string) error { return os.Remove(path(name)) }}
}

// inboxOnSFTP changes the files on the disk of the server.
func inboxOnSFTP(t *testing.T, _ *site) inboxStore {
	s := server(t, fmt.Sprint("file server ", cluster.OpenSSH), func(ctx context.Context) (*cluster.FileServer, error) {
		return cluster.StartFileServer(ctx, cluster.OpenSSH)
	})
	folder := dbrig.Must(s.NewFolder())(t)
	store := inboxInFolder(folder)
	store.url = "sftp://" + s.User + "@" + s.Addr() + folder + "/"
	store.flags = []string{"--reader=privateKey=file:" + s.KeyFile, "--reader=hostKey=" + s.HostKeys[0]}
	return store
}

// inboxOnS3 uploads an object again to rename it, or to let it grow.
func inboxOnS3(t *testing.T, _ *site) inboxStore {
	const folder = "in/"
	bucket, ctx := dbrig.Shared.Bucket(t, cluster.MinIO), t.Context()
	upload := func(from, to string, more []byte) error {
		content, err := bucket.Get(ctx, folder+from)
		if err != nil {
			return err
		}
		return bucket.Put(ctx, folder+to, slices.Concat(content, more))
	}
	return inboxStore{url: "s3://" + bucket.Name + "/" + folder, env: bucket.Store.Environ(),
		put:    func(name string, content []byte) error { return bucket.Put(ctx, folder+name, content) },
		extend: func(name string, content []byte) error { return upload(name, name, content) },
		rename: func(from, to string) error {
			return errors.Join(upload(from, to, nil), bucket.Delete(ctx, folder+from))
		},
		remove: func(name string) error { return bucket.Delete(ctx, folder+name) }}
}

func inboxInHDFS(t *testing.T, s *site) inboxStore {
	h, folder, ctx := s.secure.hadoop, s.secure.teamFolder(t, newName())+"/", t.Context()
	return inboxStore{url: "hdfs://" + folder,
		put:    func(name string, content []byte) error { return h.WriteFile(ctx, folder+name, content) },
		extend: func(name string, content []byte) error { return h.AppendFile(ctx, folder+name, content) },
		rename: func(from, to string) error { return h.Rename(ctx, folder+from, folder+to) },
		remove: func(name string) error { return h.Remove(ctx, folder+name) }}
}
