package mysql

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

// Limits of InnoDB tables with pages of 16 KiB and the row format DYNAMIC ("Limits on Table Column Count and Row Size").
const (
	maxKeyBytes     = 3072
	maxOldKeyBytes  = 767 // in the row format COMPACT
	maxRowBytes     = 65_535
	maxInPageBytes  = 8_100 // of 8,126, without the header of a row
	maxAlwaysInPage = 255   // longer columns can leave the page
	pointerBytes    = 41    // what those leave behind
	maxColumns      = 1017

	maxTableComment, maxColumnComment = 2048, 1024
)

// Fit implements sqlddl.Dialect.
func (d ddl) Fit(t *sqlddl.Table) []plugins.Finding {
	if len(t.Columns) > maxColumns {
		return []plugins.Finding{sqlddl.Failure("leave some out", "the source has %d columns, but a table has at most %d", len(t.Columns), maxColumns)}
	}
	d.fitRules(t)
	found := slices.Concat(d.fitKeys(t), d.fitRow(t))
	return slices.Concat(found, d.fitIndexes(t), d.fitIdentity(t), fitComments(t))
}

// bytesOf returns the most bytes of a value; 0 for the types that are stored outside their row.
func (d ddl) bytesOf(t *sqlddl.Table, c *sqlddl.Column) int {
	switch parsed := d.parse(c.Type); {
	case serverfacts.LargeTypeBytes[parsed.dataType] > 0:
		return 0
	case parsed.Kind == plugins.KindString && parsed.Length > 0:
		return parsed.Length * characterBytes(cmp.Or(c.Collation, t.Collation))
	case parsed.Kind == plugins.KindDecimal:
		return parsed.Precision/2 + 2
	default:
		return cmp.Or(parsed.Length, 8)
	}
}

func characterBytes(collation string) int {
	charset, _, _ := strings.Cut(collation, "_")
	return cmp.Or(map[string]int{"": 4, "utf8mb4": 4, "utf16": 4, "utf32": 4, "gb18030": 4, "utf8": 3, "utf8mb3": 3, "gbk": 2, "big5": 2, "ucs2": 2}[charset], 1)
}

// isWholeKey reports whether an index is unique, and has a column whose type weft has chosen.
func isWholeKey(t *sqlddl.Table, index plugins.Index) bool {
	return index.Unique && slices.ContainsFunc(sqlddl.ColumnsOf(index), func(name string) bool { return !t.Column(name).IsGiven })
}

// wholeKeys returns the lists of columns whose whole values must be indexed.
func wholeKeys(t *sqlddl.Table) [][]string {
	keys := [][]string{t.Key, t.AskedKey}
	for _, index := range t.Indexes {
		if isWholeKey(t, index) {
			keys = append(keys, sqlddl.ColumnsOf(index))
		}
	}
	for _, k := range t.ForeignKeys {
		keys = append(keys, k.Columns)
	}
	return keys
}

const shorterTypesHint = `give the columns shorter types, such as "types": {%q: "varchar(200)"}`

// keySize is the size of a key of whole values.
type keySize struct {
	// bytes counts the columns that have a length. unbounded names the others.
	bytes     int
	unbounded []string
	// problem says why the target cannot have the key; "" if it can.
	problem, hint string
}

func (d ddl) measureKey(t *sqlddl.Table, key []string) (k keySize) {
	if len(key) > d.MaxKeyColumns {
		return keySize{problem: fmt.Sprintf("the key has %d columns, but the target allows %d", len(key), d.MaxKeyColumns)}
	}
	for _, name := range key {
		c := t.Column(name)
		switch size := d.bytesOf(t, c); {
		case size > 0:
			k.bytes += size
		case c.IsGiven || c.Type == "json":
			return keySize{hint: fmt.Sprintf(shorterTypesHint, name),
				problem: fmt.Sprintf("column %q is part of a key, which a column of the type %s cannot be", name, c.Type)}
		default:
			k.unbounded = append(k.unbounded, name)
		}
	}
	if k.bytes+4*len(k.unbounded) > maxKeyBytes {
		k.hint = fmt.Sprintf(shorterTypesHint, key[0])
		k.problem = fmt.Sprintf("the key (%s) has up to %d bytes, but the target allows %d", strings.Join(key, ", "), k.bytes, maxKeyBytes)
	}
	return k
}

