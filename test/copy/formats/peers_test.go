//go:build long

package formats

import (
	"cmp"
	_ "embed"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
)

//go:embed peers/OrcSearch.java
var orcSearch string

// sparkPackages are those of the tests of the Hive plugin, so that they are installed once.
const sparkPackages = "../../../plugins/hive/testdata/spark.txt"

// exchange is a kind of file that weft and a peer write for each other.
type exchange struct {
	name, format string
	limits
	// both are settings of weft's reader and writer, writer those of the writer alone. weft does
	// not write if writer is nil.
	both, writer, peer settings
	// extension is that of the peer's file.
	extension string
	// oneWay says that the peer only reads.
	oneWay bool
	// lookUp is the action with which the peer looks up rows through statistics and Bloom filters. It then does nothing else.
	lookUp string
}

func TestPeers(t *testing.T) {
	for _, version := range []cluster.HiveVersion{cluster.Hive1, "2.1.1", "2.3.9", cluster.Hive3, cluster.Hive4} {
		t.Run("hive-"+string(version), func(t *testing.T) {
			exchanges := hiveDefaults(version)
			if version >= cluster.Hive3 {
				exchanges = slices.Concat(exchanges, hiveColumnar(version), hiveText(version), hiveContainers(version))
				command, err := withHive(t.Context(), version, "OrcSearch", orcSearch)
				must(t, err)
				codec := map[cluster.HiveVersion]string{cluster.Hive3: "none", cluster.Hive4: "zlib"}[version]
				exchangeFiles(t, command, cluster.HiveZone, []exchange{{format: "orc", name: "index", lookUp: "search", writer: compress(codec),
					limits: limits{rows: 20_100, firstYear: 1970, firstDateYear: 1970}}})
			}
			command, err := Hive(t.Context(), version)
			must(t, err)
			exchangeFiles(t, command, cluster.HiveZone, exchanges)
		})
	}
	t.Run("pyarrow", func(t *testing.T) {
		command, err := PyArrow(t.Context(), t.TempDir())
		must(t, err)
		exchangeFiles(t, command, "UTC", arrowExchanges())
	})
	t.Run("spark", func(t *testing.T) {
		python, err := cluster.Python(t.Context(), sparkPackages)
		must(t, err)
		javaHome, err := cluster.Java17Home(t.Context())
		must(t, err)
		exchangeFiles(t, []string{"env", "JAVA_HOME=" + javaHome, "PYSPARK_PYTHON=" + python, python, "-c", pythonSource, "spark"}, "UTC", sparkExchanges())
	})
}

// exchangeFiles lets weft write, runs the peer once for all files, and lets weft read.
func exchangeFiles(t *testing.T, command []string, zone string, exchanges []exchange) {
	dir := t.TempDir()
	var tasks []Task
	checks := map[string]func(*testing.T){}
	for _, e := range exchanges {
		name := e.format + "-" + e.name
		t.Run(name, func(t *testing.T) {
			base := filepath.Join(dir, name)
			tb := newTable(newRandom(t), e.limits)
			tb.save(t, base+".json")
			e.both = merge(e.both, tb.columns(), settings{"fileType": e.format})
			add := func(action, from, to string) {
				tasks = append(tasks, Task{Action: action, From: from, To: to, Format: e.format, Type: tb.Type, Settings: e.peer})
			}
			if e.lookUp != "" {
				if e.format == "orc" {
					e.writer = merge(e.writer, settings{"orc": settings{"bloomFilters": tb.Fields}})
				}
				add(e.lookUp, e.write(t, tb, base), base+"-peer")
				return
			}
			if !e.oneWay {
				add("write", base+".json", base+"-peer"+e.extension)
				checks[name+"-read-by-weft"] = func(t *testing.T) { tb.expect(t, e.read(t, base+"-peer"+e.extension)) }
			}
			if e.writer != nil {
				must(t, os.Mkdir(base+"-read", 0o755))
				add("read", e.write(t, tb, base), base+"-read/rows")
				checks[name+"-read-by-peer"] = func(t *testing.T) { tb.expect(t, contentOf(t, base+"-read")) }
			}
		})
	}
	runPeer(t, command, zone, tasks)
	for _, name := range slices.Sorted(maps.Keys(checks)) {
		t.Run(name, checks[name])
	}
}

