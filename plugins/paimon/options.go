package paimon

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/lake"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// The options that weft gives its own tables.
const (
	createdOption = "weft.created"
	// madeOption has a schemachange.Stored.
	madeOption = "weft.design"
	// maintainedOption lets weft compact the table, and expire its snapshots.
	maintainedOption = "weft.maintenance"
)

func (s *schema) option(name, byDefault string) string {
	return cmp.Or(strings.TrimSpace(s.Options[name]), byDefault)
}

func (s *schema) is(name, byDefault string) bool {
	return strings.EqualFold(s.option(name, byDefault), byDefault)
}

func (s *schema) isOn(name string) bool { return strings.EqualFold(s.option(name, ""), "true") }

// The units of the options that are numbers.
var (
	noUnits   = map[string]int64{"": 1}
	sizeUnits = map[string]int64{"": 1, "b": 1, "byte": 1, "k": 1 << 10, "kb": 1 << 10, "kibibyte": 1 << 10,
		"m": 1 << 20, "mb": 1 << 20, "mebibyte": 1 << 20, "g": 1 << 30, "gb": 1 << 30, "gibibyte": 1 << 30}
	timeUnits = map[string]int64{"": 1, "ms": 1, "milli": 1, "millisecond": 1, "s": 1000, "sec": 1000, "second": 1000,
		"m": 60_000, "min": 60_000, "minute": 60_000, "h": 3_600_000, "hour": 3_600_000, "d": 86_400_000, "day": 86_400_000}
)

// numbers are the options of a table that a writer needs as numbers.
type numbers struct {
	fileBytes, runsToCompact, levels, filesToCompact int64
	keysInBucket, firstBuckets, mostBuckets          int64
	keptMillis, leastKept, mostKept                  int64
}

func (s *schema) numbers() (n numbers, err error) {
	read := func(name string, byDefault int64, units map[string]int64) int64 {
		text := strings.ToLower(s.option(name, fmt.Sprint(byDefault)))
		unit := strings.TrimLeft(text, "-0123456789")
		number, notNumber := strconv.ParseInt(strings.TrimSuffix(text, unit), 10, 64)
		unit = strings.TrimSpace(unit)
		factor := cmp.Or(units[unit], units[strings.TrimSuffix(unit, "s")])
		if notNumber != nil || factor == 0 || number > math.MaxInt64/factor {
			err = fault.Fatal(plugins.ReasonSchema, "correct it", "weft cannot read the option %s=%.50s", name, s.Options[name])
		}
		return number * factor
	}
	n.fileBytes = read("target-file-size", pick.If[int64](s.hasKey(), 128<<20, 256<<20), sizeUnits)
	n.runsToCompact = max(2, read("num-sorted-run.compaction-trigger", 5, noUnits))
	n.levels = max(2, read("num-levels", n.runsToCompact+1, noUnits))
	n.filesToCompact = max(2, read("compaction.min.file-num", 5, noUnits))
	n.keysInBucket = max(1, read("dynamic-bucket.target-row-num", 2_000_000, noUnits))
	n.firstBuckets = max(1, read("dynamic-bucket.initial-buckets", 1, noUnits))
	if n.mostBuckets = read("dynamic-bucket.max-buckets", -1, noUnits); n.mostBuckets <= 0 {
		n.mostBuckets = math.MaxInt16
	}
	n.keptMillis = read("snapshot.time-retained", time.Hour.Milliseconds(), timeUnits)
	n.leastKept = max(1, read("snapshot.num-retained.min", 10, noUnits))
	n.mostKept = max(n.leastKept, read("snapshot.num-retained.max", math.MaxInt32, noUnits))
	return n, err
}

// limit is an option that weft honours only with one value. Several values with the same effect have a | between them.
type limit struct{ option, value, why string }

