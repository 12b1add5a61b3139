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

// An AppCDS archive holds the parsed classes of the daemons. It saves 40 percent of the CPU time of a start. Creating
// it takes about 30 s, so the first start on a machine does not create it:
//
//	first start    daemons write lists of the classes they load  ->  cds-<build>.lists/
//	second start   the lists are merged and dumped, once         ->  archive-<build>/hadoop.jsa
//	later starts   -XX:SharedArchiveFile=hadoop.jsa
//
// Both are stored in the folder of the jars, because an archive is valid only for these jars and this build of the JVM.
// A JVM ignores an invalid archive, so the archive cannot break a start.

// useArchive sets k.archive if an archive exists or can be created. Otherwise it sets k.classList.
func (k *kit) useArchive(ctx context.Context, jars string) error {
	name, lists := "archive-"+k.jvm.build, filepath.Join(jars, "cds-"+k.jvm.build+".lists")
	if !isDir(filepath.Join(jars, name)) && !isDir(lists) {
		fresh, err := os.MkdirTemp(jars, name+".new-")
		if err != nil {
			return fmt.Errorf("make folder for class lists: %w", err)
		}
		k.classList = fresh
		return nil
	}
	dir, err := cachedFolder(ctx, jars, name, prepareLimit, func(ctx context.Context, dir string) error {
		return k.dump(ctx, lists, dir)
	})
	if errors.Is(err, context.DeadlineExceeded) { // the machine is busy; the next start tries again
		return ctx.Err()
	}
	if err != nil {
		return err
	}
	if archive := filepath.Join(dir, "hadoop.jsa"); isFile(archive) {
		k.archive = archive
	}
	return nil
}

// archiveFlags makes a JVM use the archive, if there is one. Its class path must begin with k.classPath.
func (k kit) archiveFlags() []string {
	if k.archive == "" {
		return nil
	}
	return []string{"-XX:SharedArchiveFile=" + k.archive}
}

// keepClassLists stores the lists of the first Hadoop that becomes ready. Its daemons continue to write to the open
// files, which is harmless.
func (k kit) keepClassLists() {
	if k.classList != "" { // fails when another Hadoop was first
		os.Rename(k.classList, filepath.Join(filepath.Dir(k.classList), "cds-"+k.jvm.build+".lists"))
	}
}

// dropClassLists removes lists that were not kept.
func (k kit) dropClassLists() {
	if k.classList != "" {
		os.RemoveAll(k.classList)
	}
}

// dump makes the archive. It records a failure of the JVM, so that later starts do not try again. It does not record a timeout.
func (k *kit) dump(ctx context.Context, lists, dir string) error {
	merged, err := mergeClassLists(lists)
	if err != nil {
		return err
	}
	list := filepath.Join(dir, "classes.lst")
	if err := os.WriteFile(list, merged, 0o644); err != nil {
		return err
	}
	// The archive does not store its own path, so its folder can be renamed later.
	_, err = commandOutput(ctx, dir, os.Environ(), k.jvm.java, "-XX:+UseSerialGC", "-Xshare:dump", "-XX:SharedClassListFile="+list,
		"-XX:SharedArchiveFile="+filepath.Join(dir, "hadoop.jsa"), "-cp", k.classPath)
	if err != nil && ctx.Err() == nil {
		return os.WriteFile(filepath.Join(dir, "failed"), []byte(err.Error()+"\n"), 0o644)
	}
	return err
}

// mergeClassLists joins the lists and removes duplicates. It drops an incomplete last line, and classes of custom
// loaders, which have an id or a source. It also drops Bouncy Castle: the JVM loads classes of signed jars slowly and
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
			if !seen[l] && !strings.Contains(l, " id:") && !strings.Contains(l, "source:") && !strings.Contains(l, "org/bouncycastle/") {
				seen[l] = true
				merged.WriteString(l + "\n")
			}
		}
	}
	return merged.Bytes(), nil
}

func isFile(path string) bool {
	st, err := os.Stat(path)
	return err == nil && st.Mode().IsRegular()
}