func runPeer(t *testing.T, command []string, zone string, tasks []Task) {
	dir := t.TempDir()
	must(t, WriteTasks(filepath.Join(dir, "tasks"), tasks...))
	cmd := exec.CommandContext(t.Context(), command[0], append(command[1:], "tasks")...)
	cmd.Dir, cmd.Env = dir, append(os.Environ(), "TZ="+zone, "SPARK_LOCAL_IP=127.0.0.1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("the peer: %v\n%s", err, out)
	}
}

// write lets weft write the table, and returns the file.
func (e exchange) write(t *testing.T, tb table, base string) string {
	source := files(base+".json", jsonLines, tb.columns())
	run(t, source, files(base, e.both, e.writer), nil).verified(t)
	written := visibleFiles(t, base)
	if len(written) != 1 {
		t.Fatalf("weft wrote %q, want one file", written)
	}
	return written[0]
}

// read lets weft read a file. Formats that store types have to tell them.
func (e exchange) read(t *testing.T, path string) []byte {
	if e.format != "text" && e.format != "sequence" {
		e.both = merge(e.both, settings{"column": []string{"*"}})
	}
	return readAsJSON(t, files(path, e.both), settings{"speed": settings{"channel": 2}})
}

var int64Times = settings{"parquet": settings{"timestamps": "int64"}}

// hiveDefaults are the files that weft writes if a job names only the format. It leaves out the values that meet these faults of
// old releases:
//
//   - Hive 1 and 2 know only the Julian calendar before 1582-10-15, and show such dates up to 10 days off.
//   - Hive 2.1 and 2.3 read a TIMESTAMP of ORC one second too early if it is before 1970 and has a fraction below one
//     millisecond. Later releases need the form that weft writes.
//   - Hive 1.2 shows NULL for 0 in a type such as DECIMAL(2,2), and cannot read a TIMESTAMP inside a nested type of Parquet.
//   - Outside UTC, Hive 3.1 misses rows through a Bloom filter on a TIMESTAMP, also in its own files.
//   - With hive.optimize.index.filter, conditions on Parquet miss rows: for CHAR before Hive 4, for NaN in Hive 1 and 2, and
//     for a text that ends in white space in Hive 1.2. Hive 1.2 also fails for TINYINT, SMALLINT and FLOAT, and for a
//     TIMESTAMP of ORC in a row group that has only NULLs.
func hiveDefaults(version cluster.HiveVersion) []exchange {
	types, inner := primitives, primitives
	searched := limits{types: primitives} // the values that the release can look up in Parquet
	switch {
	case version == cluster.Hive1:
		decimals := []string{"decimal(9,2)", "decimal(18,4)"}
		types, inner = append(primitivesBut("decimal"), decimals...), append(primitivesBut("decimal", "timestamp"), decimals...)
		searched = limits{types: primitivesBut("decimal", "tinyint", "smallint", "char(12)"), without: " \t\r\n", noNaN: true}
	case version < cluster.Hive4:
		searched = limits{types: primitivesBut("char(12)"), noNaN: version < cluster.Hive3}
	}
	const gregorian = 1583
	values := func(format, name string, l limits) exchange {
		l.firstYear, l.firstDateYear = gregorian, gregorian
		return exchange{format: format, name: name, limits: l, writer: settings{}, oneWay: true}
	}
	filter := func(format, name string, l limits) exchange {
		l.rows, l.flat, l.oftenNaN, l.firstYear, l.firstDateYear = 4, true, true, 1970, 1970
		return exchange{format: format, name: name, limits: l, lookUp: "filter", peer: settings{"orc.bloom.filter.columns": "*"}}
	}
	someNull, noNull := searched, searched
	someNull.someNull, noNull.noNull = true, true
	return []exchange{
		values("orc", "default", limits{types: types, noOldMicros: version > cluster.Hive1 && version < cluster.Hive3}),
		values("parquet", "default", limits{types: types, flat: true}),
		values("parquet", "default-nested", limits{types: inner, noEmpty: true}),
		values("text", "default", limits{types: types, flat: true, without: plainText.without}),
		filter("orc", "filter", limits{types: types, someNull: true}),
		filter("parquet", "filter", someNull),
		filter("parquet", "filter-no-null", noNull),
	}
}

