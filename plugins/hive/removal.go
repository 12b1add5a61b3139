package hive

import (
	"context"
	"errors"
	"fmt"
	"strconv"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// Removal is plugins.TargetInfo.Removal. Before the table is known, a dynamic key counts only if the job names it.
func (w *writer) Removal() plugins.Removal {
	switch first := w.removalByStatements(); {
	case w.config.mode != filetarget.Overwrite, first.Extent == plugins.RemovesAll:
		return first
	case w.emptiesOthers(w.planned):
	case len(w.config.keys) > len(w.config.static), w.planned != nil && w.planned.isDynamic():
		return plugins.Removal{Extent: plugins.RemovesPartitions, Key: "writeMode"}
	}
	return plugins.Removal{Extent: plugins.RemovesAll, Key: "writeMode"}
}

// CountRemoved is plugins.TargetInfo.CountRemoved. It counts rows. With dynamic keys the rows decide what is removed.
func (w *writer) CountRemoved(ctx context.Context, most int64) (int64, error) {
	if w.Removal().Extent == "" {
		return 0, nil
	}
	if err := w.load(ctx); err != nil || w.planned.IsNew {
		return 0, err
	}
	switch r := w.Removal(); {
	case r.Extent != plugins.RemovesAll && r.Condition == "":
		return -1, nil
	case r.Key == "preSql":
		return w.count(ctx, r.Condition, most)
	case w.planned.IsStaged:
		return w.countLoaded(ctx, most)
	case w.planned.isDynamic():
		return -1, nil
	}
	change, err := w.previewCommit(ctx)
	if err != nil || !change.Replaces {
		return 0, err
	}
	folder := w.folder.Settings
	folder.Location = change.Location
	if files, err := filetarget.New(folder).CountRemoved(ctx, most); files == 0 || err != nil {
		return 0, err
	}
	rows, err := w.countPartition(ctx, w.planned.Static[:w.planned.staticKeys()], most)
	if err != nil && plugins.ClassOf(err) != plugins.Transient { // the run may replace files that it cannot read
		return -1, nil
	}
	return rows, err
}

// countLoaded is count for the partitions that the job may load.
func (w *writer) countLoaded(ctx context.Context, most int64) (int64, error) {
	return w.count(ctx, w.planned.conditionOf(w.planned.Static[:w.planned.staticKeys()]), most)
}

// count is countRows in a session of its own. It returns -1 if Hive refuses the question: a writer may lack the permission to read.
func (w *writer) count(ctx context.Context, condition string, most int64) (rows int64, _ error) {
	err := w.inSession(ctx, "it must count the rows", func(s *hiveserver.Session) (err error) {
		rows, err = w.countRows(ctx, s, condition, most)
		return err
	})
	switch failure := (*hiveserver.Error)(nil); {
	case !errors.As(err, &failure) || plugins.ClassOf(err) == plugins.Transient:
		return rows, err
	case plugins.ReasonOf(err) == plugins.ReasonNotFound:
		return 0, nil
	}
	return -1, nil
}

// countRows counts up to most rows of the table. An empty condition selects all.
func (w *writer) countRows(ctx context.Context, s *hiveserver.Session, condition string, most int64) (int64, error) {
	if condition != "" {
		condition = " WHERE " + sqltext.Parenthesize(condition)
	}
	query := fmt.Sprintf("SELECT 1 AS one FROM %s%s LIMIT %d", w.quotedName(), condition, most)
	if most > 1 { // that starts a job in the cluster
		query = "SELECT COUNT(*) FROM (" + query + ") weft_removed"
	}
	found, err := s.Query(ctx, query)
	if err != nil || len(found.Rows) == 0 || found.Rows[0][0] == nil {
		return 0, err
	}
	return strconv.ParseInt(*found.Rows[0][0], 10, 64)
}
