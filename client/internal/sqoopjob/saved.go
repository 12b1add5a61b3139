package sqoopjob

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/position"
	"github.com/weft-hadoop/weft/client/internal/sqoop"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

// Saved is a saved job of weft sqoop.
type Saved struct {
	// Name is the name under which the job was saved.
	Name string `json:"name"`
	// Command has the arguments after "weft sqoop", for a shell. It has no password.
	Command string `json:"command"`
	// Position is the newest value that its runs have read; empty before the first one, and if it is not incremental.
	// An instant is in UTC.
	Position string `json:"position,omitempty"`
	// Table and CheckColumn are the values of --table and --check-column.
	Table       string `json:"table,omitempty"`
	CheckColumn string `json:"check_column,omitempty"`
	// LastValue is the --last-value of the next run. It is empty for a position with a time of day, which may be in another zone.
	LastValue string `json:"last_value,omitempty"`
}

// sqoopJobsFolder is beside the runs of a back end. It has a file for each saved job.
const sqoopJobsFolder = "sqoop-jobs"

const maxSqoopJobBytes = 4 << 20

func sqoopJobFile(root checkpoint.Root, name string) string {
	return path.Join(root.Dir, sqoopJobsFolder, url.QueryEscape(name)+".json")
}

// Save stores the command of job --create, without its password. It succeeds if the same job exists.
func Save(ctx context.Context, env *operation.Env, on operation.Backend, args []string) (err error) {
	op := env.Begin("")
	defer op.End(&err)
	command, err := sqoop.Parse(args)
	if err != nil {
		return err
	}
	if command.Action != "create" {
		return apierror.Usage("job", "", "want --create")
	}
	if err := command.Check(); err != nil {
		return err
	}
	command.Position = "job-" + strings.ToLower(rand.Text()[:10])
	if command.WorkDir, err = os.Getwd(); err != nil {
		return err
	}
	text, err := json.MarshalIndent(command, "", "  ")
	if err != nil {
		return err
	}
	return op.WithRoot(ctx, operation.Place{Backend: on}, func(root checkpoint.Root) error {
		file := sqoopJobFile(root, command.Name)
		if err := fsys.MkdirAll(ctx, root.FS, path.Dir(file), 0o700); err != nil {
			return err
		}
		if err := fsys.WriteFileOnce(ctx, root.FS, file, text, 0o600); !errors.Is(err, fs.ErrExist) {
			return err
		}
		saved, err := readSqoopJob(ctx, root, command.Name)
		command.Action = "" // the file does not have it
		if err == nil && saved.String() != command.String() {
			return apierror.Usage("job "+command.Name, "weft sqoop job --delete removes it; note its position first, which --show prints", "it exists with other options")
		}
		return err
	})
}

func readSqoopJob(ctx context.Context, root checkpoint.Root, name string) (*sqoop.Command, error) {
	file := sqoopJobFile(root, name)
	text, err := fsys.ReadFile(ctx, root.FS, file, maxSqoopJobBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, apierror.Usage("job "+name, "weft does not read Sqoop's metastore: repeat its sqoop job --create with weft sqoop, and give the last value as --last-value",
			"there is no such job in %s", path.Dir(file))
	}
	if err != nil {
		return nil, err
	}
	command := &sqoop.Command{Name: name}
	if err := json.Unmarshal(text, command); err != nil {
		return nil, fmt.Errorf("read %s: %w", file, err)
	}
	return command, nil
}

// commandOfSavedJob returns what job --exec runs.
func commandOfSavedJob(ctx context.Context, op *operation.Op, on operation.Backend, exec *sqoop.Command) (command *sqoop.Command, err error) {
	if exec.Action != "exec" {
		return nil, apierror.Usage("job", "", "want --exec")
	}
	err = op.WithRoot(ctx, operation.Place{Backend: on}, func(root checkpoint.Root) error {
		command, err = readSqoopJob(ctx, root, exec.Name)
		return err
	})
	if err != nil {
		return nil, err
	}
	return command.Override(exec)
}

// FindSaved returns a saved job.
func FindSaved(ctx context.Context, env *operation.Env, on operation.Backend, name string) (_ *Saved, err error) {
	op := env.Begin("")
	defer op.End(&err)
	command, err := commandOfSavedJob(ctx, op, on, &sqoop.Command{Action: "exec", Name: name})
	if err != nil {
		return nil, err
	}
	saved := &Saved{Name: name, Command: command.String(), Table: command.Options["table"], CheckColumn: command.Options["check-column"],
		LastValue: command.Options["last-value"]}
	positions, err := position.List(ctx, env, on, command.JobName())
	if i := slices.IndexFunc(positions, func(p position.Position) bool { return p.Position == command.Position }); i >= 0 {
		saved.Position = positions[i].Location
		saved.LastValue = pick.If(strings.Contains(saved.Position, ":"), "", saved.Position)
	}
	return saved, err
}

// SavedNames returns the names of the saved jobs.
func SavedNames(ctx context.Context, env *operation.Env, on operation.Backend) (names []string, err error) {
	op := env.Begin("")
	defer op.End(&err)
	err = op.WithRoot(ctx, operation.Place{Backend: on}, func(root checkpoint.Root) error {
		files, err := root.FS.List(ctx, path.Join(root.Dir, sqoopJobsFolder))
		for _, file := range files {
			escaped, isJob := strings.CutSuffix(file.Name, ".json")
			if name, err := url.QueryUnescape(escaped); err == nil && isJob {
				names = append(names, name)
			}
		}
		return backend.IgnoreMissing(err)
	})
	return names, err
}

// Delete removes a saved job, if it exists. A new one of that name does not get its position.
func Delete(ctx context.Context, env *operation.Env, on operation.Backend, name string) (err error) {
	op := env.Begin("")
	defer op.End(&err)
	return op.WithRoot(ctx, operation.Place{Backend: on}, func(root checkpoint.Root) error {
		return backend.IgnoreMissing(root.FS.Remove(ctx, sqoopJobFile(root, name)))
	})
}
