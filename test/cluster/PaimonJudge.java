import com.sun.net.httpserver.HttpServer;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.util.*;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import org.apache.paimon.KeyValueFileStore;
import org.apache.paimon.consumer.Consumer;
import org.apache.paimon.data.*;
import org.apache.paimon.deletionvectors.DeletionVector;
import org.apache.paimon.disk.IOManager;
import org.apache.paimon.fs.Path;
import org.apache.paimon.fs.local.LocalFileIO;
import org.apache.paimon.index.HashBucketAssigner;
import org.apache.paimon.options.ExpireConfig;
import org.apache.paimon.predicate.Predicate;
import org.apache.paimon.predicate.PredicateBuilder;
import org.apache.paimon.schema.*;
import org.apache.paimon.shade.jackson2.com.fasterxml.jackson.databind.JsonNode;
import org.apache.paimon.shade.jackson2.com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.paimon.table.*;
import org.apache.paimon.table.sink.*;
import org.apache.paimon.types.*;

/** Lets Paimon's library work on local tables. paimon.go lists the commands. */
public class PaimonJudge {
  static final ObjectMapper JSON = new ObjectMapper();
  static final Map<Path, Writer> STREAMS = new ConcurrentHashMap<>();
  final Path folder;
  final SchemaManager schemas;
  final List<String> output = new ArrayList<>();

  PaimonJudge(String folder) {
    this.folder = new Path(folder);
    schemas = new FileSystemSchemaManager(LocalFileIO.create(), this.folder);
  }

