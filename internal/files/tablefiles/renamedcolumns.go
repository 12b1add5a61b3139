package tablefiles

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange/renames"
	"github.com/weft-hadoop/weft/plugins"
)

// refuseOtherTypedColumns lets columns come and go at any place, because readers find them by name. It refuses a renamed
// column and another order. stored are the columns of f, and own those of the new files.
func (w *Writer) refuseOtherTypedColumns(ctx context.Context, files []filesource.File, f filesource.File, stored, own, target []plugins.Column) error {
	storedNames, ownNames := namesOf(stored), namesOf(own)
	if isHistory(storedNames, ownNames) {
		return nil
	}
	suspects := suspectsOf(storedNames, ownNames, func(old, added int) bool {
		at := indexFold(namesOf(w.setup.Columns), own[added].Name)
		isGuessed := at >= 0 && w.setup.Columns[at].IsInferred
		was, is := stored[old].Kind, own[added].Kind
		mayBeMisguessed := is == plugins.KindString || was == plugins.KindString && textfile.IsNumeric(is) // an empty column, or codes
		return haveAlikeValues(was, is) || isGuessed && mayBeMisguessed
	})
	suspects, err := w.reviewRenames(ctx, suspects, files[slices.Index(files, f):], stored, target)
	if err != nil {
		return err
	}
	hasOneOrder := slices.EqualFunc(sharedNames(storedNames, ownNames), sharedNames(ownNames, storedNames), strings.EqualFold)
	if len(suspects) == 0 && hasOneOrder && len(sharedNames(storedNames, ownNames)) > 0 {
		return nil
	}
	return otherColumns(f, storedNames, ownNames, suspects)
}

// refuseRenamedKey takes the keys of a file of JSON Lines, which differ from the columns in one name.
func (w *Writer) refuseRenamedKey(ctx context.Context, f filesource.File, keys []string, target []plugins.Column) error {
	suspects := suspectsOf(keys, namesOf(target), anyTypes)
	suspects, err := w.reviewRenames(ctx, suspects, []filesource.File{f}, asTexts(keys), target)
	if len(suspects) == 0 {
		return err
	}
	return otherColumns(f, keys, namesOf(target), suspects)
}

// refuseOtherHeader always refuses, because many readers of delimited text go by position. The old rows only choose the hint.
func (w *Writer) refuseOtherHeader(ctx context.Context, f filesource.File, header, own []string, target []plugins.Column) error {
	suspects, err := w.reviewRenames(ctx, suspectsOf(header, own, anyTypes), []filesource.File{f}, asTexts(header), target)
	if err != nil {
		return err
	}
	return otherColumns(f, header, own, suspects)
}

func anyTypes(_, _ int) bool { return true }

func haveAlikeValues(a, b plugins.Kind) bool {
	return a == b || textfile.IsNumeric(a) && textfile.IsNumeric(b) || textfile.IsDated(a) && textfile.IsDated(b)
}

func asTexts(names []string) (columns []plugins.Column) {
	for _, name := range names {
		columns = append(columns, plugins.Column{Name: name, Kind: plugins.KindString, Nullable: true})
	}
	return columns
}

func sharedNames(names, others []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return indexFold(others, name) < 0 })
}

// suspectsOf pairs each new column with the lost ones that may have its values. fit takes indexes into stored and own.
func suspectsOf(stored, own []string, fit func(old, added int) bool) renames.Suspects {
	suspects := renames.Suspects{}
	for added, name := range own {
		for old, oldName := range stored {
			if indexFold(stored, name) < 0 && indexFold(own, oldName) < 0 && fit(old, added) {
				suspects[name] = append(suspects[name], oldName)
			}
		}
	}
	return suspects
}

// reviewRenames returns the suspects that the rows of some files do not clear. stored are the columns of the first file.
func (w *Writer) reviewRenames(ctx context.Context, suspects renames.Suspects, files []filesource.File, stored, target []plugins.Column) (renames.Suspects, error) {
	source, canAsk := w.setup.Source.(interface{ RenameSource() renames.Source })
	if !canAsk || len(suspects) == 0 {
		return suspects, nil
	}
	list := new(filesource.FileList)
	for _, f := range files {
		if codec, _ := textfile.CodecOf(f.Name); w.config.typed == nil && codec != textfile.Plain {
			f.Codec = string(codec)
		}
		list.Add(f)
	}
	split, err := json.Marshal(list)
	if err != nil {
		return nil, err
	}
	old := renames.Target{Written: namesOf(target), Table: renames.Table{Columns: stored, ReadsAllColumns: w.config.typed == nil,
		Open: func(_ context.Context, columns []plugins.Column) (plugins.Reader, error) {
			return contentsReader{Reader: w.fileRereader(columns), columns: columns, files: split}, nil
		}}}
	return renames.Review(ctx, suspects, source.RenameSource(), old)
}

// adviceOnNewColumns offers an old name for each suspect that has only one, or that stands at the place of one.
func adviceOnNewColumns(stored, own []string, suspects renames.Suspects) plugins.Advice {
	var offers []plugins.Advice
	var offered []string
	for _, name := range slices.SortedFunc(maps.Keys(suspects), func(a, b string) int { return indexFold(own, a) - indexFold(own, b) }) {
		candidates := suspects[name]
		at := slices.IndexFunc(candidates, func(old string) bool { return len(candidates) == 1 || indexFold(stored, old) == indexFold(own, name) })
		if at >= 0 && !slices.Contains(offered, candidates[at]) {
			offered = append(offered, candidates[at])
			offers = append(offers, remedy.Hint("%s", remedy.RenameColumn.To(name+"="+candidates[at])))
		}
	}
	switch {
	case offers != nil:
		return remedy.Hint("if the source has renamed it, add %s for this table. Otherwise %s", remedy.Join(" ", offers...), mixHint)
	case len(sharedNames(stored, own)) < len(stored): // the files would still differ without the new column
		return mixHint
	}
	return remedy.Hint("leave that column out; or %s", mixHint)
}
