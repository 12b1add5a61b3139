package filetarget

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/upgrade"
)

// The record of a folder is in that folder, so that it is moved, restored and removed together with the rows. It has three forms:
//
//	.weft-synced-HASH                             a file that contains the record
//	.weft-synced-HASH.REVISION.DIGEST.1of3.TEXT   empty files whose names contain its pieces
//	.weft-synced-HASH.d/.record                   a hidden file in a hidden folder
//
// The command hadoop fs -cat 'dir/*' also prints hidden files. So text files in Hadoop get the second form. Its newest
// complete revision counts. The first form counts if both exist, because a writer removes it last.
//
// The pattern dir/* of DuckDB also matches hidden files, but no folders. So Parquet files outside of Hive get the third form.
// So do the stamps of a local folder, which each nightly append leaves. The first form counts here too, for the same reason.

// recordFolderSuffix ends the name of the folder of the third form.
const recordFolderSuffix = ".d"

// inRecordFolder returns the file of the third form, and its former name.
func inRecordFolder(name string) (file, former string) {
	return path.Join(name+recordFolderSuffix, ".record"), path.Join(name+recordFolderSuffix, upgrade.VisibleRecordFile)
}

// pieceBytes keeps a name below the usual limit of 255 bytes.
const pieceBytes = 180

var pieceName = lazyregexp.New(`^(\.weft-synced-[0-9a-f]{16})\.((\d+)\.[0-9a-f]+)\.(\d+)of(\d+)\.([\w-]+)$`)

// A name has the alphabet of Base64 for URLs, and no padding. Spark takes a name with = for a partition.
var (
	toNameAlphabet   = strings.NewReplacer("+", "-", "/", "_", "=", "")
	fromNameAlphabet = strings.NewReplacer("-", "+", "_", "/")
)

// recordPiece is one empty file of a record.
type recordPiece struct {
	name string
	// version has the revision and the digest. Two writers may choose the same revision.
	version                 string
	revision, number, count int
	text                    string
}

// recordOfFile returns the name of the record to which a file of either form belongs.
func recordOfFile(name string) string {
	if m := pieceName().FindStringSubmatch(name); m != nil {
		return m[1]
	}
	return name
}

// mayHavePieces reports whether the record is in Hadoop, and in the same folder as the rows.
func (t *Target) mayHavePieces() bool {
	return (t.store != nil || t.isInHadoop()) && t.SyncScope == "" && t.Partition == ""
}

// listPieces returns the pieces of a record in their order, and the newest revision first.
func (t *Target) listPieces(ctx context.Context, record string) (pieces []recordPiece, _ error) {
	if !t.mayHavePieces() {
		return nil, nil
	}
	dir, base := path.Dir(record), path.Base(record)
	entries, err := t.fs.List(ctx, dir)
	for _, e := range entries {
		m := pieceName().FindStringSubmatch(e.Name)
		if m == nil || m[1] != base {
			continue
		}
		p := recordPiece{name: path.Join(dir, e.Name), version: m[2], text: m[6]}
		p.revision, _ = strconv.Atoi(m[3]) // the pattern allows only digits
		p.number, _ = strconv.Atoi(m[4])
		p.count, _ = strconv.Atoi(m[5])
		pieces = append(pieces, p)
	}
	slices.SortFunc(pieces, func(a, b recordPiece) int {
		return cmp.Or(cmp.Compare(b.revision, a.revision), cmp.Compare(a.version, b.version), cmp.Compare(a.number, b.number))
	})
	return pieces, ignoreMissing(err)
}

// joinPieces returns the newest complete record; "" if there is none.
func joinPieces(pieces []recordPiece) (text string, _ error) {
	found := map[string][]string{}
	for _, p := range pieces {
		found[p.version] = append(found[p.version], p.text)
		if len(found[p.version]) != p.count {
			continue
		}
		packed := fromNameAlphabet.Replace(strings.Join(found[p.version], ""))
		padding := strings.Repeat("=", (4-len(packed)%4)%4)
		if err := ledger.Unpack(packed+padding, &text); err != nil {
			return "", fmt.Errorf("the name of %s is damaged: %w", p.name, err)
		}
		return text, nil
	}
	return "", nil
}

