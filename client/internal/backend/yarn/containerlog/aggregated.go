package containerlog

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/ifile"
	"github.com/weft-hadoop/weft/yarnrpc/tfile"
)

// Aggregated reads the logs that NodeManagers have copied to HDFS, as TFile or IFile.
type Aggregated struct {
	// Files opens the folders that Conf names.
	Files *fsys.Opener
	Conf  *hadoopconf.Conf
	// User is the owner of the application.
	User string
}

// ErrNoLogs says that an application has no aggregated logs. It still runs, aggregation is
// turned off or not finished, or the logs have expired.
var ErrNoLogs = errors.New("no aggregated logs")

// nodeFile is a file with the logs of one node.
type nodeFile struct {
	fs   fsys.Reader
	name string
	size int64
}

// isTemporary reports whether the file is a TFile that its node still writes.
func (f nodeFile) isTemporary() bool { return strings.HasSuffix(f.name, ".tmp") }

// Walk visits every log of the application. unfinished are the nodes that still write
// their files. The error wraps ErrNoLogs if there are no logs.
func (a Aggregated) Walk(ctx context.Context, application string, visit Visit) (unfinished []string, err error) {
	files, err := a.find(ctx, application)
	if err != nil {
		return nil, err
	}
	for _, f := range files {
		if err := f.walk(ctx, application, visit); errors.Is(err, ifile.ErrUnfinished) {
			unfinished = append(unfinished, strings.TrimSuffix(path.Base(f.name), ".tmp"))
		} else if err != nil {
			return unfinished, err
		}
	}
	return unfinished, nil
}

// find returns the files in all folders of the application, because nodes may differ in their
// format. A folder that cannot be listed is an error only if no other one exists.
func (a Aggregated) find(ctx context.Context, application string) (files []nodeFile, failed error) {
	found, candidates := false, a.candidates(application)
	for _, location := range candidates {
		store, dir, err := a.Files.Open(ctx, location)
		var entries []fsys.Info
		if err == nil {
			entries, err = store.List(ctx, dir)
		}
		if errors.Is(err, fsys.ErrUnavailable) || ctx.Err() != nil {
			return nil, fmt.Errorf("list aggregated logs: %w", cmp.Or(err, context.Cause(ctx)))
		}
		if found = found || err == nil; !errors.Is(err, fs.ErrNotExist) {
			failed = cmp.Or(failed, err)
		}
		for _, e := range entries {
			if !e.Dir && !strings.HasSuffix(e.Name, "-checksum") { // which belongs to an IFile that is being extended
				files = append(files, nodeFile{store, path.Join(dir, e.Name), e.Size})
			}
		}
	}
	switch {
	case found:
		return files, nil
	case failed != nil:
		return nil, fmt.Errorf("list aggregated logs: %w", failed)
	}
	return nil, fmt.Errorf("%w of %s below %s", ErrNoLogs, application, a.userFolder(a.formats()[0]))
}

// formats returns the names of the site's formats. TFile is always one of them.
func (a Aggregated) formats() []string {
	return append(a.Conf.Strings("yarn.log-aggregation.file-formats"), "TFile")
}

func (a Aggregated) userFolder(format string) string {
	root := cmp.Or(a.Conf.String("yarn.log-aggregation."+format+".remote-app-log-dir", ""),
		a.Conf.String("yarn.nodemanager.remote-app-log-dir", "/tmp/logs"))
	return strings.TrimSuffix(root, "/") + "/" + a.User
}

// candidates returns the places where releases of Hadoop put the logs of an application
// (LogAggregationFileController.getRemoteAppLogDir). Since 3.3 the folder is in a bucket
// named after the last four digits of the id. Unless a format has its own suffix, the
// common one is followed by the name of the format; in older releases by "ifile", or by nothing.
func (a Aggregated) candidates(application string) (list []string) {
	bucket := "0000"
	if n, err := strconv.Atoi(application[strings.LastIndexByte(application, '_')+1:]); err == nil {
		bucket = fmt.Sprintf("%04d", n%10_000)
	}
	common := a.Conf.String("yarn.nodemanager.remote-app-log-dir-suffix", "logs")
	for _, format := range a.formats() {
		suffixes := []string{common + "-" + strings.ToLower(format), common + "-ifile", common}
		if own := a.Conf.String("yarn.log-aggregation."+format+".remote-app-log-dir-suffix", ""); own != "" {
			suffixes = slices.Insert(suffixes, 0, own)
		}
		for _, suffix := range suffixes {
			for _, dir := range []string{path.Join("bucket-"+suffix, bucket, application), path.Join(suffix, application)} {
				if location := a.userFolder(format) + "/" + dir; !slices.Contains(list, location) {
					list = append(list, location)
				}
			}
		}
	}
	return list
}

// walk detects the format from the content. It returns ifile.ErrUnfinished for an unfinished
// file of either format.
func (f nodeFile) walk(ctx context.Context, application string, visit Visit) (err error) {
	if f.isTemporary() {
		return ifile.ErrUnfinished
	}
	file, err := f.fs.Open(ctx, f.name)
	if err != nil {
		return fmt.Errorf("open aggregated log: %w", err)
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	source, ok := file.(io.ReaderAt)
	if !ok {
		return fmt.Errorf("open aggregated log %s: %w", f.name, fsys.ErrUnsupported)
	}
	var visiting error
	each := func(container, log string, r io.Reader) error {
		visiting = visit(container, log, r)
		return visiting
	}
	if err = ifile.Walk(source, f.size, application, each); errors.Is(err, ifile.ErrOtherFormat) {
		err = tfile.Walk(source, f.size, each)
	}
	if err != nil && visiting == nil && ctx.Err() == nil {
		return fmt.Errorf("read aggregated log %s (try `yarn logs -applicationId %s`): %w", f.name, application, err)
	}
	return err
}
