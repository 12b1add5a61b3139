package rig

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// Reserve gives a test an empty folder of a fixed name. Runs that an earlier release has stored need
// one, because their plans and journals have absolute paths.
func Reserve(t testing.TB, folder string) {
	t.Helper()
	lock, err := os.Create(folder + ".lock") // tests of another checkout use the same folder
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { lock.Close() })
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(folder) })
	if err := errors.Join(os.RemoveAll(folder), os.Mkdir(folder, 0o755)); err != nil { // a test that was killed leaves it
		t.Fatal(err)
	}
}

// Unpack reserves a folder and extracts a .tar.gz into it, with the times of its files. It replaces
// texts in the files as strings.NewReplacer does.
func Unpack(t testing.TB, archive, folder string, oldnew ...string) {
	t.Helper()
	Reserve(t, folder)
	if err := unpack(archive, folder, strings.NewReplacer(oldnew...)); err != nil {
		t.Fatal(err)
	}
}

func unpack(archive, folder string, replacer *strings.Replacer) error {
	file, err := os.Open(archive)
	if err != nil {
		return err
	}
	defer file.Close()
	zip, err := gzip.NewReader(file)
	if err != nil {
		return err
	}
	for files := tar.NewReader(zip); ; {
		h, err := files.Next()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		name, mode := filepath.Join(folder, h.Name), h.FileInfo().Mode()
		if mode.IsDir() {
			err = os.MkdirAll(name, mode)
		} else {
			var data []byte
			data, err = io.ReadAll(files)
			err = errors.Join(err, os.WriteFile(name, []byte(replacer.Replace(string(data))), mode), os.Chtimes(name, h.ModTime, h.ModTime))
		}
		if err != nil {
			return err
		}
	}
}