// The reasons that several limits share.
const (
	hasOwnFiles       = "the values of some columns are in other files"
	hasOtherBranch    = "another branch has some of its partitions"
	showsOlderRows    = "its readers see an older snapshot"
	showsSomeRows     = "its readers see only some of its rows"
	mergesHiddenFiles = "its readers merge files that are not compacted yet"
	ignoresDeletes    = "a delete does not count"
	hasIndex          = "weft does not maintain that index"
)

// limitsOfAll apply to the reader and the writer.
var limitsOfAll = []limit{
	{"type", "table", "weft knows only plain tables"},
	{"manifest.format", "avro", "weft knows only manifests of Avro"},
	{"branch", "main", "weft knows only the branch main"},
	{"data-evolution.enabled", "false", "the columns of a row may be in several files"},
	{"upsert-key", "", "rows without a primary key may replace each other"},
	{"query-auth.enabled", "false", "a catalog must allow each query"},
	{"chain-table.enabled", "false", "other branches have some of its rows"},
	{"scan.primary-branch", "", "the partitions of another branch replace its own"},
	{"pk-clustering-override", "false", "its files are not sorted by the key"},
	{"blob-field", "", hasOwnFiles},
	{"blob-descriptor-field", "", hasOwnFiles},
	{"blob.stored-descriptor-fields", "", hasOwnFiles},
	{"blob-view-field", "", hasOwnFiles},
	{"vector-field", "", hasOwnFiles},
	{"vector.file.format", "", hasOwnFiles},
	{"video-frame-field", "", hasOwnFiles},
}

var limitsOfReader = []limit{
	{"scan.fallback-branch", "", hasOtherBranch},
	{"scan.fallback-snapshot-branch", "", hasOtherBranch},
	{"scan.fallback-delta-branch", "", hasOtherBranch},
	{"scan.snapshot-id", "", showsOlderRows},
	{"scan.tag-name", "", showsOlderRows},
	{"scan.version", "", showsOlderRows},
	{"scan.timestamp", "", showsOlderRows},
	{"scan.timestamp-millis", "", showsOlderRows},
	{"log.scan.timestamp-millis", "", showsOlderRows},
	{"scan.watermark", "", showsOlderRows},
	{"scan.mode", "default|latest|latest-full|full", showsOlderRows},
	{"log.scan", "default|latest|latest-full|full", showsOlderRows},
	{"scan.bucket", "", showsSomeRows},
	{"scan.creation-time-millis", "", showsSomeRows},
	{"scan.file-creation-time-millis", "", showsSomeRows},
	{"incremental-between", "", showsSomeRows},
	{"incremental-between-timestamp", "", showsSomeRows},
	{"incremental-to-auto-tag", "", showsSomeRows},
	{"batch-scan-mode", "none", mergesHiddenFiles},
	{"deletion-vectors.merge-on-read", "false", mergesHiddenFiles},
	{"postpone.merge-on-read", "false", mergesHiddenFiles},
	{"key-value.sequence_number.enabled", "false", "its readers get a further column"},
}

// limitsOfMerging apply where the versions of a key must be merged.
var limitsOfMerging = []limit{
	{"merge-engine", "deduplicate", "a row does not simply replace the old one"},
	{"sequence.field", "", "a column decides which version of a row counts"},
	{"sequence.snapshot-ordering", "false", "the snapshots decide which version of a row counts"},
	{"primary-key.nullable", "false", "weft cannot order a key with NULL"},
	{"ignore-delete", "false", ignoresDeletes},
	{"deduplicate.ignore-delete", "false", ignoresDeletes},
	{"first-row.ignore-delete", "false", ignoresDeletes},
	{"partial-update.ignore-delete", "false", ignoresDeletes},
}

