package tablefiles

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Hive writes the keys of JSON in lower case. Plain files keep the case of the columns, or follow their folder.

// The values of jsonKeys.
const (
	keepKeys  = "keep"
	lowerKeys = "lower"
)

func (w *Writer) writesPlainJSON() bool {
	return w.config.RowFormat == rowsJSON && w.config.form.plain && w.isNative()
}

// keepsKeys reports whether the keys in a new folder have the case of the columns.
func (w *Writer) keepsKeys() bool {
	c := w.config
	return c.RowFormat == rowsJSON && c.JSONKeys == keepKeys || c.JSONKeys == "" && w.writesPlainJSON()
}

// storedKeys describes the first rows of a file of JSON Lines.
type storedKeys struct {
	names []string
	// hasTexts and hasLiterals say which keys have strings, and which have numbers or booleans.
	hasTexts, hasLiterals map[string]bool
}

// followJSON gives target the keys and the types of an earlier file.
func (w *Writer) followJSON(ctx context.Context, kept keptFiles, source, target []plugins.Column) ([]plugins.Finding, error) {
	if !w.writesPlainJSON() {
		return nil, nil
	}
	files, err := w.filesToFollow(ctx, kept)
	for _, f := range files {
		var stored storedKeys
		stored, err = readText(ctx, w, f, w.firstKeys)
		if err != nil && (plugins.ClassOf(err) == plugins.Transient || ctx.Err() != nil) {
			return nil, err
		}
		if len(stored.names) == 0 {
			continue
		}
		if own, _ := kept(); len(own) > 0 { // another day may have other columns
			isRenamed, err := w.hasRenamedKey(ctx, stored.names, namesOf(target))
			if isRenamed {
				err = w.refuseRenamedKey(ctx, f, stored.names, target)
			}
			if err != nil {
				return nil, err
			}
		}
		if w.config.JSONKeys == "" {
			followSpelling(stored.names, target)
		}
		return w.followJSONTypes(f, stored, source, target), nil
	}
	if err != nil && len(files) > 0 {
		return notCompared(err), nil
	}
	return nil, err
}

// hasRenamedKey reports whether the columns differ from the keys of a file in one name, and in nothing else. Only a declared
// column of a table counts, because the fields of documents may be optional.
func (w *Writer) hasRenamedKey(ctx context.Context, stored, own []string) (bool, error) {
	if w.config.MixedSchemas || len(stored) != len(own) || isHistory(stored, own) {
		return false, nil
	}
	var renamed []int
	for i := range own {
		if !strings.EqualFold(stored[i], own[i]) {
			renamed = append(renamed, i)
		}
	}
	if len(renamed) != 1 {
		return false, nil
	}
	columns, err := w.declaredColumns(ctx)
	return len(columns) == len(own) && columns[renamed[0]].Type != "", err
}

// declaredColumns asks the catalog of the source. It returns nil if there is none, or if the account may not read it.
func (w *Writer) declaredColumns(ctx context.Context) ([]plugins.ColumnDefinition, error) {
	source, canRead := w.setup.Source.(interface {
		NewReader() (plugins.Reader, error)
	})
	if !canRead {
		return nil, nil
	}
	reader, err := source.NewReader()
	if err != nil {
		return nil, err
	}
	defer reader.Close() // it has only read the catalog
	definer, isTable := plugins.As[plugins.Definer](reader)
	if !isTable {
		return nil, nil
	}
	table, err := definer.Define(ctx)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil, nil
	}
	if table == nil || err != nil {
		return nil, err
	}
	return table.Columns, nil
}

// followJSONTypes keeps strings where the reader has only guessed another type. It warns of the other differences.
func (w *Writer) followJSONTypes(f filesource.File, stored storedKeys, source, target []plugins.Column) (found []plugins.Finding) {
	for i, to := range target {
		at := indexFold(stored.names, to.Name)
		if at < 0 || w.config.MixedSchemas || w.declaredType(i) != "" {
			continue
		}
		hasTexts, hasLiterals := stored.hasTexts[stored.names[at]], stored.hasLiterals[stored.names[at]]
		isLiteral := textfile.IsNumeric(to.Kind) || to.Kind == plugins.KindBool
		finding := plugins.Finding{Severity: plugins.Note, Reason: plugins.ReasonSchema, Key: fmt.Sprintf("column[%d]", i)}
		switch {
		case hasTexts == hasLiterals, isLiteral == hasLiterals, to.Kind == plugins.KindJSON:
			continue
		case hasTexts && source[i].IsInferred:
			target[i] = plugins.Column{Name: to.Name, NameInFiles: to.NameInFiles, Kind: plugins.KindString, Nullable: true, SourceType: "STRING"}
			finding.Text = fmt.Sprintf("column %q is written as STRING, as in %s", to.Name, f.Name)
		default:
			finding.Severity = plugins.Warn
			finding.Text = fmt.Sprintf("column %q is %s in the new files, but has another type of JSON in %s", to.Name, to.SourceType, f.Path())
			finding.Hint = "give the column one type in the writer's types"
		}
		found = append(found, finding)
	}
	return found
}

// firstKeys reads several rows, because other programs leave out the keys of NULLs.
func (w *Writer) firstKeys(text *textfile.Text) (storedKeys, error) {
	const enoughBytes = 64 << 10
	stored := storedKeys{hasTexts: map[string]bool{}, hasLiterals: map[string]bool{}}
	rows := textfile.NewDecoder(text, textfile.Hive(), 0, textfile.MaxRowBytes(w.setup))
	for rows.Offset() < enoughBytes {
		row, err := rows.Next()
		if err == io.EOF {
			break
		} else if err != nil {
			return stored, err
		}
		stored.add(row.Raw)
	}
	return stored, nil
}

func (k *storedKeys) add(line []byte) {
	s, err := hivetype.Scan(line)
	if err != nil || s.Token()[0] != '{' {
		return
	}
	for key := s.Token(); !hivetype.IsEnd(key); key = s.Token() {
		name, value := string(hivetype.Unquote(key)), s.Value()
		if !slices.Contains(k.names, name) {
			k.names = append(k.names, name)
		}
		switch value[0] {
		case 'n', '{', '[':
		case '"':
			k.hasTexts[name] = k.hasTexts[name] || !quotedNumber().Match(value)
		default:
			k.hasLiterals[name] = true
		}
	}
}

// quotedNumber matches the strings that weft also writes for a column of numbers.
var quotedNumber = lazyregexp.New(`^"(NaN|-?Infinity|-?[0-9.]{16,})"$`)
