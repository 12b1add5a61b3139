package csvreader

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/infer"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

// findLists looks for files of JSON that begin with a list.
func (s *sampler) findLists(ctx context.Context, c *Config) error {
	const blankBytes = 4096
	s.found.HasLists = c.RowsPath != ""
	for _, f := range s.sample {
		if c.SkipLines > 0 || s.found.HasLists {
			break
		}
		err := s.withText(ctx, c, f, func(text *textfile.Text) (bool, error) {
			head, err := io.ReadAll(io.LimitReader(text, blankBytes))
			s.found.HasLists = bytes.HasPrefix(bytes.TrimSpace(head), []byte("["))
			return !s.found.HasLists, err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// readJSON adds the values of a file. Without a list of columns, it collects the keys for addKeyColumns.
func (t *typeSample) readJSON(ctx context.Context, source filesource.File) error {
	o := newObjects(t.config)
	if t.sampledKeys == nil {
		t.sampledKeys = newSampledKeys()
	}
	o.sampled = t.sampledKeys
	isSeen := make([]bool, len(o.keys))
	for i, key := range o.keys {
		_, _, isSeen[i] = filesource.Partition(source.Path(), key) // the folder gives the value
	}
	var firstBroken error
	objects, lines := 0, 0
	isSpread := false // the first line is not a whole value
	err := t.withText(ctx, t.config, source, func(text *textfile.Text) (bool, error) {
		rows := textfile.NewDecoder(text, textfile.Hive(), text.Start(), textfile.MaxRowBytes(t.setup))
		for err := rows.SkipLines(t.config.SkipLines); err == nil; err = ctx.Err() {
			row, err := rows.Next()
			switch _, isBroken := errors.AsType[*textfile.LineError](err); {
			case err == io.EOF:
				return true, nil
			case isBroken:
				lines++
				t.firstBroken = cmp.Or(t.firstBroken, fmt.Errorf("no row of %s can be read: %w", text.Name, err))
				continue
			case err != nil:
				return false, err
			case len(bytes.TrimSpace(row.Raw)) == 0:
				continue
			}
			lines++
			isSpread = isSpread || lines == 1 && !json.Valid(row.Raw)
			if e := o.split(row.Raw, true); len(o.keys) > maxColumns {
				return false, filesource.Fatal(plugins.ReasonSchema, "read "+text.Name, "list the keys to read in column", fmt.Errorf("the objects have more than %d keys", maxColumns))
			} else if e == nil {
				objects++
				t.addObject(o, isSeen)
			} else if line := bytes.TrimSpace(row.Raw); objects == 0 && (string(line) == "{" || string(line) == "[") {
				return false, notJSONLines(text.Name, "an object or a list spans several lines")
			} else if firstBroken == nil && t.config.Encoding == "" && !utf8.Valid(row.Raw) {
				firstBroken = t.unknownEncoding(text.Name)
			} else if firstBroken == nil {
				firstBroken = notJSONLines(text.Name, e.Cause)
			}
			if !t.take(len(row.Raw)) {
				return false, nil
			}
		}
		return false, ctx.Err()
	})
	t.sampledKeys.addListed(o.keys, isSeen)
	isRow := lines == 1 && objects == 1 && t.rowsLeft > 0
	if isSpread || lines > 0 && objects == 0 || isRow && source == t.sample[0] {
		if err := t.suggestRowsPath(ctx, source, isRow); err != nil {
			return err
		}
	}
	if err == nil && objects == 0 {
		return firstBroken
	}
	if at := slices.Index(isSeen, false); at >= 0 && o.folded != nil && source == t.sample[0] {
		hint := cmp.Or(spelling.DidYouMean(o.keys[at], slices.Collect(maps.Keys(t.sampledKeys.unread))), "check its name")
		t.warn("column", remedy.Hint("%s", hint), "the first rows of %s have no key %q; the column is NULL in such rows", source.Path(), o.keys[at])
	}
	return err
}

// suggestRowsPath names the list of rows in a file that is one object. It only warns if that object can be read as a row.
func (t *typeSample) suggestRowsPath(ctx context.Context, source filesource.File, isRow bool) error {
	if t.found.HasLists || t.config.SkipLines > 0 || t.config.Explode != "" || isRow && t.config.Has("rowsPath") {
		return nil
	}
	return t.withText(ctx, t.config, source, func(text *textfile.Text) (bool, error) {
		path := textfile.FindRowsPath(io.LimitReader(text, headBytes))
		hint := remedy.JobHint("if the rows are in that list, add %s; if each object is one row, add %s",
			remedy.Reader("rowsPath", fmt.Sprintf("%.200s", path)), remedy.Reader("rowsPath", textfile.WholeObject))
		switch {
		case path == "":
		case isRow:
			t.warn("rowsPath", hint, "%s is one object, and so one row, although its key %.200q has a list of objects", text.Name, path)
		default:
			return false, filesource.Fatal(plugins.ReasonConfig, "read "+text.Name, hint,
				fmt.Errorf("the file is not one row on each line: it has an object whose key %.200q has a list of objects", path))
		}
		return false, nil
	})
}

func notJSONLines(name, why string) error {
	return filesource.Fatal(plugins.ReasonConfig, "read "+name,
		"weft reads one list of objects, or one object on each line; rowsPath names a list inside an object, and the rowsPath . reads objects of several lines", errors.New(why))
}

// addObject adds the values of the last line. isSeen is for the keys of listed columns.
func (t *typeSample) addObject(o *objects, isSeen []bool) {
	add := func(column, place int) {
		text, origin, _ := textOf(o.values[place], &t.config.Spelling)
		t.types.Add(column, text, origin)
	}
	if o.folded == nil {
		t.found.Fields = append(t.found.Fields, o.keys[len(t.found.Fields):]...)
		for _, place := range o.filled {
			add(place, place)
		}
		return
	}
	for i, spec := range t.specs {
		if place, ok := o.places[spec.Name]; ok && o.values[place] != nil {
			if isSeen[place] = true; t.isAsked[i] {
				add(i, place)
			}
		}
	}
}

// addKeyColumns makes a column of each key. A name depends on all keys, so it waits for the end of the sample.
func (t *typeSample) addKeyColumns() (err error) {
	names := t.found.Fields
	t.warnOfMissingList()
	if t.config.Flatten || t.config.Explode != "" {
		if names, err = t.config.flatNames(names); err != nil {
			return err
		}
	}
	for i, name := range infer.Names(names) {
		if t.addColumn(textfile.ColumnSpec{Name: name}); !t.isAsked[i] {
			t.types.Forget(i)
		}
	}
	return nil
}