// leaveOutKeys removes the indexes and foreign keys that the target cannot have.
func (d ddl) leaveOutKeys(t *sqlddl.Table) (found []plugins.Finding) {
	isUnfit := func(subject string, columns []string) bool {
		k := d.measureKey(t, columns)
		if k.problem != "" {
			found = append(found, sqlddl.NotCopied(k.hint, subject, "%s", k.problem))
		}
		return k.problem != ""
	}
	t.Indexes = slices.DeleteFunc(t.Indexes, func(index plugins.Index) bool {
		hasPrefix := slices.ContainsFunc(index.Columns, func(c plugins.IndexColumn) bool { return c.Prefix > 0 })
		isLimited := isWholeKey(t, index) || index.Unique && !hasPrefix && !d.HashesLongKeys || len(index.Columns) > d.MaxKeyColumns
		return isLimited && isUnfit("index "+index.Name, sqlddl.ColumnsOf(index))
	})
	t.ForeignKeys = slices.DeleteFunc(t.ForeignKeys, func(k plugins.ForeignKey) bool { return isUnfit("foreign key "+k.Name, k.Columns) })
	return found
}

// fitKeys gives a length to the columns of unique and foreign keys that have none. It never indexes a part of a value.
func (d ddl) fitKeys(t *sqlddl.Table) []plugins.Finding {
	if k := d.measureKey(t, t.Key); k.problem != "" {
		return []plugins.Finding{sqlddl.Failure(k.hint, "%s", k.problem)}
	}
	found := d.leaveOutKeys(t)
	room := make(map[string]int)
	for _, key := range wholeKeys(t) {
		k := d.measureKey(t, key)
		for _, name := range k.unbounded {
			room[name] = min(cmp.Or(room[name], maxKeyBytes), (maxKeyBytes-k.bytes)/len(k.unbounded))
		}
	}
	for i := range t.Columns {
		if c := &t.Columns[i]; room[c.Name] > 0 {
			c.Type = pick.If(c.Type == "longblob", fmt.Sprintf("varbinary(%d)", room[c.Name]), fmt.Sprintf("varchar(%d)", room[c.Name]/4))
			c.IsNarrowed = true
		}
	}
	return found
}

// fitRow moves the widest texts and bytes out of the row, until the others fit into it and into half a page.
func (d ddl) fitRow(t *sqlddl.Table) []plugins.Finding {
	keys := slices.Concat(wholeKeys(t)...)
	sizes := make([]int, len(t.Columns))
	for i := range t.Columns {
		sizes[i] = d.bytesOf(t, &t.Columns[i])
	}
	var moved []string
	for _, limit := range []struct{ bytes, longest, outside int }{{maxRowBytes, maxRowBytes, 12}, {maxInPageBytes, maxAlwaysInPage, pointerBytes}} {
		for {
			total, widest := len(t.Columns)/8+1, -1 // a bit for each NULL
			for i, c := range t.Columns {
				if sizes[i] == 0 || sizes[i] > limit.longest {
					total += limit.outside
					continue
				}
				total += sizes[i] + 2
				canMove := !c.IsGiven && strings.HasPrefix(c.Type, "var") && sizes[i] > limit.outside && !slices.Contains(keys, c.Name)
				if canMove && (widest < 0 || sizes[i] > sizes[widest]) {
					widest = i
				}
			}
			if total <= limit.bytes || widest < 0 { // the server refuses what still does not fit
				break
			}
			c := &t.Columns[widest]
			c.Type, sizes[widest], moved = pick.If(strings.HasPrefix(c.Type, "varchar"), "text", "blob"), 0, append(moved, fmt.Sprintf("%q", c.Name))
			if c.Default != "" && !d.TakesLargeLiterals {
				c.Default = pick.If(d.TakesExpressions, "("+c.Default+")", "")
			}
		}
	}
	if moved == nil {
		return nil
	}
	return []plugins.Finding{{Severity: plugins.Note, Text: "these columns become text or blob, because a row has no room for them: " + strings.Join(moved, ", ")}}
}

