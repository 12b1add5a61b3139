package plan

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/weft-hadoop/weft/internal/abilities"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/spill"
	"github.com/weft-hadoop/weft/plugins"
)

// keyScan reads the keys of a plan's rows, as the target will compare them.
type keyScan struct {
	reader plugins.Reader
	plan   *job.Plan
	key    upsertKey
	zone   string
	// lastOfSplit says that only the last row of a key in each split counts.
	lastOfSplit bool
}

// duplicates is the result of a keyScan.
type duplicates struct {
	// repeats is the number of rows less that of keys. conflicts does not count rows that are equal in all columns.
	repeats, conflicts int
	example            string // a key that repeats, for people
	isPartial          bool   // not all rows were read
}

// findDuplicates reads until the deadline. It returns errExport for a source that would have to copy its rows first.
func (s keyScan) findDuplicates(ctx context.Context, deadline time.Time) (found duplicates, err error) {
	if exporter := abilities.OfReader(s.reader).Exporter; exporter != nil {
		if _, err := exporter.Export(ctx, s.plan.Splits, func(string) error { return errExport }); err != nil {
			return found, err
		}
	}
	var seen spill.Groups // the hashes of the rows of each key
	defer job.Close("the file of keys", &seen, &err)
	if found.isPartial, err = s.collect(ctx, &seen, deadline); err != nil {
		return found, err
	}
	err = seen.Each(func(key string, rows []string) error {
		hashes := s.hashesOf(rows)
		if len(hashes) > 1 && found.conflicts == 0 {
			found.example = s.describeKey(key)
		}
		slices.Sort(hashes)
		found.repeats += len(hashes) - 1
		found.conflicts += len(slices.Compact(hashes)) - 1
		return nil
	})
	return found, err
}

// hashBytes is the length of the hash with which a collected row begins. The id of its split follows.
const hashBytes = 8

// hashesOf returns the hashes of those rows of one key that count. It reuses the slice.
func (s keyScan) hashesOf(rows []string) []string {
	hashes := rows[:0]
	for i, row := range rows {
		isSuperseded := s.lastOfSplit && i+1 < len(rows) && rows[i+1][hashBytes:] == row[hashBytes:]
		if !isSuperseded {
			hashes = append(hashes, row[:hashBytes])
		}
	}
	return hashes
}

// collect adds each row under its key. It leaves out rows whose key is NULL or does not fit the target.
func (s keyScan) collect(ctx context.Context, seen *spill.Groups, deadline time.Time) (isPartial bool, _ error) {
	zone, err := time.LoadLocation(s.zone)
	if err != nil {
		return false, err
	}
	converters := make([]*plugins.Converter, len(s.key.columns))
	for n, i := range s.key.columns {
		if converters[n], err = plugins.NewConverter(s.plan.Columns[i], s.plan.Target[i], zone); err != nil {
			return false, err
		}
	}
	var hashes []uint64
	var refused plugins.Refusals
	var text, hash []byte
	b := plugins.NewBatch(s.plan.Columns)
	for _, split := range s.plan.Splits {
		if err := s.reader.Open(ctx, split, ""); err != nil {
			return false, err
		}
		for {
			if time.Now().After(deadline) {
				return true, nil
			}
			b.Reset(s.plan.Columns)
			if err := s.reader.Read(ctx, b); err == io.EOF {
				break
			} else if err != nil {
				return false, err
			}
			hashes = plugins.HashRows(hashes, b)
			refused.Reset(b.Rows)
			for n, i := range s.key.columns {
				converters[n].Convert(&b.Columns[i], &refused)
			}
			var joined *plugins.Vector
			if s.key.join != nil {
				joined = s.key.join(b, &refused)
			}
			for row := range b.Rows {
				if refused.Has(row) || slices.ContainsFunc(s.key.columns, func(i int) bool { return b.Columns[i].IsNull(row) }) {
					continue
				}
				if joined != nil {
					text = append(text[:0], joined.Bytes(row)...)
				} else {
					text = s.appendKey(text[:0], b, row)
				}
				hash = binary.BigEndian.AppendUint64(hash[:0], hashes[row])
				hash = binary.AppendUvarint(hash, uint64(split.ID))
				if err := seen.Add(text, hash); err != nil {
					return false, err
				}
			}
		}
	}
	return false, nil
}

// endOfValue is in no text of UTF-8.
const endOfValue = "\xff"

// appendKey appends bytes that are equal for keys that the target takes for equal.
func (s keyScan) appendKey(dst []byte, b *plugins.Batch, row int) []byte {
	for _, i := range s.key.columns {
		start := len(dst)
		dst = plugins.AppendText(dst, &b.Columns[i], row, s.plan.Target[i].Scale)
		if slices.Contains(s.key.caseless, i) {
			dst = append(dst[:start], foldText(dst[start:])...)
		} else if s.plan.Target[i].Kind == plugins.KindDecimal && bytes.IndexByte(dst[start:], '.') >= 0 {
			dst = bytes.TrimSuffix(bytes.TrimRight(dst, "0"), []byte("."))
		}
		dst = append(dst, endOfValue...)
	}
	return dst
}

// foldText removes what a collation that ignores case may ignore: case, accents and trailing spaces.
func foldText(text []byte) []byte {
	return bytes.Map(func(r rune) rune {
		if r >= '\u0300' && r <= '\u036f' { // the combining accents
			return -1
		}
		return unicode.ToLower(r)
	}, norm.NFD.Bytes(bytes.TrimRight(text, " ")))
}

func (s keyScan) describeKey(key string) string {
	if s.key.join != nil {
		return fmt.Sprintf("%.100q", key)
	}
	values := strings.Split(key, endOfValue)[:len(s.key.columns)]
	for n, i := range s.key.columns {
		values[n] = fmt.Sprintf("%s = %.60q", s.plan.Columns[i].Name, values[n])
	}
	return strings.Join(values, ", ")
}
