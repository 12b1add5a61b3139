package paimon

import (
	"maps"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// Paimon adds options that change the rows of a table, and keeps the version of its format. So each option must be classified:
// it has a limit in options.go, or it is harmless. A test compares both lists with Paimon's CoreOptions.

// harmlessOptions has the patterns of the options that may have any value. A pattern covers a whole group, such as
// compaction.*, only if the subject of that group cannot change the rows. A limit goes before a pattern.
var harmlessOptions = strings.Fields(strings.Join([]string{
	// weft honours these.
	`bucket bucket-key primary-key partition partition.default-name partition.legacy-name data-file.path-directory data-file.prefix
	deletion-vectors.enabled deletion-vectors.bitmap64 index-file-in-data-file-dir file.format file.compression file.compression.zstd-level
	target-file-size num-levels num-sorted-run.* write-only snapshot.* metadata.* fields.*.stats-mode weft.*
	dynamic-bucket.target-row-num dynamic-bucket.initial-buckets dynamic-bucket.max-buckets`,

	// These tune Paimon's own writers. Each file says how it is stored.
	`async-file-write auto-create avro.* orc.* parquet.* bucket-append-ordered cache-page-size page-size clustering.* commit.* compaction.*
	continuous-compaction.* cross-partition-upsert.* data-file.external-paths data-file.external-paths.* data-file.thin-mode delete-file.*
	deletion-vector.index-file.target-size deletion-vectors.modifiable dynamic-bucket.assigner-parallelism dynamic-partition-overwrite
	file.block-size file.compression.per.level file.format.per.level file.suffix.include.compression file-index.* file-operation.*
	full-compaction.* ignore-update-before local-kv-db.* local-merge-buffer-size local-sort.* lookup.* lookup-* force-lookup
	manifest.compression manifest.delete-file-drop-stats manifest.full-compaction-threshold-size manifest.merge* manifest.target-file-size
	manifest-sort.* overwrite-upgrade path sink.* sort-* spill-* target-file-row-num visibility-callback.* write.* write-* zorder.*
	postpone.batch-write-* postpone.default-bucket-num postpone.target-*`,

	// These tune Paimon's own readers, or concern only streams.
	`changelog.* changelog-file.* changelog-producer.* consumer.* consumer-id continuous.* delete.force-produce-changelog file-reader-async-threshold
	log.* read.* source.* stream-scan-mode streaming.* streaming-read-* table-read.* scan.bounded scan.bounded.watermark
	scan.dedicated-split-generation scan.fallback-branch.read-fail-fast scan.ignore-corrupt-files scan.ignore-lost-files scan.infer-parallelism*
	scan.manifest.parallelism scan.max-snapshot.count scan.max-splits-per-task scan.parallelism scan.plan-* scan.push-down scan.remove-normalize
	scan.split-enumerator.* scan.watermark.*`,

	// These concern what Paimon's own jobs do to a table later.
	`add-column-before-partition alter-column-null-to-not-null.* disable-explicit-type-casting end-input.* metastore.* record-level.* tag.*
	partition.end-input-to-done partition.expiration-* partition.idle-time-* partition.mark-done-* partition.sink-strategy
	partition.time-interval partition.timestamp-*`,

	// These have an effect only with an option or a type that weft refuses.
	`aggregation.* partial-update.* sequence.auto-padding sequence.field.sort-order fields.default-aggregate-function
	fields.*.aggregate-function fields.*.count-limit fields.*.distinct fields.*.ignore-retract fields.*.list-agg-delimiter fields.*.nested-*
	fields.*.sequence-group fields.*.ts-field blob.* blob-* chain-table.* data-evolution.* format-table.* full-text-index.* global-index.*
	incremental-between-scan-mode incremental-between-tag-to-snapshot materialized-table.* row-tracking.* scalar-index.* variant.*
	vector.* vector-index.* vector-search.*`,

	// Paimon 1.1 has replaced this by the default in the schema.
	`fields.*.default-value`,
}, " "))

// classifiedOptions has the names of all limits, and the harmless patterns.
var classifiedOptions = sync.OnceValue(func() []string {
	patterns := slices.Clone(harmlessOptions)
	for _, l := range slices.Concat(limitsOfAll, limitsOfReader, limitsOfMerging, limitsOfWriter) {
		patterns = append(patterns, l.option)
	}
	return patterns
})

func isClassified(option string) bool {
	option = strings.ReplaceAll(option, "/", "_") // a column may have a slash, at which a * would stop
	return slices.ContainsFunc(classifiedOptions(), func(pattern string) bool {
		matches, _ := path.Match(pattern, option) // each pattern is valid
		return matches
	})
}

// isInGroupOfPaimon reports whether a name begins as known options do, as scan.new-option does. Other names are the owner's.
func isInGroupOfPaimon(option string) bool {
	group, _, hasGroup := strings.Cut(option, ".")
	return hasGroup && slices.ContainsFunc(classifiedOptions(), func(pattern string) bool { return strings.HasPrefix(pattern, group+".") })
}

// checkClassified refuses the first option of Paimon that weft does not know.
func (s *schema) checkClassified(subject string) error {
	for _, name := range slices.Sorted(maps.Keys(s.Options)) {
		if s.option(name, "") != "" && !isClassified(name) && isInGroupOfPaimon(name) {
			return fault.Fatal(plugins.ReasonSchema, "use a newer release of weft, or remove the option. If it is a property of your own, give it another prefix",
				"%s has the option %.100s, which weft does not know: it may change the rows", subject, name)
		}
	}
	return nil
}