  public static void main(String[] args) throws Exception {
    var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), Integer.parseInt(args[0])), 0);
    server.setExecutor(Executors.newCachedThreadPool());
    server.createContext("/", exchange -> {
      String answer;
      try {
        var judge = new PaimonJudge(URLDecoder.decode(exchange.getRequestURI().getRawQuery(), StandardCharsets.UTF_8));
        for (String line : new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8).split("\n")) {
          String[] words = (line + " ").split(" ", 2);
          judge.run(words[0], JSON.readTree("[" + words[1] + "]"));
        }
        answer = JSON.writeValueAsString(judge.output);
      } catch (Throwable e) {
        answer = "";
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
          answer += cause + " at " + Arrays.stream(cause.getStackTrace()).limit(3).toList() + "\n";
        }
      }
      exchange.sendResponseHeaders(200, 0);
      exchange.getResponseBody().write(answer.getBytes(StandardCharsets.UTF_8));
      exchange.close();
    });
    server.start();
  }

  FileStoreTable table() {
    return FileStoreTableFactory.create(LocalFileIO.create(), folder);
  }

  /** Writes the next schema with an option, and leaves out the library's checks. */
  void force(String option, String value) throws Exception {
    TableSchema old = schemas.latest().orElseThrow();
    var options = new HashMap<>(old.options());
    options.put(option, value);
    var next = new TableSchema(old.id() + 1, old.fields(), old.highestFieldId(), old.partitionKeys(), old.primaryKeys(), options, old.comment());
    LocalFileIO.create().writeFile(new Path(folder, "schema/schema-" + next.id()), next.toString(), false);
  }

  void run(String command, JsonNode args) throws Exception {
    String name = args.path(0).asText();
    switch (command) {
      case "" -> {}
      case "create" -> create(args);
      case "add" -> schemas.commitChanges(SchemaChange.addColumn(name, DataTypeJsonParser.parseDataType(args.get(1))));
      case "drop" -> schemas.commitChanges(SchemaChange.dropColumn(name));
      case "rename" -> schemas.commitChanges(SchemaChange.renameColumn(name, args.get(1).asText()));
      case "retype" -> schemas.commitChanges(SchemaChange.updateColumnType(name, DataTypeJsonParser.parseDataType(args.get(1))));
      case "set" -> schemas.commitChanges(SchemaChange.setOption(name, args.get(1).asText()));
      case "force" -> force(name, args.get(1).asText());
      case "write" -> write(args, RowKind.INSERT);
      case "delete" -> write(args, RowKind.DELETE);
      case "compact" -> write(null, null);
      case "stream" -> stream().commit(args, RowKind.INSERT, ++stream().checkpoint);
      case "stream-compaction" -> stream().commit(null, null, ++stream().checkpoint);
      case "finish" -> {
        stream().commit(args, RowKind.INSERT, Long.MAX_VALUE);
        STREAMS.remove(folder).close();
      }
      case "stop" -> STREAMS.remove(folder).close();
      case "truncate" -> {
        try (var commit = table().newBatchWriteBuilder().newCommit()) {
          commit.truncatePartitions(List.of(Map.of(name, args.get(1).asText())));
        }
      }
      case "expire" -> table().newExpireSnapshots()
          .config(ExpireConfig.builder().snapshotRetainMin(1).snapshotRetainMax(1).snapshotMaxDeletes(1000).build()).expire();
      case "tag" -> table().createTag(name);
      case "untag" -> table().deleteTag(name);
      case "branch" -> table().createBranch(name, args.get(1).asText());
      case "consume" -> table().consumerManager().resetConsumer(name, new Consumer(args.get(1).asLong()));
      case "rollback" -> table().rollbackTo(args.get(0).asLong());
      case "schema" -> output.add(JSON.readTree(table().schema().toString()).toString());
      case "snapshots" -> table().snapshotManager().snapshots().forEachRemaining(s -> output.add(s.id() + " " + s.commitKind()));
      case "files" -> table().store().newScan().plan().files().forEach(e -> output.add(e.bucket() + " " + e.level()));
      case "read" -> {
        if (schemas.latest().isPresent()) {
          var table = name.equals("branch") ? table().switchToBranch(args.get(1).asText())
              : name.isEmpty() ? table() : table().copy(Map.of(name, args.get(1).asText()));
          output.addAll(read(table, null));
        }
      }
      case "check" -> checkFiles();
      case "filters" -> checkFilters();
      default -> throw new IllegalArgumentException(command);
    }
  }

  void create(JsonNode args) throws Exception {
    var schema = Schema.newBuilder();
    args.get(0).fields().forEachRemaining(f -> schema.column(f.getKey(), DataTypeJsonParser.parseDataType(f.getValue())));
    args.path(1).fields().forEachRemaining(o -> schema.option(o.getKey(), o.getValue().asText()));
    schemas.createTable(schema.build());
  }

  /** Commits rows as a batch job does. */
  void write(JsonNode rows, RowKind kind) throws Exception {
    try (var writer = new Writer(table())) {
      writer.commit(rows, kind, Long.MAX_VALUE);
    }
  }

  /** Returns the writer of the table that stays open between scripts. */
  Writer stream() {
    return STREAMS.computeIfAbsent(folder, f -> new Writer(table()));
  }

  static class Writer implements AutoCloseable {
    final String user = UUID.randomUUID().toString();
    final FileStoreTable table;
    final IOManager io = IOManager.create(System.getProperty("java.io.tmpdir"));
    final TableWriteImpl<?> write;
    final HashBucketAssigner assigner;
    long checkpoint;

    Writer(FileStoreTable table) {
      this.table = table;
      write = table.newWrite(user).withIOManager(io);
      assigner = new HashBucketAssigner(table.snapshotManager(), user, table.store().newIndexFileHandler(), 1, 1, 0,
          table.coreOptions().dynamicBucketTargetRowNum(), -1);
    }

    /** Commits rows. Without rows it compacts all buckets. */
    void commit(JsonNode rows, RowKind kind, long identifier) throws Exception {
      var keys = new RowPartitionKeyExtractor(table.schema());
      if (rows == null) {
        for (var bucket : table.newSnapshotReader().bucketEntries()) {
          write.compact(bucket.partition(), bucket.bucket(), true);
        }
      }
      for (JsonNode values : rows == null ? JSON.createArrayNode() : rows) {
        var row = (GenericRow) parse(values, table.rowType());
        row.setRowKind(kind);
        if (table.bucketMode() == BucketMode.HASH_DYNAMIC) {
          write.write(row, assigner.assign(keys.partition(row), keys.trimmedPrimaryKey(row).hashCode()));
        } else {
          write.write(row);
        }
      }
      try (var commit = table.newCommit(user).ignoreEmptyCommit(identifier == Long.MAX_VALUE)) {
        commit.commit(identifier, write.prepareCommit(true, identifier));
      }
      assigner.prepareCommit(identifier);
    }

    @Override
    public void close() throws Exception {
      write.close();
      io.close();
    }
  }

  static Object parse(JsonNode value, DataType type) {
    if (value == null || value.isNull()) {
      return null;
    }
    String text = value.asText();
    switch (type.getTypeRoot()) {
      case ROW:
        var fields = ((RowType) type).getFields();
        return GenericRow.of(fields.stream().map(f -> parse(value.isArray() ? value.get(fields.indexOf(f)) : value.get(f.name()), f.type())).toArray());
      case ARRAY:
        var elements = new ArrayList<Object>();
        value.forEach(e -> elements.add(parse(e, ((ArrayType) type).getElementType())));
        return new GenericArray(elements.toArray());
      case MAP:
        var map = new LinkedHashMap<Object, Object>();
        value.fields().forEachRemaining(e -> map.put(parse(JSON.valueToTree(e.getKey()), ((MapType) type).getKeyType()),
            parse(e.getValue(), ((MapType) type).getValueType())));
        return new GenericMap(map);
      case BINARY, VARBINARY: return HexFormat.of().parseHex(text);
      case DATE: return (int) LocalDate.parse(text).toEpochDay();
      case TIME_WITHOUT_TIME_ZONE: return (int) (LocalTime.parse(text).toNanoOfDay() / 1_000_000);
      case TIMESTAMP_WITHOUT_TIME_ZONE, TIMESTAMP_WITH_LOCAL_TIME_ZONE: return Timestamp.fromLocalDateTime(LocalDateTime.parse(text));
      case DECIMAL: return Decimal.fromBigDecimal(new BigDecimal(text), ((DecimalType) type).getPrecision(), ((DecimalType) type).getScale());
      default: return org.apache.paimon.utils.TypeUtils.castFromString(text, type);
    }
  }

  static Object spell(Object value, DataType type) {
    if (value == null) {
      return null;
    }
    switch (type.getTypeRoot()) {
      case ROW:
        var row = new LinkedHashMap<String, Object>();
        for (var f : ((RowType) type).getFields()) {
          row.put(f.name(), spell(InternalRow.createFieldGetter(f.type(), row.size()).getFieldOrNull((InternalRow) value), f.type()));
        }
        return row;
      case ARRAY: return spellAll((InternalArray) value, ((ArrayType) type).getElementType());
      case MAP:
        var map = new TreeMap<String, Object>();
        var values = spellAll(((InternalMap) value).valueArray(), ((MapType) type).getValueType());
        spellAll(((InternalMap) value).keyArray(), ((MapType) type).getKeyType()).forEach(key -> map.put(key.toString(), values.get(map.size())));
        return map;
      case BINARY, VARBINARY: return HexFormat.of().formatHex((byte[]) value);
      case DATE: return LocalDate.ofEpochDay((Integer) value).toString();
      case TIME_WITHOUT_TIME_ZONE: return LocalTime.ofNanoOfDay((Integer) value * 1_000_000L).toString();
      case DECIMAL: return ((Decimal) value).toBigDecimal().toPlainString();
      default: return value instanceof Number || value instanceof Boolean ? value : value.toString();
    }
  }

  static List<Object> spellAll(InternalArray array, DataType type) {
    var list = new ArrayList<Object>();
    while (list.size() < array.size()) {
      list.add(spell(InternalArray.createElementGetter(type).getElementOrNull(array, list.size()), type));
    }
    return list;
  }

  static List<String> read(FileStoreTable table, Predicate filter) throws Exception {
    var builder = filter == null ? table.newReadBuilder() : table.newReadBuilder().withFilter(filter);
    var rows = new ArrayList<String>();
    builder.newRead().createReader(builder.newScan().plan()).forEachRemaining(row -> rows.add(JSON.valueToTree(spell(row, table.rowType())).toString()));
    return rows;
  }

  static void require(boolean isRight, String complaint) {
    if (!isRight) {
      throw new IllegalStateException(complaint);
    }
  }

  /** Looks for each value of each primitive column, so that a wrong bound loses a row. */
  void checkFilters() throws Exception {
    var table = table();
    var fields = table.rowType().getFields();
    for (String row : read(table, null)) {
      for (int i = 0; i < fields.size(); i++) {
        var value = JSON.readTree(row).get(fields.get(i).name());
        var filters = new PredicateBuilder(table.rowType());
        if (!value.isContainerNode() && !fields.get(i).type().is(DataTypeFamily.CONSTRUCTED) && !fields.get(i).type().is(DataTypeFamily.COLLECTION)) {
          var filter = value.isNull() ? filters.isNull(i) : filters.equal(i, parse(value, fields.get(i).type()));
          require(read(table, filter).contains(row), filter + " does not find " + row);
        }
      }
    }
  }

  /** Checks the partition, the bucket and the order of each stored key, and the first and last key of each file. */
  void checkFiles() throws Exception {
    var table = table();
    if (!(table.store() instanceof KeyValueFileStore store)) {
      return;
    }
    var order = store.newKeyComparator();
    var keys = new RowPartitionKeyExtractor(table.schema());
    var bucketOfHash = new HashMap<List<Object>, Integer>();
    boolean isDynamic = table.bucketMode() == BucketMode.HASH_DYNAMIC;
    for (var e : store.newIndexFileHandler().scan("HASH")) {
      for (int hash : store.newIndexFileHandler().hashIndex(e.partition(), e.bucket()).readList(e.indexFile())) {
        require(bucketOfHash.put(List.of(e.partition(), hash), e.bucket()) == null, "two buckets have the hash " + hash);
      }
    }
    var fixed = isDynamic ? null : table.createRowKeyExtractor();
    for (var e : store.newScan().plan().files()) {
      var found = new ArrayList<BinaryRow>();
      store.newReaderFactoryBuilder().build(e.partition(), e.bucket(), DeletionVector.emptyFactory()).createRecordReader(e.file()).forEachRemaining(kv -> {
        String where = spell(kv.key(), table.schema().logicalTrimmedPrimaryKeysType()) + " in " + e.fileName();
        BinaryRow key = keys.trimmedPrimaryKey(kv.value()).copy();
        if (fixed != null) {
          fixed.setRecord(kv.value());
        }
        Integer bucket = isDynamic ? bucketOfHash.get(List.of(e.partition(), key.hashCode())) : (Integer) fixed.bucket();
        require(Objects.equals(bucket, e.bucket()), where + " belongs into the bucket " + bucket);
        require(keys.partition(kv.value()).equals(e.partition()), where + " has another partition");
        require(order.compare(key, kv.key()) == 0, where + " has two keys");
        require(found.isEmpty() || order.compare(found.get(found.size() - 1), key) < 0, where + " is out of order");
        require(e.file().minSequenceNumber() <= kv.sequenceNumber() && kv.sequenceNumber() <= e.file().maxSequenceNumber(), where + " has another sequence");
        found.add(key);
      });
      require(found.size() == e.file().rowCount() && found.get(0).equals(e.minKey()) && found.get(found.size() - 1).equals(e.maxKey()),
          e.fileName() + " has other keys than its manifest");
    }
  }
}
