package testenv

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// CacheDir returns the folder that keeps jars, unpacked servers and initialised data folders between runs. It may be
// deleted while no test runs.
func CacheDir() (string, error) {
	base, err := os.UserCacheDir()
	if err != nil { // no HOME: a folder that the next run finds again
		base = filepath.Join(os.TempDir(), fmt.Sprintf("weft-cache-%d", os.Getuid()))
	}
	dir := filepath.Join(base, "weft-test")
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("make cache folder: %w", err)
	}
	return dir, nil
}

// Preparing marks work that is slow only while a cache is empty, such as a download or a build. The mark lasts until done is
// called or the process ends. test/repo/suite does not count this time when it decides whether a suite hangs.
//
//	defer testenv.Preparing()()
func Preparing() (done func()) {
	file, err := lockPreparations(syscall.LOCK_SH)
	if err != nil {
		return func() {} // without a cache folder, the time counts
	}
	return func() { file.Close() }
}

// IsPreparing reports whether a process of this user has called Preparing and is not done.
func IsPreparing() bool {
	file, err := lockPreparations(syscall.LOCK_EX | syscall.LOCK_NB)
	if err == nil {
		file.Close()
	}
	return errors.Is(err, syscall.EWOULDBLOCK)
}

// lockPreparations takes an flock(2) lock. Closing the file releases it.
func lockPreparations(how int) (*os.File, error) {
	dir, err := CacheDir()
	if err != nil {
		return nil, err
	}
	file, err := os.OpenFile(filepath.Join(dir, "preparing.lock"), os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(file.Fd()), how); err != nil {
		file.Close()
		return nil, err
	}
	return file, nil
}