func hiveColumnar(version cluster.HiveVersion) (all []exchange) {
	orc, parquet := limits{}, limits{noEmpty: true} // Hive writes no empty arrays to Parquet
	orcCodecs, parquetCodecs := []string{"NONE", "ZLIB", "SNAPPY", "LZ4"}, []string{"UNCOMPRESSED", "SNAPPY", "GZIP", "LZ4"}
	if version == cluster.Hive4 {
		orcCodecs, parquetCodecs = append(orcCodecs, "ZSTD"), append(parquetCodecs, "ZSTD")
		all = append(all, exchange{format: "parquet", name: "int64", limits: parquet, writer: int64Times,
			peer: settings{"hive.parquet.write.int64.timestamp": true}})
		parquet.firstYear = 1583 // Hive 4 always takes INT96 for the Julian calendar
	} else {
		orc.firstYear, orc.firstDateYear = 1583, 1583 // Hive 3.1 does not say which calendar it writes
	}
	for _, codec := range orcCodecs {
		all = append(all, exchange{format: "orc", name: codec, limits: orc, writer: compress(codec), peer: settings{"orc.compress": codec}})
	}
	for _, codec := range parquetCodecs {
		all = append(all, exchange{format: "parquet", name: codec, limits: parquet, writer: compress(codec), peer: settings{"parquet.compression": codec}})
	}
	return append(all,
		exchange{format: "orc", name: "0.11-lzo", limits: orc, peer: settings{"orc.write.format": "0.11", "orc.compress": "LZO"}},
		exchange{format: "parquet", name: "v2", limits: limits{noEmpty: true}, peer: settings{"parquet.writer.version": "v2", "parquet.block.size": 4096}},
		exchange{format: "parquet", name: "long-pages", limits: limits{rows: 20_000, flat: true, types: []string{"string"}},
			writer: compress("lz4"), peer: settings{"parquet.compression": "LZ4"}})
}

func hadoopCodec(class string) settings {
	return settings{"mapreduce.output.fileoutputformat.compress.codec": "org.apache.hadoop.io.compress." + class + "Codec"}
}

var plainText = limits{without: "\r\n\x01\x02\x03\\", fullElements: true}

