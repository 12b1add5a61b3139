package cluster

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/weft-hadoop/weft/internal/support/testenv"
)

// prepareLimit bounds a preparation that downloads nothing. The longest takes half a minute on an idle machine.
const prepareLimit = 10 * time.Minute

// cachedFolder returns the folder cache/name. If it is missing, one process calls build to create it. build fills a
// temporary folder that is then renamed, so an incomplete folder is never visible.
func cachedFolder(ctx context.Context, cache, name string, limit time.Duration, build func(ctx context.Context, dir string) error) (string, error) {
	dir := filepath.Join(cache, name)
	if isDir(dir) {
		return dir, nil
	}
	defer testenv.Preparing()()
	l, err := lock(ctx, dir+".lock", 2*limit) // longer than its holder may build
	if err != nil {
		return "", err
	}
	defer l.Close()
	if isDir(dir) { // the previous holder of the lock created it
		return dir, nil
	}
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	fresh := dir + ".new"
	if err := errors.Join(os.RemoveAll(fresh), os.MkdirAll(fresh, 0o755)); err != nil {
		return "", fmt.Errorf("prepare %s: %w", name, err)
	}
	if err := build(ctx, fresh); err != nil {
		return "", fmt.Errorf("prepare %s (limit %s): %w", name, limit, errors.Join(err, os.RemoveAll(fresh)))
	}
	if err := os.Rename(fresh, dir); err != nil {
		return "", fmt.Errorf("prepare %s: %w", name, err)
	}
	return dir, nil
}

// WithCachedFile calls use with the path of a file in the cache, which may be missing. No other process uses the file meanwhile.
// limit bounds the wait for them.
func WithCachedFile(ctx context.Context, name string, limit time.Duration, use func(path string) error) error {
	cache, err := testenv.CacheDir()
	if err != nil {
		return err
	}
	l, err := lock(ctx, filepath.Join(cache, name+".lock"), limit)
	if err != nil {
		return err
	}
	defer l.Close()
	return use(filepath.Join(cache, name))
}

func isDir(path string) bool {
	st, err := os.Stat(path)
	return err == nil && st.IsDir()
}
