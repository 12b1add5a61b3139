package cluster

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// classArchive is an AppCDS archive, which holds the parsed classes of a server. It saves much of the CPU time of a start.
// Creating it takes as long as several starts, so the first start on a machine does not create it:
//
//	first start    the JVMs write lists of the classes they load  ->  cds-<build>.lists/
//	second start   the lists are merged and dumped, once          ->  archive-<build>/classes.jsa
//	later starts   -XX:SharedArchiveFile=classes.jsa
//
// Both are stored in the folder of the jars, because an archive is valid only for these jars and this build of the JVM.
// A JVM ignores an invalid archive, so the archive cannot break a start. The zero value is no archive.
type classArchive struct {
	file      string // empty while there is no archive
	newLists  string // if not empty, the JVMs write their lists into this folder
	keptLists string // the name of that folder once the server has started
}

// archiveOf returns the archive for the jars in a folder of the cache. It creates the archive if the lists exist.
func (j jvm) archiveOf(ctx context.Context, folder, classPath string) (a classArchive, err error) {
	name, lists := "archive-"+j.build, filepath.Join(folder, "cds-"+j.build+".lists")
	if !isDir(filepath.Join(folder, name)) && !isDir(lists) {
		a.keptLists = lists
		a.newLists, err = os.MkdirTemp(folder, name+".new-")
		return a, err
	}
	dir, err := cachedFolder(ctx, folder, name, prepareLimit, func(ctx context.Context, dir string) error {
		return j.dump(ctx, classPath, lists, dir)
	})
	if errors.Is(err, context.DeadlineExceeded) { // the machine is busy; the next start tries again
		return a, ctx.Err()
	}
	if file := filepath.Join(dir, archiveFile); err == nil && isFile(file) {
		a.file = file
	}
	return a, err
}

const archiveFile = "classes.jsa"

// flags makes the JVM of this name use the archive, or write its list. Its class path must begin with that of the archive.
func (a classArchive) flags(name string) []string {
	switch {
	case a.file != "":
		return []string{"-XX:SharedArchiveFile=" + a.file}
	case isDir(a.newLists):
		return []string{"-XX:DumpLoadedClassList=" + filepath.Join(a.newLists, name+".lst")}
	}
	return nil
}

// keepLists stores the lists of the first server that becomes ready. Its JVMs continue to write to the open
// files, which is harmless.
func (a classArchive) keepLists() {
	if a.newLists != "" { // fails when another server was first
		os.Rename(a.newLists, a.keptLists)
	}
}

// dropLists removes lists that were not kept.
func (a classArchive) dropLists() {
	if a.newLists != "" {
		os.RemoveAll(a.newLists)
	}
}

// dump makes the archive. It records a failure of the JVM, so that later starts do not try again. It does not record a timeout.
func (j jvm) dump(ctx context.Context, classPath, lists, dir string) error {
	merged, err := mergeClassLists(lists)
	if err != nil {
		return err
	}
	list := filepath.Join(dir, "classes.lst")
	if err := os.WriteFile(list, merged, 0o644); err != nil {
		return err
	}
	// The archive does not store its own path, so its folder can be renamed later. Without -Xmixed a dump only interprets.
	_, err = commandOutput(ctx, dir, os.Environ(), j.java, "-XX:+UseSerialGC", "-Xmixed", "-XX:TieredStopAtLevel=1", "-Xshare:dump",
		"-XX:SharedClassListFile="+list, "-XX:SharedArchiveFile="+filepath.Join(dir, archiveFile), "-cp", classPath)
	if err != nil && ctx.Err() == nil {
		return os.WriteFile(filepath.Join(dir, "failed"), []byte(err.Error()+"\n"), 0o644)
	}
	return err
}

// mergeClassLists joins the lists and removes duplicates. It drops an incomplete last line, the ids, which hold only
// within one list, and classes of custom loaders, which have a source. It also drops Bouncy Castle: the JVM loads classes of signed jars slowly and
// does not archive them.
func mergeClassLists(dir string) ([]byte, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*.lst"))
	if err != nil {
		return nil, err
	}
	var merged bytes.Buffer
	seen := map[string]bool{}
	for _, f := range files {
		text, err := os.ReadFile(f)
		if err != nil {
			return nil, fmt.Errorf("merge class lists: %w", err)
		}
		lines := strings.Split(string(text), "\n")
		for _, l := range lines[:len(lines)-1] {
			entry, _, _ := strings.Cut(l, " id:")
			if !seen[entry] && !strings.Contains(l, "source:") && !strings.Contains(l, "org/bouncycastle/") {
				seen[entry] = true
				merged.WriteString(entry + "\n")
			}
		}
	}
	return merged.Bytes(), nil
}

func isFile(path string) bool {
	st, err := os.Stat(path)
	return err == nil && st.Mode().IsRegular()
}
