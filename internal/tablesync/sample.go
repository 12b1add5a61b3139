package tablesync

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"io"
	"iter"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// sample has hashes of some rows of a target, as their source has delivered them. It shows whether another source has
// the same rows, and needs no help of the target for that.
type sample struct {
	// Columns has a hash of the name of each column that counts.
	Columns []byte `json:"columns"`
	Rows    []byte `json:"rows"`
}

// A record must fit into the 4,000 characters of a property in old metastores of Hive.
const (
	sampleRows    = 32
	sampleColumns = 48

	rowHashBytes  = 8
	nameHashBytes = 4
)

func hashOfName(c plugins.Column) []byte {
	sum := sha256.Sum256([]byte(strings.ToLower(c.Name)))
	return sum[:nameHashBytes]
}

// sampledColumns chooses the columns that count. A computed one may differ in each run, or stand for a hidden value.
// If only integers remain, none counts: all sources number their rows alike.
func sampledColumns(columns []plugins.Column, isComputed func(column int) bool) (chosen []int) {
	for i, c := range columns {
		if len(chosen) < sampleColumns && c.Constant == nil && !isComputed(i) {
			chosen = append(chosen, i)
		}
	}
	isTelling := func(i int) bool { return columns[i].Kind != plugins.KindInt64 && columns[i].Kind != plugins.KindUint64 }
	if len(chosen) < len(columns) && !slices.ContainsFunc(chosen, isTelling) {
		return nil
	}
	return chosen
}

// isSampled limits the units that carry a sample, so that the journal of a large run stays small.
func isSampled(split, sequence int) bool {
	return split < sampleRows && sequence&(sequence-1) == 0
}

// sampler hashes evenly spaced rows of a unit. The same rows give the same sample, so an unchanged table keeps its record.
type sampler struct {
	columns []int

	hashes []uint64
	step   int // between two sampled rows; 0 before the first
	next   int // the next sampled row, counted from the start of the next batch
	row    plugins.Batch
}

func (s *sampler) add(b *plugins.Batch) {
	s.step = max(s.step, 1)
	hashOf := func(row int) uint64 { return s.hashOf(b, row) }
	if hasHugeRow(b) { // a copy of that row would take as much memory again
		all := hashColumns(nil, b, s.columns)
		hashOf = func(row int) uint64 { return all[row] }
	}
	for ; s.next < b.Rows; s.next += s.step {
		if len(s.hashes) == sampleRows {
			s.thin()
		}
		s.hashes = append(s.hashes, hashOf(s.next))
	}
	s.next -= b.Rows
}

func hasHugeRow(b *plugins.Batch) bool {
	return slices.ContainsFunc(b.Columns, func(v plugins.Vector) bool { return len(v.Data) > 16*plugins.DefaultBatchBytes })
}

// hashColumns is plugins.HashRows for some columns of a batch.
func hashColumns(dst []uint64, b *plugins.Batch, columns []int) []uint64 {
	view := plugins.Batch{Rows: b.Rows}
	for _, i := range columns {
		view.Columns = append(view.Columns, b.Columns[i])
	}
	return plugins.HashRows(dst, &view)
}

// thin keeps every second row.
func (s *sampler) thin() {
	for i := range sampleRows / 2 {
		s.hashes[i] = s.hashes[2*i]
	}
	s.hashes = s.hashes[:sampleRows/2]
	s.step *= 2
}

func (s *sampler) hashOf(b *plugins.Batch, row int) uint64 {
	if s.row.Columns == nil {
		s.row = plugins.Batch{Rows: 1, Columns: make([]plugins.Vector, len(s.columns))}
	}
	for i, column := range s.columns {
		from, to := &b.Columns[column], &s.row.Columns[i]
		to.Reset(from.Kind)
		to.Text = from.Text
		to.Append(from, row)
	}
	var hash [1]uint64
	return plugins.HashRows(hash[:], &s.row)[0]
}

// seal returns the sample of the unit, and begins the next one.
func (s *sampler) seal() string {
	var rows []byte
	for _, hash := range s.hashes {
		rows = binary.BigEndian.AppendUint64(rows, hash)
	}
	*s = sampler{columns: s.columns}
	return base64.StdEncoding.EncodeToString(rows)
}

// sampleOf merges the samples of a run's units, in proportion to their rows.
func sampleOf(units iter.Seq[plugins.Manifest], columns []plugins.Column, chosen []int) (s sample) {
	weights := map[string]float64{} // how many rows each hash stands for
	for unit := range units {
		rows, _ := base64.StdEncoding.DecodeString(unit.Sample) // a damaged sample only makes weft ask for --take-over
		for hash := range slices.Chunk(rows, rowHashBytes) {
			if len(hash) == rowHashBytes {
				weights[string(hash)] += float64(unit.Counters.RowsWritten) * rowHashBytes / float64(len(rows))
			}
		}
	}
	if len(weights) == 0 || len(chosen) == 0 {
		return s
	}
	// The hash serves as the random number of a priority sample.
	rank := func(hash string) float64 { return float64(binary.BigEndian.Uint64([]byte(hash))) / weights[hash] }
	hashes := slices.SortedFunc(maps.Keys(weights), func(a, b string) int { return cmp.Compare(rank(a), rank(b)) })
	s.Rows = []byte(strings.Join(hashes[:min(len(hashes), sampleRows)], ""))
	for _, i := range chosen {
		s.Columns = append(s.Columns, hashOfName(columns[i])...)
	}
	return s
}

var errUndecided = errors.New("the time for reading the source is over")

// isMostlyIn reads a source until it has found nine in ten of the sampled rows. A zero deadline is none.
func (s sample) isMostlyIn(ctx context.Context, reader plugins.Reader, plan *job.Plan, deadline time.Time) (bool, error) {
	var columns []int
	for name := range slices.Chunk(s.Columns, nameHashBytes) {
		columns = append(columns, slices.IndexFunc(plan.Columns, func(c plugins.Column) bool { return bytes.Equal(hashOfName(c), name) }))
	}
	if len(s.Rows) == 0 || len(s.Rows)%rowHashBytes != 0 || slices.Contains(columns, -1) {
		return false, nil
	}
	missing := map[uint64]bool{}
	for hash := range slices.Chunk(s.Rows, rowHashBytes) {
		missing[binary.BigEndian.Uint64(hash)] = true
	}
	all := len(missing)
	var hashes []uint64
	for b, err := range batchesOf(ctx, reader, plan) {
		if err != nil {
			return false, err
		}
		hashes = hashColumns(hashes, b, columns)
		for _, hash := range hashes {
			delete(missing, hash)
		}
		if 10*len(missing) <= all {
			return true, nil
		}
		if !deadline.IsZero() && time.Now().After(deadline) {
			return false, errUndecided
		}
	}
	return false, nil
}

// batchesOf yields the rows of all splits of a plan. It ends after an error.
func batchesOf(ctx context.Context, reader plugins.Reader, plan *job.Plan) iter.Seq2[*plugins.Batch, error] {
	return func(yield func(*plugins.Batch, error) bool) {
		b := plugins.NewBatch(plan.Columns)
		for _, split := range plan.Splits {
			err := reader.Open(ctx, split, "")
			for err == nil {
				b.Reset(plan.Columns)
				err = reader.Read(ctx, b)
				if err == nil && !yield(b, nil) {
					return
				}
			}
			if err != io.EOF {
				yield(nil, err)
				return
			}
		}
	}
}