var limitsOfWriter = []limit{
	{"rowkind.field", "", "a column says which rows are deletes"},
	{"changelog-producer", "none", "streaming readers expect files that weft does not write"},
	{"bucket-function.type", "default", "weft knows only the default hash"},
	{"row-tracking.enabled", "false", "weft gives rows no ids"},
	{"data-file.external-paths.strategy", "none", "weft writes only into the folder of the table"},
	{"metastore.partitioned-table", "false", "weft adds no partitions to the metastore"},
	{"metadata.iceberg.storage", "disabled", "readers of Iceberg would miss the commits of weft"},
	{"tag.automatic-creation", "none", "weft creates no tags"},
	{"commit.callbacks", "", "weft calls no classes of Java"},
	{"log.system", "none", "streaming readers expect the rows in another system"},
	{"write.sequence-number-init-mode", "scan", "Paimon's writers would not see the sequence numbers of weft"},
	{"manifest.sidecar.enabled", "false", hasIndex},
	{"manifest-sort.enabled", "false", "weft does not keep the order of the manifests"},
	{"pk-bitmap.index.columns", "", hasIndex},
	{"pk-btree.index.columns", "", hasIndex},
	{"pk-fm.index.columns", "", hasIndex},
	{"pk-full-text.index.columns", "", hasIndex},
	{"pk-multivalue.index.columns", "", hasIndex},
	{"pk-vector.index.columns", "", hasIndex},
}

// vectorsOption hides the files of level 0 in a table with a key.
const vectorsOption = "deletion-vectors.enabled"

// check refuses the first option that has another value than its limit.
func (s *schema) check(subject, hint string, limits ...limit) error {
	for _, l := range limits {
		if !slices.ContainsFunc(strings.Split(l.value, "|"), func(value string) bool { return s.is(l.option, value) }) {
			return fault.Fatal(plugins.ReasonSchema, hint, "%s has the option %s=%.100s: %s", subject, l.option, s.Options[l.option], l.why)
		}
	}
	return nil
}

// checkWritable refuses a table whose readers would not get the rows of weft as they expect them.
func (l *layout) checkWritable(subject string) error {
	const hint = "write to a table without it"
	limits := slices.Concat(limitsOfAll, limitsOfWriter)
	if l.hasKey() {
		const why = "new rows would stay invisible until a compaction"
		limits = slices.Concat(limits, limitsOfMerging, []limit{{vectorsOption, "false", why}})
	}
	if l.buckets < dynamicBuckets || l.buckets == 0 {
		limits = append(limits, limit{"bucket", "-1", "weft writes only fixed and dynamic buckets"})
	}
	if l.buckets <= 0 {
		limits = append(limits, limit{"bucket-key", "", "it needs a fixed number of buckets"})
	} else if len(l.bucketKey.columns) == 0 {
		limits = append(limits, limit{"bucket", "-1", "a table without a key also needs bucket-key"})
	}
	if err := cmp.Or(l.check(subject, hint, limits...), l.checkClassified(subject)); err != nil {
		return err
	}
	for _, name := range l.PartitionKeys {
		if l.hasKey() && !slices.Contains(l.PrimaryKeys, name) {
			return fault.Fatal(plugins.ReasonSchema, "write to a table whose key has all partition keys",
				"the primary key of %s lacks its partition key %q, so a row may move between partitions", subject, name)
		}
	}
	for _, at := range l.bucketKey.columns {
		if l.hasKey() && !slices.Contains(l.key.columns, at) {
			return fault.Fatal(plugins.ReasonSchema, "correct the option bucket-key", "%q is no part of the key of %s", l.Fields[at].Name, subject)
		}
	}
	for _, f := range pick.At(l.Fields, slices.Concat(l.key.columns, l.bucketKey.columns)) {
		if !canBeKey(f.Type) {
			return fault.Fatal(plugins.ReasonSchema, "choose another key", "the key %q of %s is a %s, which weft cannot order", f.Name, subject, f.Type)
		}
	}
	return nil
}

// canBeKey is false for floats, because Paimon's order of NaN is undefined. weft also lacks nanoseconds.
func canBeKey(t dataType) bool {
	c := t.declared()
	return c.Kind != plugins.KindInvalid && !lake.IsFloat(c.Kind) && (!hasClock(c.Kind) || c.Scale <= 6)
}
