package cli

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/internal/files/fileurl"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// notWithPipes are the flags that need source and target at another time or on another machine.
var notWithPipes = []string{"save", "submit", "every", "run-id", "again"}

func (f *copyFlags) checkPipes(cmd *cobra.Command) error {
	const useFile = "use a file in place of the pipe"
	isIncremental := f.Incremental != "" || slices.ContainsFunc(f.Reader, func(s string) bool { return strings.HasPrefix(s, "increColumn=") })
	switch i := slices.IndexFunc(notWithPipes, cmd.Flags().Changed); {
	case len(f.MoreSources) > 0 && (isPipe(f.Source) || slices.ContainsFunc(f.MoreSources, isPipe)):
		return pipeError("source", useFile, errors.New("a pipe cannot be one of several sources"))
	case i >= 0 && (isPipe(f.Source) || isPipe(f.Target)):
		return pipeError("--"+notWithPipes[i], useFile, errors.New("a pipe can be used only once, and only by this process"))
	case !isPipe(f.Target):
	case f.Mode == plugins.LoadSync:
		return pipeError("target", "use weft copy", errors.New("a pipe has no rows to keep equal"))
	case f.Mode != "":
		return pipeError("--"+string(f.Mode), "remove it", errors.New("a pipe has no old rows"))
	case isIncremental:
		return pipeError("--incremental", "select the rows with --where, or copy into a folder", errors.New("the position would move even if the reader of the pipe loses the rows"))
	}
	return nil
}

// replacePipes returns the options of a copy with temporary files in place of its pipes.
func (e *env) replacePipes(cmd *cobra.Command, f *copyFlags) (o copyjob.Options, err error) {
	if err := f.checkPipes(cmd); err != nil {
		return o, err
	}
	o = f.Options
	o.Source, err = e.readPipe(cmd.Context(), f.Source)
	if err != nil || !isPipe(f.Target) {
		return o, err
	}
	if !f.dryRun {
		if err := e.openOutput(cmd.Context(), f.Target); err != nil {
			return o, err
		}
	}
	name := "stdout." + cmp.Or(f.Format, "csv")
	if t, err := fileurl.TargetOf(f.Target, plugins.URLRequest{}, "csv"); err == nil && !t.IsFolder && f.Format == "" {
		name = filepath.Base(f.Target)
	}
	t, err := fileurl.TargetOf(name, plugins.URLRequest{}, "csv")
	if err != nil || name != filepath.Base(name) {
		return o, pipeError("--format", "use csv, tsv, json or jsonl, also with .gz or .zst, or xlsx, avro, orc or parquet", fmt.Errorf("weft cannot write %s", f.Format))
	}
	o.SingleFile = o.SingleFile || t.Format == "parquet"
	if t.Format == "orc" { // such files cannot be joined
		o.Slots = cmp.Or(o.Slots, 1)
		o.Setting = append([]string{"unitBytes=1099511627776", "unitInterval=24h"}, o.Setting...)
	}
	e.pipes.result, err = e.pipes.newFile(job.PipeFolderPrefix, name)
	o.Target = e.pipes.result
	if o.Format = ""; strings.HasPrefix(f.Format+".", "json.") { // the extension .json alone means JSON Lines
		o.Format = "json"
	}
	return o, err
}