// fitIndexes indexes the beginnings of long values. That changes no result, because these indexes are not unique.
func (d ddl) fitIndexes(t *sqlddl.Table) (found []plugins.Finding) {
	t.Indexes = slices.DeleteFunc(t.Indexes, func(index plugins.Index) bool {
		total, isLarge, isGiven := 0, false, true
		for _, part := range index.Columns {
			c := t.Column(part.Name)
			if c.Type == "json" && !c.IsGiven {
				found = append(found, sqlddl.NotCopied("", "index "+index.Name, "the target cannot index JSON"))
				return true
			}
			size := d.bytesOf(t, c)
			total, isLarge, isGiven = total+size, isLarge || size == 0, isGiven && (c.IsGiven && t.Collation != "")
		}
		if index.Unique || index.Method != "" || isGiven || !isLarge && total <= maxKeyBytes {
			return false
		}
		share := maxKeyBytes / len(index.Columns)
		for i, part := range index.Columns {
			if size := d.bytesOf(t, t.Column(part.Name)); size == 0 || size > share {
				index.Columns[i].Prefix = min(share/4, 255)
			}
		}
		found = append(found, plugins.Finding{Severity: plugins.Note, Text: fmt.Sprintf("index %s has only the beginnings of long values", index.Name)})
		return false
	})
	return found
}

// fitIdentity keeps one identity, which counts by 1.
func (d ddl) fitIdentity(t *sqlddl.Table) (found []plugins.Finding) {
	hasOne := false
	for i := range t.Columns {
		c := &t.Columns[i]
		if c.Identity == nil {
			continue
		}
		kind := d.Parse(c.Type).Kind
		if hasOne || c.Identity.Step < 0 || kind != plugins.KindInt64 && kind != plugins.KindUint64 {
			c.Identity = nil
			found = append(found, sqlddl.Warning("", "column %q is not numbered: the target numbers one column of integers, upwards", c.Name))
			continue
		}
		if hasOne, c.NotNull = true, true; c.Identity.Step > 1 {
			found = append(found, sqlddl.Warning("", "column %q is numbered in steps of 1, not of %d", c.Name, c.Identity.Step))
		}
	}
	return found
}

func fitComments(t *sqlddl.Table) (found []plugins.Finding) {
	fit := func(comment *string, limit int, of string) {
		kept := []rune(strings.Map(func(r rune) rune { return pick.If(r > 0xffff, '?', r) }, *comment))
		if text := string(kept[:min(len(kept), limit)]); text != *comment {
			*comment = text
			found = append(found, sqlddl.Warning("", "the comment of %s is changed: the target keeps %d characters, and none of four bytes", of, limit))
		}
	}
	fit(&t.Comment, maxTableComment, "the table")
	for i := range t.Columns {
		fit(&t.Columns[i].Comment, maxColumnComment, fmt.Sprintf("column %q", t.Columns[i].Name))
	}
	return found
}

// needsLongKeys reports whether a table from another system has an index that an old row format refuses.
func (d ddl) needsLongKeys(t *sqlddl.Table) bool {
	indexed := slices.Concat(wholeKeys(t)...)
	for _, index := range t.Indexes {
		indexed = append(indexed, sqlddl.ColumnsOf(index)...)
	}
	return t.Collation == "" && slices.ContainsFunc(indexed, func(name string) bool {
		size := d.bytesOf(t, t.Column(name))
		return size == 0 || size > maxOldKeyBytes
	})
}
