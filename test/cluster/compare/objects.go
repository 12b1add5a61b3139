package compare

import (
	"bytes"
	"context"
	"io"
	"slices"
	"strings"
)

// Objects is a folder of an object store.
type Objects struct {
	// Bucket is usually a *cluster.Bucket.
	Bucket interface {
		Keys(ctx context.Context, prefix string) ([]string, error)
		Get(ctx context.Context, key string) ([]byte, error)
	}
	// Prefix ends with a slash.
	Prefix string
}

// List implements Folder.
func (o Objects) List(ctx context.Context) (names []string, _ error) {
	keys, err := o.Bucket.Keys(ctx, o.Prefix)
	for _, key := range keys {
		name := strings.TrimPrefix(key, o.Prefix)
		if !strings.HasSuffix(key, "/") && !slices.ContainsFunc(strings.Split(name, "/"), hidden) {
			names = append(names, name)
		}
	}
	return names, err
}

// Open implements Folder.
func (o Objects) Open(ctx context.Context, name string) (io.ReadCloser, error) {
	data, err := o.Bucket.Get(ctx, o.Prefix+name)
	return io.NopCloser(bytes.NewReader(data)), err
}
