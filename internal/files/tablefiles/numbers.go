package tablefiles

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/support/numeric"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// A decimal that no DECIMAL holds for certain gets its type from its values. Other programs read a folder, or all days of a
// series, with the types of one file. So the type of an earlier file comes first.

const (
	decimalDigits = 38
	// quotientScale holds the usual results of / and avg() in PostgreSQL, which may first appear in a later file.
	quotientScale = 20
	// spareWholeDigits is the least room that quotientScale must leave before the point.
	spareWholeDigits = 4
)

var numberLimits = schemachange.NumberLimits{Digits: decimalDigits, Scale: decimalDigits}

// measuredType returns the type of a column for which the job names none; nil unless it follows from the values.
func (w *Writer) measuredType(source plugins.Column) *schemachange.NumberType {
	if w.config.typed == nil || w.config.writesWorkbook() {
		return nil
	}
	t := numberLimits.TypeFor(schemachange.NumberRequest{Source: source})
	if t == nil || t.IsText || source.Precision > 0 {
		return t
	}
	hasRoom := source.Digits.Whole+spareWholeDigits <= decimalDigits-quotientScale
	if hasRoom && source.Digits.Fraction <= quotientScale {
		t.Column.Scale = quotientScale
	}
	return t
}

// keptSizing is that of a measured column that has taken the type of an earlier file.
func keptSizing(to plugins.Column) *plugins.Sizing {
	if to.Kind != plugins.KindDecimal && to.Kind != plugins.KindString {
		return nil
	}
	return new(plugins.Sizing)
}

func isSizedAfresh(c plugins.Column) bool { return c.Sizing != nil && c.Sizing.IsNew }

// followEarlierNumbers gives the measured columns that followFolder has left the types of an earlier file, if these hold the values.
func (w *Writer) followEarlierNumbers(ctx context.Context, kept keptFiles, source, target []plugins.Column) (found []plugins.Finding, _ error) {
	if !slices.ContainsFunc(target, isSizedAfresh) {
		return nil, nil
	}
	file, stored, err := w.findEarlierFile(ctx, kept)
	for i, own := range target {
		at := indexFold(namesOf(stored), own.Name)
		if at < 0 || !isSizedAfresh(own) {
			continue
		}
		to, parseErr := hivetype.Parse(stored[at].SourceType)
		need := *source[i].Digits
		to.NameInFiles = own.NameInFiles
		switch to.Name = own.Name; {
		case parseErr != nil:
		case to.Kind == plugins.KindString:
			to.Length, to.Sizing = 0, keptSizing(to)
			target[i] = to
		case to.Kind == plugins.KindDecimal && numeric.Fit(need, to):
			to.Sizing = own.Sizing
			target[i] = to
		default:
			found = append(found, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonSchema, Key: "types",
				Text: fmt.Sprintf("column %q is %s in the new files, but %s in %s", own.Name, own.SourceType, to.SourceType, file.Path())}.
				WithAdvice(remedy.Hint("programs that read both may fail, or round. Give the column one type in all of them with a cast in %s",
					remedy.Column)))
		}
	}
	return found, err
}

// findEarlierFile returns the newest readable file that an append adds to, or else one of another day. It may find none.
func (w *Writer) findEarlierFile(ctx context.Context, kept keptFiles) (filesource.File, []plugins.Column, error) {
	files, err := w.filesToFollow(ctx, kept)
	if err != nil {
		return filesource.File{}, nil, err
	}
	return w.firstReadable(ctx, files)
}

// firstReadable returns one of some files with its columns. It may find none.
func (w *Writer) firstReadable(ctx context.Context, files []filesource.File) (filesource.File, []plugins.Column, error) {
	for _, f := range files {
		stored, err := w.config.typedSource(w.folderSource(), w.setup).ColumnsIn(ctx, f)
		if err == nil || plugins.ClassOf(err) == plugins.Transient || ctx.Err() != nil {
			return f, stored, err
		}
	}
	return filesource.File{}, nil, nil
}

// readAsStored changes the columns of mapByJob for which a run has measured a decimal, or has kept an instant.
func (w *Writer) readAsStored(ctx context.Context, columns []plugins.Column) error {
	if w.config.typed == nil {
		return nil
	}
	files, err := w.NewestFiles(ctx, filesToTry, w.mayHaveFormat)
	if err != nil {
		return err
	}
	_, stored, err := w.firstReadable(ctx, files)
	for i, from := range w.setup.Columns {
		at := indexFold(namesOf(stored), columns[i].Name)
		mayBeMeasured := columns[i].Kind == plugins.KindString && (from.Kind == plugins.KindDecimal || from.Untyped)
		if mayBeMeasured && at >= 0 && stored[at].Kind == plugins.KindDecimal {
			columns[i] = plugins.Column{Name: columns[i].Name, Kind: plugins.KindDecimal, Nullable: true, SourceType: "DECIMAL"}
		}
		if from.Kind == plugins.KindTimestamp && columns[i].Kind == plugins.KindDatetime && at >= 0 && stored[at].Kind == plugins.KindTimestamp {
			columns[i].Kind = plugins.KindTimestamp
		}
	}
	return err
}

// warnOfJSONTexts names the decimals that JSON Lines gets as strings, because a reader might round them as numbers.
func (w *Writer) warnOfJSONTexts(source, target []plugins.Column) (found []plugins.Finding) {
	for i, c := range source {
		isLong := c.Kind == plugins.KindDecimal && c.Digits != nil && target[i].Kind == plugins.KindString
		if w.config.RowFormat == rowsJSON && isLong && w.declaredType(i) == "" {
			found = append(found, plugins.Finding{Severity: plugins.Warn, Reason: plugins.ReasonSchema, Key: "types",
				Text: fmt.Sprintf("column %q: the numbers become strings of JSON, because their digits have no limit", target[i].Name)}.
				WithAdvice(remedy.Hint("for numbers, cast the column in %s: cast(NAME as double). To keep the strings without this warning, %s",
					remedy.Column, schemachange.TypeHint(c.Name, "string"))))
		}
	}
	return found
}
