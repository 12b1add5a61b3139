package metastore

import (
	"context"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Partition is a partition of a table.
type Partition struct {
	// Values has one value for each partition key of the table.
	Values []string
	// Storage is the place and the format of its files. AddPartitions uses only the location
	// and takes the rest from the table.
	Storage Storage
	// Parameters are statistics and settings.
	Parameters map[string]string

	raw thrift.Struct
}

// The numbers of the fields of Partition.
const (
	partValues, partDatabase, partTable, partCreated       = 1, 2, 3, 4
	partStorage, partParameters                      int16 = 6, 7
)

func partitionOf(s thrift.Struct) *Partition {
	return &Partition{Values: s.Strings(partValues), Storage: storageOf(s.Struct(partStorage)),
		Parameters: s.StringMap(partParameters), raw: s}
}

func (p *Partition) encode(t *Table) thrift.Struct {
	raw, storage := p.raw, p.Storage
	if raw == nil {
		raw = thrift.Struct{{ID: partCreated, Value: int32(time.Now().Unix())}}
		storage = t.Storage
		storage.Location = p.Storage.Location
	}
	return raw.With(partValues, thrift.Strings(p.Values...)).With(partDatabase, t.Database).With(partTable, t.Name).
		With(partStorage, storage.encode()).With(partParameters, thrift.StringMap(p.Parameters))
}

// PartitionAt returns a new partition with its files in a folder.
func PartitionAt(location string, values ...string) *Partition {
	return &Partition{Values: values, Storage: Storage{Location: location}}
}

// AddPartitions adds partitions to a table that Table or EnsureTable has returned. It does
// not change partitions that exist already.
func (c *Client) AddPartitions(ctx context.Context, t *Table, partitions ...*Partition) error {
	_, err := c.addPartitions(ctx, t, partitions, false)
	return err
}

// EnsurePartitions is AddPartitions followed by Partitions. For one partition with a plain name, the answer of the first
// call is enough. Other names are read back, because the database of the metastore may lack their characters.
func (c *Client) EnsurePartitions(ctx context.Context, t *Table, partitions ...*Partition) (map[string]*Partition, error) {
	var names []string
	for _, p := range partitions {
		names = append(names, Directory(t.PartitionKeys, p.Values))
	}
	isOnePlain := len(names) == 1 && plainName().MatchString(names[0])
	added, err := c.addPartitions(ctx, t, partitions, isOnePlain)
	if err != nil {
		return nil, err
	}
	if isOnePlain && len(added) == 1 {
		p := partitionOf(added[0])
		return map[string]*Partition{names[0]: p}, c.noteJSONRules(ctx, &p.Storage)
	}
	return c.Partitions(ctx, t, names)
}

// addPartitions returns the new partitions only if wantsResult is set.
func (c *Client) addPartitions(ctx context.Context, t *Table, partitions []*Partition, wantsResult bool) ([]thrift.Struct, error) {
	list := thrift.Structs()
	for _, p := range partitions {
		if len(p.Values) != len(t.PartitionKeys) {
			return nil, fmt.Errorf("add partition (%s) to %s: the table has %d partition keys", strings.Join(p.Values, ", "), t, len(t.PartitionKeys))
		}
		list.Items = append(list.Items, p.encode(t))
	}
	// Field 4: skip existing partitions. Field 5: return the added ones.
	request := thrift.Struct{{ID: 1, Value: t.Database}, {ID: 2, Value: t.Name}, {ID: 3, Value: list},
		{ID: 4, Value: true}, {ID: 5, Value: wantsResult}}
	m := method{"add_partitions_req", []string{invalidObject, alreadyExists, metaException}}
	r, err := c.callWithin(ctx, c.timeFor(len(partitions)), fmt.Sprintf("add %d partitions to %s", len(partitions), t), m, thrift.Struct{{ID: 1, Value: request}})
	return r.Struct(0).Structs(1), err
}

// Partition returns the partition with these values. The error wraps ErrNotFound if there is
// none.
func (c *Client) Partition(ctx context.Context, database, table string, values ...string) (*Partition, error) {
	m := method{"get_partition", []string{metaException, noSuchObject}}
	r, err := c.call(ctx, fmt.Sprintf("get partition (%s) of %s.%s", strings.Join(values, ", "), database, table), m,
		thrift.Struct{{ID: 1, Value: database}, {ID: 2, Value: table}, {ID: 3, Value: thrift.Strings(values...)}})
	if err != nil {
		return nil, err
	}
	p := partitionOf(r.Struct(0))
	return p, c.noteJSONRules(ctx, &p.Storage)
}

// DropPartition drops a partition, which may be missing. Its files stay.
func (c *Client) DropPartition(ctx context.Context, t *Table, p *Partition) error {
	m := method{"drop_partition", []string{noSuchObject, metaException}}
	_, err := c.call(ctx, fmt.Sprintf("drop partition (%s) of %s", strings.Join(p.Values, ", "), t), m,
		thrift.Struct{{ID: 1, Value: t.Database}, {ID: 2, Value: t.Name}, {ID: 3, Value: thrift.Strings(p.Values...)}, {ID: 4, Value: false}})
	if errors.Is(err, ErrNotFound) {
		return nil
	}
	return err
}

// PartitionNames returns the Directory of each partition of a table.
func (c *Client) PartitionNames(ctx context.Context, t *Table) ([]string, error) {
	r, err := c.call(ctx, "list the partitions of "+t.String(), method{name: "get_partition_names"},
		thrift.Struct{{ID: 1, Value: t.Database}, {ID: 2, Value: t.Name}, {ID: 3, Value: int16(-1)}})
	// The first exception is MetaException before Hive 3, and NoSuchObjectException since. Vendors mix these releases.
	if r.Has(1) {
		if _, missing := c.Table(ctx, t.Database, t.Name); errors.Is(missing, ErrNotFound) {
			return nil, missing
		}
	}
	return r.Strings(0), err
}

// PartitionsPerCall is how many partitions a server handles within the time limit of one call.
const PartitionsPerCall = 100

// timeFor returns the time limit of a call that changes partitions.
func (c *Client) timeFor(partitions int) time.Duration {
	return c.o.CallTimeout * time.Duration(1+partitions/PartitionsPerCall)
}

// Partitions returns those of the named partitions that exist, by their Directory. Partitions share
// equal lists of columns: replace such a list instead of changing it.
func (c *Client) Partitions(ctx context.Context, t *Table, names []string) (map[string]*Partition, error) {
	// The server spells the name again from its values, and releases differ in what they escape.
	if len(names) == 1 && plainName().MatchString(names[0]) {
		found, err := c.onePartition(ctx, t, names[0])
		if !errors.Is(err, errUnsureSpelling) {
			return found, err
		}
	}
	m := method{"get_partitions_by_names", []string{metaException, noSuchObject, invalidObject}}
	found := make(map[string]*Partition, len(names))
	previous := t.Storage
	for some := range slices.Chunk(names, PartitionsPerCall) {
		r, err := c.call(ctx, fmt.Sprintf("get %d partitions of %s", len(some), t), m,
			thrift.Struct{{ID: 1, Value: t.Database}, {ID: 2, Value: t.Name}, {ID: 3, Value: thrift.Strings(some...)}})
		if err != nil {
			return nil, err
		}
		for _, s := range r.Structs(0) {
			p := partitionOf(s)
			if err := p.checkValues(t); err != nil {
				return nil, err
			}
			if err := c.noteJSONRules(ctx, &p.Storage); err != nil {
				return nil, err
			}
			if p.Storage.shareColumns(previous) {
				p.raw = p.raw.With(partStorage, p.Storage.raw)
			}
			previous = p.Storage
			found[Directory(t.PartitionKeys, p.Values)] = p
		}
	}
	return found, nil
}

var plainName = lazyregexp.New(`^\w+=[\w.-]+(/\w+=[\w.-]+)*$`)

// errUnsureSpelling says that get_partition may have found a partition whose values differ in case. That happens if the
// database of the metastore ignores case. The answer has the values of the request, so only its location shows the stored ones.
var errUnsureSpelling = errors.New("the partition may have another spelling")

// otherSpellingText is how Hive 4 refuses such a partition.
const otherSpellingText = "but metastore is returning a partition with name"

// onePartition is Partitions for one name. For a list of names the server writes about ten SQL statements, which its
// database must compile each time. For one partition it has prepared statements.
func (c *Client) onePartition(ctx context.Context, t *Table, name string) (map[string]*Partition, error) {
	p, err := c.Partition(ctx, t.Database, t.Name, ValuesOf(name)...)
	if errors.Is(err, ErrNotFound) {
		return map[string]*Partition{}, nil
	}
	if err != nil {
		return nil, err
	}
	if err := p.checkValues(t); err != nil {
		return nil, err
	}
	hasLetters := strings.ContainsFunc(strings.Join(p.Values, ""), unicode.IsLetter)
	if hasLetters && !strings.Contains(p.Storage.Location+"/", "/"+name+"/") {
		return nil, errUnsureSpelling
	}
	return map[string]*Partition{Directory(t.PartitionKeys, p.Values): p}, nil
}

func (p *Partition) checkValues(t *Table) error {
	if len(p.Values) != len(t.PartitionKeys) {
		return fmt.Errorf("partition %q of %s: the table has %d partition keys", p.Values, t, len(t.PartitionKeys))
	}
	return nil
}

// AlterPartitions replaces the partitions that have the same values, in one transaction. Get them
// with Partitions and change their fields.
func (c *Client) AlterPartitions(ctx context.Context, t *Table, partitions ...*Partition) error {
	list := thrift.Structs()
	for _, p := range partitions {
		list.Items = append(list.Items, p.encode(t))
	}
	m := method{"alter_partitions_with_environment_context", []string{invalidOperation, metaException}}
	op := fmt.Sprintf("alter %d partitions of %s", len(partitions), t)
	args := thrift.Struct{{ID: 1, Value: t.Database}, {ID: 2, Value: t.Name}, {ID: 3, Value: list}}
	_, err := c.callWithin(ctx, c.timeFor(len(partitions)), op, m, args.With(4, keepStatistics()))
	if lacksMethod(err) { // before Hive 2.1
		m.name = "alter_partitions"
		_, err = c.callWithin(ctx, c.timeFor(len(partitions)), op, m, args)
	}
	return err
}

// ValuesOf returns the values in a Directory.
func ValuesOf(directory string) []string {
	if directory == "" {
		return nil
	}
	values := strings.Split(directory, "/")
	for i, pair := range values {
		_, values[i], _ = strings.Cut(pair, "=")
		if plain, err := url.PathUnescape(values[i]); err == nil {
			values[i] = plain
		}
	}
	return values
}

// Directory returns the name that Hive gives to the folder of a partition:
// "dt=2026-03-01/job=orders". Special characters are written as %3A (FileUtils.makePartName).
func Directory(keys []Column, values []string) string {
	var b strings.Builder
	for i, value := range values {
		if i > 0 {
			b.WriteByte('/')
		}
		escapePathName(&b, strings.ToLower(keys[i].Name))
		b.WriteByte('=')
		escapePathName(&b, value)
	}
	return b.String()
}

// DefaultPartition stands for NULL and for an empty value (hive.exec.default.partition.name).
const DefaultPartition = "__HIVE_DEFAULT_PARTITION__"

// escapePathName does the same as FileUtils.escapePathName of Hive.
func escapePathName(b *strings.Builder, text string) {
	if text == "" {
		b.WriteString(DefaultPartition)
		return
	}
	for i := range len(text) {
		c := text[i]
		if c < 0x20 || c == 0x7f || strings.IndexByte(`"#%'*/:=?\{[]^`, c) >= 0 {
			fmt.Fprintf(b, "%%%02X", c)
			continue
		}
		b.WriteByte(c)
	}
}
