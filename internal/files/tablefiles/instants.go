package tablefiles

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/parquetfile"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

// Hive 3 reads no instants from ORC and Parquet, so files for Hive get the wall clock of the job's zone. In all other files an
// instant stays an instant. But programs read a folder with the types of one file, so the type of an earlier file comes first.

// isForHive reports whether the files get only types that each Hive reads. So it is with the writer hdfs outside of an object
// store, and with a job that asks for Hive's form of times. The writer of a Hive table declares all its types.
func (w *Writer) isForHive() bool {
	c := w.config
	scheme, _, _ := strings.Cut(c.Path, "://")
	asksForInt96 := c.typed == &parquetfile.Format && !w.choosesTimeForm() && c.Parquet["timestamps"] != "int64"
	return asksForInt96 || !c.form.plain && !fsys.IsObjectScheme(scheme)
}

// keepInstants turns the wall clocks that mapByJob has chosen back into instants. It returns the names of these columns.
func (w *Writer) keepInstants(ctx context.Context, kept keptFiles, source, target []plugins.Column) (names []string, _ error) {
	if w.config.typed == nil || w.config.writesWorkbook() || !w.isNative() || w.isForHive() {
		return nil, nil
	}
	var instants []int
	inFolders := w.config.inFolders(target)
	for i, to := range target {
		if source[i].Kind == plugins.KindTimestamp && to.Kind == plugins.KindDatetime && w.declaredType(i) == "" && !slices.Contains(inFolders, to.Name) {
			instants = append(instants, i)
		}
	}
	if instants == nil {
		return nil, nil
	}
	stored, hasInt96, err := w.earlierTimes(ctx, kept)
	if hasInt96 || err != nil {
		return nil, err
	}
	for _, i := range instants {
		to := &target[i]
		if at := indexFold(namesOf(stored), to.Name); at < 0 || stored[at].Kind == plugins.KindTimestamp {
			to.Kind, to.Scale, to.SourceType, to.HasStandardTimes = plugins.KindTimestamp, 6, "TIMESTAMP WITH LOCAL TIME ZONE", false
			names = append(names, to.Name)
		}
	}
	return names, nil
}

// earlierTimes returns the columns of the newest readable file whose types the run must keep. It may find none. hasInt96 says
// that the file has times in Hive's form, and no instants beside them.
func (w *Writer) earlierTimes(ctx context.Context, kept keptFiles) (stored []plugins.Column, hasInt96 bool, _ error) {
	files, err := w.filesWithTimes(ctx, kept)
	if err != nil {
		return nil, false, err
	}
	for _, f := range files {
		err := w.config.typedSource(w.folderSource(), w.setup).WithFile(ctx, f, func(file fileformat.TypedFile) {
			stored = slices.Clone(file.Columns())
			hasInt96 = w.config.typed == &parquetfile.Format && parquetfile.HasOnlyInt96(file)
		})
		if err == nil || plugins.ClassOf(err) == plugins.Transient || ctx.Err() != nil {
			return stored, hasInt96, err
		}
	}
	return nil, false, nil
}

// filesWithTimes returns the files of the target, or else those of another day or partition. Replaced files count, because their
// readers expect the same types again. Only outside of UTC they do not count for INT64, which would not say whose wall clock it has.
func (w *Writer) filesWithTimes(ctx context.Context, kept keptFiles) (files []filesource.File, err error) {
	if files, err = kept(); len(files) > 0 || err != nil {
		return files, err
	}
	if !w.prefersStandardTimes() || hivetype.IsUTC(w.setup.Zone) {
		if files, err = w.NewestFiles(ctx, filesToTry, w.mayHaveFormat); len(files) > 0 || err != nil {
			return files, err
		}
	}
	if files, err = w.NewestOfOtherDay(ctx, filesToTry, w.mayHaveFormat); len(files) > 0 || err != nil {
		return files, err
	}
	return w.NewestOfOtherPartition(ctx, filesToTry, w.mayHaveFormat)
}

// withoutWallClocks removes what mapByJob has said about the wall clocks of some columns.
func withoutWallClocks(findings []plugins.Finding, instants []string) []plugins.Finding {
	return slices.DeleteFunc(findings, func(f plugins.Finding) bool {
		return slices.ContainsFunc(instants, func(name string) bool { return f.Subject == "column "+name })
	})
}
