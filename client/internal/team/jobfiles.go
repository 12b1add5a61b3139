package team

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// The search for job files has limits, because the job folder may be a whole home folder.
const (
	// DeepestFolder is the number of folders that the path of a job file may have.
	DeepestFolder = 4
	mostEntries   = 100_000
)

// WalkJobFiles calls visit for each file in a job folder that has the name of a job file. It leaves out hidden files and folders.
func WalkJobFiles(ctx context.Context, folder fs.FS, visit func(name string)) error {
	entries := 0
	return fs.WalkDir(folder, ".", func(name string, entry fs.DirEntry, err error) error {
		switch entries++; {
		case name == "." || ctx.Err() != nil:
			return cmp.Or(err, ctx.Err())
		case entries > mostEntries:
			problem := errcode.New(errcode.Usage, "list the jobs", fmt.Errorf("the job folder has more than %d files", mostEntries))
			problem.Hint = "start weft ui in a folder that has only jobs"
			return problem
		case entry.IsDir() && (err != nil || entry.Name()[0] == '.' || strings.Count(name, "/") >= DeepestFolder):
			return fs.SkipDir
		case entry.Name()[0] != '.' && jobfile.HasExtension(name):
			visit(name)
		}
		return nil
	})
}
