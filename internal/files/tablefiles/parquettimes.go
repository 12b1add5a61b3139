package tablefiles

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
	"github.com/weft-hadoop/weft/plugins"
)

// Hive 3 reads the times of Parquet only as INT96, and pandas misreads far years in that form. So the place of the files
// decides. The plan has the result in its columns, and all files of a run agree.

// isNative reports whether the job is weft's own. Those of FlinkX, DataX and Sqoop keep the forms of their tool.
func (w *Writer) isNative() bool {
	return plugins.RulesOf(w.setup.Dialect, "text") == "" && !w.config.SqoopNames
}

// choosesTimeForm reports whether the job writes Parquet, and says nothing about its times.
func (w *Writer) choosesTimeForm() bool {
	given := w.config.Parquet
	return w.config.typed == &parquetfile.Format && w.isNative() && given["timestamps"] == nil && given["timezone"] == nil && given["julian"] == nil
}

// prefersStandardTimes reports whether a new folder gets INT64.
func (w *Writer) prefersStandardTimes() bool {
	return w.choosesTimeForm() && w.config.form.plain && len(w.config.local(w.config.Path)) > 0
}

// followTimeForm gives the times of target the form that they have in earlier files.
func (w *Writer) followTimeForm(ctx context.Context, kept keptFiles, target []plugins.Column) error {
	if !w.choosesTimeForm() || !slices.ContainsFunc(target, parquetfile.HasTimes) {
		return nil
	}
	isStandard := w.prefersStandardTimes()
	files, err := kept()
	if isStandard {
		files, err = w.filesToFollow(ctx, kept)
	}
	if err != nil {
		return err
	}
	for _, f := range files {
		var hasTimes, isStoredStandard bool
		err := w.config.typedSource(w.folderSource(), w.setup).WithFile(ctx, f, func(file fileformat.TypedFile) {
			hasTimes, isStoredStandard = parquetfile.TimeForm(file)
		})
		if err != nil && (plugins.ClassOf(err) == plugins.Transient || ctx.Err() != nil) {
			return err
		}
		if hasTimes {
			isStandard = isStoredStandard
			break
		}
	}
	for i, c := range target {
		target[i].HasStandardTimes = isStandard && parquetfile.HasTimes(c)
	}
	return nil
}

// farTimeWatcher returns what warns of the years that pandas misreads; nil if the job has chosen the form of its times.
func (w *Writer) farTimeWatcher() func(plugins.Column, *plugins.Vector, *plugins.Refusals) {
	form := w.config.Parquet["timestamps"]
	isDefault := form == nil || form == "int96" && w.config.HasDefaultTimes
	if w.config.typed != &parquetfile.Format || !isDefault || !w.isNative() || w.setup.Log == nil {
		return nil
	}
	return func(c plugins.Column, v *plugins.Vector, refused *plugins.Refusals) {
		if c.HasStandardTimes || !parquetfile.HasFarTime(c, v, refused) {
			return
		}
		if _, hasWarned := w.farColumns.LoadOrStore(c.Name, true); !hasWarned {
			w.setup.Log.Warn(fmt.Sprintf("column %q has times outside the years 1678 to 2261, which pandas and pyarrow misread in the form INT96", c.Name),
				"hint", "for these programs, write a new target with the writer's parquet.timestamps set to int64, which Hive 3 cannot read; int96 ends this warning")
		}
	}
}