func hiveText(version cluster.HiveVersion) []exchange {
	texts := limits{types: []string{"string", "string", "string"}, flat: true, noNull: true, without: "\r\n", stringID: true}
	noBackslash := texts // OpenCSVSerde does not read back the backslashes that it writes by default
	noBackslash.without += `\`
	csv := settings{"serde": "hive.serde2.OpenCSVSerde"}
	var json limits
	if version == cluster.Hive3 { // its JsonSerDe cannot read what it writes for these
		json = limits{noNaN: true, stringKeys: true, types: primitivesBut("binary")}
	}
	all := []exchange{
		{name: "nested", limits: plainText, both: nestedText, writer: settings{}},
		{name: "escaped", limits: limits{fullElements: true}, writer: settings{"onDelimiter": "escape"},
			both: settings{"fieldDelimiter": "\t", "collectionDelimiter": ",", "mapKeyDelimiter": ";", "escapeChar": `\\`, "escapeCrlf": true},
			peer: settings{"field.delim": "\t", "collection.delim": ",", "mapkey.delim": ";", "escape.delim": `\`, "serialization.escape.crlf": true}},
		{name: "json", limits: json, both: jsonLines, writer: settings{}, peer: settings{"serde": "hive.serde2.JsonSerDe"}},
		{name: "opencsv", limits: noBackslash, both: settings{"rowFormat": "opencsv"}, writer: settings{}, peer: csv},
		{name: "opencsv-custom", limits: texts, writer: settings{},
			both: settings{"rowFormat": "opencsv", "fieldDelimiter": ";", "quoteChar": "'", "escapeChar": `\\`},
			peer: merge(csv, settings{"separatorChar": ";", "quoteChar": "'", "escapeChar": `\`})},
	}
	if version == cluster.Hive4 { // both have the same Hadoop
		blocks := limits{rows: 2500, flat: true, without: plainText.without}
		for class, extension := range map[string]string{"Gzip": ".gz", "BZip2": ".bz2", "Deflate": ".deflate", "Snappy": ".snappy", "Lz4": ".lz4"} {
			all = append(all, exchange{name: class, limits: blocks, writer: compress(class), peer: hadoopCodec(class), extension: extension})
		}
	}
	for i := range all {
		all[i].format = "text"
	}
	return all
}

func hiveContainers(version cluster.HiveVersion) (all []exchange) {
	codecs := []string{"null", "deflate"}
	if version == cluster.Hive4 {
		codecs = []string{"snappy", "bzip2", "zstandard"}
	}
	written := map[string]settings{"null": compress("none"), "deflate": {}, "snappy": compress("snappy"), "zstandard": compress("zstd")}
	for _, codec := range codecs {
		all = append(all, exchange{format: "avro", name: codec, writer: written[codec],
			limits: limits{types: primitivesBut("tinyint", "smallint"), millis: true, stringKeys: true}, peer: settings{"avro.output.codec": codec}})
	}
	withLineEnds := limits{without: "\x01\x02\x03\\", fullElements: true}
	all = append(all, exchange{format: "sequence", name: "plain", limits: withLineEnds, both: nestedText})
	for i, class := range []string{"Default", "Default", "Snappy", "Snappy", "Lz4", "BZip2"} {
		unit := []string{"RECORD", "BLOCK"}[i%2]
		all = append(all, exchange{format: "sequence", name: unit + "-" + class, limits: withLineEnds, both: nestedText,
			peer: merge(hadoopCodec(class), settings{"mapreduce.output.fileoutputformat.compress.type": unit, "io.seqfile.compress.blocksize": 9000})})
	}
	return all
}

func arrowExchanges() (all []exchange) {
	parquet := limits{types: append(slices.Clone(primitives), instant)}
	// pyarrow reads ORC's times as nanoseconds. It writes NULL for an inner struct wrongly, and then
	// reads wrong rows itself.
	orc := limits{types: parquet.types, noInnerStruct: true, firstYear: 1678, lastYear: 2261, rows: 700}
	for _, codec := range []string{"", "zlib", "snappy", "lz4", "zstd"} {
		all = append(all, exchange{format: "orc", name: cmp.Or(codec, "none"), limits: orc, writer: compress(cmp.Or(codec, "none")),
			peer: settings{"compression": cmp.Or(codec, "uncompressed"), "dictionary_key_size_threshold": 0.5}})
	}
	for _, codec := range []string{"none", "snappy", "gzip", "zstd", "lz4"} {
		all = append(all, exchange{format: "parquet", name: codec, limits: parquet, writer: compress(codec), peer: settings{"compression": codec}})
	}
	return append(all,
		exchange{format: "orc", name: "0.11", limits: orc, peer: settings{"file_version": "0.11", "stripe_size": 1024, "batch_size": 100}},
		exchange{format: "parquet", name: "v2", limits: parquet, writer: merge(int64Times, compress("lz4_raw")), peer: settings{"compression": "brotli",
			"data_page_version": "2.0", "use_dictionary": false, "row_group_size": 70, "store_decimal_as_integer": true}},
		exchange{format: "parquet", name: "one-row", limits: limits{rows: 1}, writer: settings{}}, // some columns have only NULL
		exchange{format: "orc", name: "one-row", limits: limits{rows: 1, noInnerStruct: true, firstYear: 1678, lastYear: 2261}, writer: settings{}},
		exchange{format: "parquet", name: "int96", peer: settings{"use_deprecated_int96_timestamps": true, "use_compliant_nested_type": false}},
		// Hadoop's zstd codec needs a native library. It writes the usual frames.
		exchange{format: "text", name: "zstd", both: jsonLines, writer: compress("zstd"), extension: ".zst"},
		exchange{format: "text", name: "lz4-frames", both: jsonLines, extension: ".lz4"})
}

func sparkExchanges() (all []exchange) {
	for _, format := range []string{"orc", "parquet"} {
		all = append(all, exchange{format: format, name: "default", writer: settings{}, oneWay: true})
		for i, codec := range []string{"none", "snappy", "zstd", "lz4"} {
			prefix := fmt.Sprintf("spark.sql.%s.", format)
			all = append(all, exchange{format: format, name: codec, writer: compress(codec),
				peer: settings{prefix + "compression.codec": codec, prefix + "enableVectorizedReader": i%2 == 0}})
		}
	}
	return append(all,
		exchange{format: "parquet", name: "int64", writer: int64Times, peer: settings{"spark.sql.parquet.outputTimestampType": "TIMESTAMP_MICROS"}},
		exchange{format: "parquet", name: "legacy", peer: settings{"spark.sql.parquet.writeLegacyFormat": true,
			"spark.sql.parquet.datetimeRebaseModeInWrite": "LEGACY", "spark.sql.parquet.int96RebaseModeInWrite": "LEGACY"}})
}