// readRecord returns "" for a missing record.
func (t *Target) readRecord(ctx context.Context, name string) (string, error) {
	data, err := fsys.ReadFile(ctx, t.fs, name, recordLimitBytes)
	if !errors.Is(err, errNotExist) {
		return string(data), err
	}
	pieces, err := t.listPieces(ctx, name)
	if err != nil {
		return "", err
	}
	if len(pieces) > 0 {
		return joinPieces(pieces)
	}
	var others []string
	if !t.RecordsAreFiles {
		file, former := inRecordFolder(name)
		others = append(others, file, former, file+partSuffix)
	}
	if !t.isInHadoop() { // some file servers replace a file in two steps, and a run may have died between them
		others = append(others, name+partSuffix)
	}
	for _, other := range others {
		if data, err = fsys.ReadFile(ctx, t.fs, other, recordLimitBytes); !errors.Is(err, errNotExist) {
			return string(data), err
		}
	}
	return "", nil
}

// writeRecord leaves the old record or the new one if it is interrupted.
func (t *Target) writeRecord(ctx context.Context, name, text string) error {
	extension := path.Ext(cmp.Or(t.Single.Name, t.Extension))
	isLocalFolder := t.store == nil && !t.isInHadoop() && !t.isFileServer() && t.Single.Name == ""
	hasOnlyStamps := strings.HasPrefix(text, "[")
	if (extension == ".parquet" || isLocalFolder && hasOnlyStamps) && !t.RecordsAreFiles {
		return t.writeRecordInFolder(ctx, name, text)
	}
	if extension == ".orc" || extension == ".parquet" || !t.mayHavePieces() {
		return t.publisher().writeWhole(ctx, name, []byte(text))
	}
	old, err := t.listPieces(ctx, name)
	if err != nil {
		return err
	}
	revision := 1
	if len(old) > 0 {
		revision = old[0].revision + 1
	}
	packed, err := ledger.Pack(text)
	if err != nil {
		return err
	}
	texts := slices.Collect(slices.Chunk([]byte(toNameAlphabet.Replace(packed)), pieceBytes))
	for i, piece := range texts {
		file := fmt.Sprintf("%s.%d.%.8s.%dof%d.%s", name, revision, ledger.Digest(text), i+1, len(texts), piece)
		if err := t.createEmpty(ctx, file); err != nil {
			return err
		}
	}
	return t.removeRecordFiles(ctx, name, old)
}

func (t *Target) writeRecordInFolder(ctx context.Context, name, text string) error {
	if t.store == nil {
		if err := fsys.MkdirForWriters(ctx, t.fs, name+recordFolderSuffix); err != nil && !errors.Is(err, errExist) {
			return err
		}
	}
	file, former := inRecordFolder(name)
	if err := t.publisher().writeWhole(ctx, file, []byte(text)); err != nil {
		return err
	}
	if err := ignoreMissing(t.fs.Remove(ctx, former)); err != nil {
		return err
	}
	old, err := t.listPieces(ctx, name) // of text files that the folder had before
	if err != nil {
		return err
	}
	return t.removeRecordFiles(ctx, name, old)
}

func (t *Target) createEmpty(ctx context.Context, name string) error {
	if t.store != nil {
		return t.publisher().writeWhole(ctx, name, nil)
	}
	file, err := t.fs.Create(ctx, name, filePerm)
	if err != nil {
		return err
	}
	return file.Close()
}

// removeRecordFiles begins with the oldest piece, so that an interruption brings no earlier record back.
func (t *Target) removeRecordFiles(ctx context.Context, name string, pieces []recordPiece) error {
	for _, p := range slices.Backward(pieces) {
		if err := ignoreMissing(t.fs.Remove(ctx, p.name)); err != nil {
			return err
		}
	}
	return ignoreMissing(t.fs.Remove(ctx, name))
}
