package cli

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/jobload"
	"github.com/weft-hadoop/weft/client/internal/targets"
	"github.com/weft-hadoop/weft/internal/migrate/catalogues"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/ui/phrase"
)

const missingSQLFlag = "missing-sql"

func addMissingSQLFlag(cmd *cobra.Command, path *string) {
	cmd.Flags().StringVar(path, missingSQLFlag, "", "write what is missing in the target into this `FILE` of SQL to edit, with the reason for each item")
}

// saveMissingSQL writes what the target of a job lacks into a file. A failure is only a warning, because the rows have
// arrived, and a scheduler would repeat a command that fails.
func (e *env) saveMissingSQL(ctx context.Context, j *jobload.Job, path string) {
	items, err := targets.Missing(ctx, e.client, j)
	if err == nil {
		err = writeMissingSQL(path, items)
	}
	switch {
	case err == nil:
		e.say(escapeLineFeeds(path) + " has " + phrase.Plural(len(items), "missing item") + "\n")
	case ctx.Err() == nil:
		e.warn(job.Warning{Subject: "--" + missingSQLFlag, Message: "the file is not written: " + err.Error()})
	}
}

// writeMissingSQL writes the file of SQL. It replaces only one that weft has written, and that nobody has edited.
func writeMissingSQL(path string, items []catalogues.Item) error {
	if info, err := os.Stat(path); err == nil && info.Mode().IsRegular() && info.Size() > 0 {
		old, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		if !catalogues.IsUnedited(string(old)) {
			return errors.New(path + " has text of yours; remove it, or choose another name")
		}
	} else if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return os.WriteFile(path, []byte(catalogues.SQLFile(items)), 0o666)
}
