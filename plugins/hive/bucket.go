package hive

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"math/bits"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/plugins"
)

// bucketing is the CLUSTERED BY of a table or partition; zero if it has none. It is stored in plans.
type bucketing struct {
	Count int `json:"count"`
	// Columns are names with commas between them.
	Columns string `json:"columns"`
	// IsMurmur says that the hash is that of Hive 3 (bucketing_version 2), and not Java's hashCode.
	IsMurmur bool `json:"murmur"`
}

func bucketingOf(t *metastore.Table, s metastore.Storage) bucketing {
	if s.Buckets <= 0 || len(s.BucketColumns()) == 0 {
		return bucketing{}
	}
	return bucketing{Count: int(s.Buckets), Columns: strings.Join(s.BucketColumns(), ","), IsMurmur: t.Parameters["bucketing_version"] == "2"}
}

// checkBuckets returns why weft cannot put rows into the buckets where queries look for them.
func (w *writer) checkBuckets(t *metastore.Table, f format) error {
	b := bucketingOf(t, t.Storage)
	switch {
	case t.Parameters["spark.sql.sources.schema.numBuckets"] != "":
		return errors.New("it has the buckets of Spark")
	case b.Count == 0:
		return nil
	case t.Storage.IsSorted():
		return errors.New("its buckets are sorted, and weft does not sort rows")
	case b.Count > mostGroups:
		return fmt.Errorf("it has more than %d buckets", mostGroups)
	case f.Rows == csvRows, !f.isTyped() && w.config.OnDelimiter == "replace":
		return errors.New("it has buckets, and OpenCSVSerde or onDelimiter would change the values that decide them")
	}
	_, err := newBucketer(b, t.Storage.Columns, nil)
	return err
}

// bucketer finds the bucket of each row as Hive does (ObjectInspectorUtils.getBucketNumber).
type bucketer struct {
	bucketing
	keys []bucketKey
	// prefixes has the beginning of the file names of each bucket. Hive takes the bucket from there.
	prefixes []string
	parsed   plugins.Vector
}

// bucketKey is a column of CLUSTERED BY.
type bucketKey struct {
	plugins.Column
	// at is its place in a batch; -1 if it only gets NULL.
	at     int
	isChar bool
}

func newBucketer(b bucketing, columns, written []metastore.Column) (*bucketer, error) {
	result := &bucketer{bucketing: b}
	for name := range strings.SplitSeq(b.Columns, ",") {
		at := indexOf(columns, name)
		if at < 0 {
			return nil, fmt.Errorf("its bucket column %q does not exist", name)
		}
		c, err := columnOf(columns[at])
		if err != nil || !slices.Contains([]plugins.Kind{plugins.KindInt64, plugins.KindString, plugins.KindDate, plugins.KindBool}, c.Kind) {
			return nil, fmt.Errorf("its bucket column %q has the type %s; weft computes buckets of integers, texts, dates and booleans", name, columns[at].Type)
		}
		result.keys = append(result.keys, bucketKey{Column: c, at: indexOf(written, name), isChar: hivetype.IsChar(c)})
	}
	for bucket := range b.Count {
		result.prefixes = append(result.prefixes, fmt.Sprintf("%06d_0_", bucket))
	}
	return result, nil
}

// prefix returns how the name of a row's file begins.
func (b *bucketer) prefix(batch *plugins.Batch, row int) (string, error) {
	var hash uint32
	for i := range b.keys {
		key := &b.keys[i]
		if hash *= 31; key.at < 0 {
			continue
		}
		switch v := &batch.Columns[key.at]; {
		case v.IsNull(row):
		case key.Kind == plugins.KindString:
			hash += b.hashText(key, v.Bytes(row))
		case v.Text:
			b.parsed.Reset(v.Kind)
			if err := plugins.ParseText(&b.parsed, v.Bytes(row)); err != nil {
				return "", fmt.Errorf("column %q: %w", key.Name, err)
			}
			hash += b.hashNumber(key, b.parsed.Ints[0])
		default:
			hash += b.hashNumber(key, v.Ints[row])
		}
	}
	return b.prefixes[int(hash&math.MaxInt32)%b.Count], nil
}

func (b *bucketer) hashNumber(key *bucketKey, x int64) uint32 {
	const dateBytes = 4
	switch size := cmp.Or(key.Length, dateBytes); {
	case b.IsMurmur && key.Kind != plugins.KindBool && size > 1:
		var encoded [8]byte
		binary.BigEndian.PutUint64(encoded[:], uint64(x))
		return murmur32(encoded[8-size:])
	case size == 8:
		return uint32(x ^ x>>32)
	}
	return uint32(x)
}

func (b *bucketer) hashText(key *bucketKey, value []byte) (hash uint32) {
	if key.Length > 0 { // CHAR or VARCHAR: Hive cuts what a text file holds beyond the length
		end := 0
		for n := 0; n < key.Length && end < len(value); n++ {
			_, size := utf8.DecodeRune(value[end:])
			end += size
		}
		value, hash = value[:end], 1
	}
	if key.isChar {
		value = bytes.TrimRight(value, " ")
	}
	if b.IsMurmur {
		return murmur32(value)
	}
	for _, c := range value {
		hash = 31*hash + uint32(int8(c))
	}
	return hash
}

// murmur32 is Hive's MurmurHash3 of 32 bits. Unlike the original, it takes the last bytes as signed.
func murmur32(p []byte) uint32 {
	const seed = 104729
	scramble := func(k uint32) uint32 { return bits.RotateLeft32(k*0xcc9e2d51, 15) * 0x1b873593 }
	hash, size := uint32(seed), uint32(len(p))
	for ; len(p) >= 4; p = p[4:] {
		hash = bits.RotateLeft32(hash^scramble(binary.LittleEndian.Uint32(p)), 13)*5 + 0xe6546b64
	}
	var last uint32
	for i, c := range p {
		last ^= uint32(int8(c)) << (8 * i)
	}
	hash ^= scramble(last) ^ size
	hash = (hash ^ hash>>16) * 0x85ebca6b
	hash = (hash ^ hash>>13) * 0xc2b2ae35
	return hash ^ hash>>16
}
