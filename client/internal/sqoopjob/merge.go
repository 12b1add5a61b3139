package sqoopjob

import (
	"context"
	"slices"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/sqoop"
	"github.com/weft-hadoop/weft/internal/check/rowdiff"
)

// checkMerge refuses to replace a folder that has keys which the source lacks. Sqoop would keep their rows.
func (s *sqoopSite) checkMerge(ctx context.Context, j *sqoop.Job) error {
	const hint = "--deletes apply removes such rows. To keep them, replace --merge-key by --append, set --last-value above the newest value in the folder, " +
		"and select the newest row of each key in Hive. An older --last-value adds rows a second time. For that, delete a saved job and create it again"
	if s.IsKept {
		return apierror.Usage("--merge-key", hint, "a job file would remove the rows that the source has deleted, which Sqoop keeps")
	}
	if entries, err := s.List(ctx, j.Writer.Settings["path"].(string)); err != nil || !slices.ContainsFunc(entries, sqoop.IsData) {
		return err
	}
	compared := rowdiff.Options{Key: []rowdiff.Pair{{0, 0}}, Mark: -1, Report: func(rowdiff.Row) error { return nil }}
	for i, keys := range j.MergeKeys {
		side, err := s.describe(ctx, keys, j.Setting)
		if err != nil {
			return err
		}
		compared.Sides[i] = side.Compared()
	}
	counts, err := rowdiff.Compare(ctx, compared)
	if err == nil && counts.RepeatedKeys > 0 {
		return apierror.Usage("--merge-key", "name a column whose values are unique", "several rows have the same key (%d); Sqoop would keep only one of them", counts.RepeatedKeys)
	}
	if lost := counts.Extra + counts.Unreadable; err == nil && lost > 0 {
		return apierror.Usage("--merge-key", hint, "the folder has rows whose keys the source lacks (%d); Sqoop keeps them, but weft replaces the files", lost)
	}
	return err
}
