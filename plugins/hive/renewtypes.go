package hive

import (
	"context"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
)

// A topic of changes cannot send its rows again, so the versions of its table must outlast a new type. The run rewrites
// the old files, and then reads its earlier rows from them. That changes the identity of each version.
//
// convertedProperty lists the versions that were intact before the rewrite. An entry has the digest of the files before,
// and the digest of the layout after. The ALTER of the table stores it, so a kill loses no version.
const convertedProperty = "weft.converted"

// syncsTopic reports whether the earlier rows of the table can come only from its own files.
func (w *writer) syncsTopic() bool {
	return w.config.sync != nil && w.config.Sync.HasLog() && !w.setup.Migration.HasAllRows
}

// rewritesFiles reports whether the run replaces old files before it reads its first row.
func (d *definition) rewritesFiles() bool { return d.Way == byRewrite || d.IsHalfRewritten }

// convertedVersions returns the next value of convertedProperty. It precedes the first replaced file.
func (w *writer) convertedVersions(ctx context.Context) (string, error) {
	names, err := w.versionNames(ctx)
	if err != nil {
		return "", err
	}
	var entries []string
	for _, name := range names {
		d := w.planned.ofVersion(name)
		record, err := w.folder.WithRecordOf(d.recordScope()).LoadRecord(ctx)
		if err != nil {
			return "", err
		}
		now, err := w.digestOf(ctx, d)
		if err != nil {
			return "", err
		}
		files := fmt.Sprintf("%x", uint64(now))
		if earlier := w.planned.convertedEntry(record.Text); earlier != "" { // no sync has succeeded since the last rewrite
			files, _, _ = strings.Cut(earlier, "-")
		}
		if namesFiles(record.Text, files) {
			entries = append(entries, files+"-"+w.layoutDigest(w.planned.Columns))
		}
	}
	return strings.Join(entries, " "), nil
}

// namesFiles reports whether an identity, or a record that has it, begins with this digest of files.
func namesFiles(text, files string) bool {
	return strings.HasPrefix(text, files+"-") || strings.Contains(text, `"identity":"`+files+"-")
}

// convertedEntry returns the entry of convertedProperty for an identity or a record; "" if it has none.
func (d *definition) convertedEntry(text string) string {
	for entry := range strings.FieldsSeq(d.Converted) {
		if files, _, _ := strings.Cut(entry, "-"); namesFiles(text, files) {
			return entry
		}
	}
	return ""
}

// hasSameRows is plugins.Version.IsWidened. The table may have got further columns, and weft may have converted its files.
func (w *writer) hasSameRows(ctx context.Context, version *definition, identity string) (bool, error) {
	files, err := w.digestOf(ctx, version)
	if err != nil {
		return false, err
	}
	if entry := w.planned.convertedEntry(identity); entry != "" {
		identity = entry
	} else if !namesFiles(identity, fmt.Sprintf("%x", uint64(files))) {
		return false, nil
	}
	willBeConverted := w.planned.Way == byRewrite && w.earlierColumns(w.planned.Before, identity) != nil
	return willBeConverted || w.earlierColumns(w.planned.Columns, identity) != nil, nil
}

// earlierColumns returns the first of some columns whose layoutDigest a text has; nil if there are none. The lines of a
// text file must have all.
func (w *writer) earlierColumns(columns []metastore.Column, text string) []metastore.Column {
	for n := len(columns); n > 0; n-- {
		if strings.Contains(text, "-"+w.layoutDigest(columns[:n])) {
			return columns[:n]
		}
		if w.planned.isText() {
			break
		}
	}
	return nil
}

func (d *definition) isText() bool { return d.Format.FileType == text }

// storedColumns returns the columns that the files of a version have while the run reads them.
func (w *writer) storedColumns(record string) []metastore.Column {
	all := w.planned.Columns
	if unchanged := w.earlierColumns(all, record); unchanged != nil {
		return unchanged
	}
	if converted := w.earlierColumns(all, w.planned.convertedEntry(record)); converted != nil {
		return converted
	}
	return all
}
