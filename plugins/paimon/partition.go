package paimon

import (
	"bytes"
	"cmp"
	"fmt"
	"math"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// place is one bucket of one partition. The partition is its stored BinaryRow.
type place struct {
	partition string
	bucket    int
}

func comparePlaces(a, b place) int {
	return cmp.Or(cmp.Compare(a.partition, b.partition), cmp.Compare(a.bucket, b.bucket))
}

// hasLegacyNames reports whether folders have the values as Java's toString spells them. A date is then a number of days.
func (l *layout) hasLegacyNames() bool { return l.is("partition.legacy-name", "true") }

// checkPartitionTypes refuses the types whose folders weft cannot name.
func (l *layout) checkPartitionTypes() error {
	for _, f := range pick.At(l.Fields, l.partition.columns) {
		c := f.Type.declared()
		if !canBeKey(f.Type) || c.Kind == plugins.KindBytes || c.Kind == plugins.KindTime || c.Kind == plugins.KindTimestamp && !l.hasLegacyNames() {
			return fault.Fatal(plugins.ReasonSchema, "partition by a text, a number or a date",
				"the partition key %q is a %s, whose folders weft cannot name", f.Name, f.Type)
		}
	}
	return nil
}

// partitionName returns a path such as dt=2026-03-01/city=Bonn; "" in a table without partitions.
func (l *layout) partitionName(partition string) (string, error) {
	values, err := l.partition.decode([]byte(partition))
	var names []string
	for i := range values {
		f := l.Fields[l.partition.columns[i]]
		text := l.spellPartition(f, &values[i])
		if !strings.ContainsFunc(text, func(r rune) bool { return !isSpaceInJava(r) }) {
			text = l.option("partition.default-name", "__DEFAULT_PARTITION__")
		}
		names = append(names, escapeName(f.Name)+"="+escapeName(text))
	}
	return strings.Join(names, "/"), err
}

func isSpaceInJava(r rune) bool {
	return 0x1c <= r && r <= 0x1f || unicode.IsSpace(r) && !slices.Contains([]rune{0x85, 0xa0, 0x2007, 0x202f}, r)
}

// spellPartition returns "" for NULL.
func (l *layout) spellPartition(f field, v *plugins.Vector) string {
	switch {
	case v.IsNull(0):
		return ""
	case v.InData():
		return string(v.Bytes(0))
	case v.Kind == plugins.KindBool:
		return strconv.FormatBool(v.Ints[0] != 0)
	case v.Kind == plugins.KindDate && !l.hasLegacyNames():
		return time.UnixMicro(v.Ints[0] * lake.MicrosPerDay).UTC().Format(time.DateOnly)
	case !hasClock(v.Kind):
		return strconv.FormatInt(v.Ints[0], 10)
	}
	moment := time.UnixMicro(v.Ints[0]).UTC()
	switch {
	case !l.hasLegacyNames():
		whole, fraction, _ := strings.Cut(moment.Format("2006-01-02 15:04:05.000000"), ".")
		digits := max(f.Type.declared().Scale, len(strings.TrimRight(fraction, "0")))
		return strings.TrimSuffix(whole+"."+fraction[:digits], ".")
	case v.Ints[0]%60_000_000 == 0:
		return moment.Format("2006-01-02T15:04")
	case v.Ints[0]%1_000_000 == 0:
		return moment.Format("2006-01-02T15:04:05")
	case v.Ints[0]%1000 == 0:
		return moment.Format("2006-01-02T15:04:05.000")
	}
	return moment.Format("2006-01-02T15:04:05.000000")
}

func escapeName(text string) string {
	var name []byte
	for _, char := range []byte(text) {
		if char < ' ' || strings.IndexByte("\"#%'*/:=?\\\x7f{}[]^", char) >= 0 {
			name = fmt.Appendf(name, "%%%02X", char)
		} else {
			name = append(name, char)
		}
	}
	return string(name)
}

// folderOf returns the path of a bucket within the table.
func (l *layout) folderOf(p place) (string, error) {
	name, err := l.partitionName(p.partition)
	return path.Join(l.option("data-file.path-directory", ""), name, fmt.Sprint("bucket-", p.bucket)), err
}

// scope selects partitions.
type scope func(partition string) bool

func allPartitions(string) bool { return true }

// scopeOf selects the partitions of a part, or all of them for an empty one.
func (l *layout) scopeOf(part plugins.Part) (scope, error) {
	values, err := l.valuesOfPart(part)
	return l.selecting(func(column int, v *plugins.Vector) bool {
		want, isGiven := values[column]
		return !isGiven || !v.IsNull(0) && isEqual(v, 0, want, 0)
	}), err
}

// selecting returns the scope of the partitions whose values all pass a test. A damaged partition is in it, so that its files fail.
func (l *layout) selecting(passes func(column int, v *plugins.Vector) bool) scope {
	return func(partition string) bool {
		values, _ := l.partition.decode([]byte(partition))
		for i := range values {
			if !passes(l.partition.columns[i], &values[i]) {
				return false
			}
		}
		return true
	}
}

// valuesOfPart returns the one value that a part gives some partition keys, by the indexes of their fields.
func (l *layout) valuesOfPart(part plugins.Part) (_ map[int]*plugins.Vector, err error) {
	values := map[int]*plugins.Vector{}
	for _, v := range part {
		at := indexOfName(l.Fields, v.Column)
		i := slices.Index(l.partition.columns, at)
		if i < 0 {
			return nil, fault.Fatal(plugins.ReasonConfig, "load a new table, because Paimon cannot change the partition keys",
				"the table is not partitioned by %q, so its files mix the rows of %s with others", v.Column, part)
		}
		column := l.partition.types[i].Value
		column.Name = v.Column
		if values[at], err = v.In(column); err != nil {
			return nil, err
		}
	}
	return values, nil
}

// scopeOfFilter selects the partitions in which a row may pass the filter of a job.
func (l *layout) scopeOfFilter(setup plugins.Setup) scope {
	filter, hasFilter := setup.Transform.(plugins.Comparer)
	if !hasFilter {
		return allPartitions
	}
	comparisons := filter.Comparisons()
	return l.selecting(func(column int, v *plugins.Vector) bool {
		t := l.partition.types[slices.Index(l.partition.columns, column)]
		return !slices.ContainsFunc(comparisons, func(c plugins.Comparison) bool {
			return c.Column == l.Fields[column].Name && (v.IsNull(0) || !mayPass(c, t, lake.AppendValue([]byte{}, t, v, 0), setup.Zone))
		})
	})
}

func mayPass(c plugins.Comparison, t *hivetype.Type, value []byte, zone *time.Location) bool {
	return slices.ContainsFunc(c.Values, func(constant plugins.Constant) bool {
		other := lake.StoredForm(t, constant, zone)
		if other == nil {
			return true
		}
		order := lake.CompareValues(t, value, other)
		return order == 0 || c.Operator == plugins.AtLeast && order > 0 || c.Operator == plugins.AtMost && order < 0
	})
}

// isEqual compares two values of one kind. NULL equals NULL.
func isEqual(a *plugins.Vector, i int, b *plugins.Vector, j int) bool {
	switch {
	case a.IsNull(i) || b.IsNull(j):
		return a.IsNull(i) == b.IsNull(j)
	case a.InData():
		return bytes.Equal(a.Bytes(i), b.Bytes(j))
	case lake.IsFloat(a.Kind):
		return math.Float64bits(a.Floats[i]) == math.Float64bits(b.Floats[j])
	}
	return a.Ints[i] == b.Ints[j]
}
