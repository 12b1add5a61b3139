import com.fasterxml.jackson.databind.*;
import jakarta.servlet.http.*;
import java.io.IOException;
import java.math.BigDecimal;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.*;
import java.util.*;
import org.apache.hadoop.conf.Configuration;
import org.apache.iceberg.*;
import org.apache.iceberg.catalog.TableIdentifier;
import org.apache.iceberg.data.*;
import org.apache.iceberg.data.Record;
import org.apache.iceberg.data.parquet.GenericParquetReaders;
import org.apache.iceberg.deletes.*;
import org.apache.iceberg.expressions.*;
import org.apache.iceberg.hadoop.HadoopFileIO;
import org.apache.iceberg.io.*;
import org.apache.iceberg.jdbc.JdbcCatalog;
import org.apache.iceberg.mapping.*;
import org.apache.iceberg.parquet.Parquet;
import org.apache.iceberg.rest.*;
import org.apache.iceberg.transforms.Transforms;
import org.apache.iceberg.types.*;
import org.apache.iceberg.util.ByteBuffers;
import org.eclipse.jetty.ee10.servlet.*;
import org.eclipse.jetty.server.Server;

/** Serves Iceberg's REST catalogue. An instance runs one script; iceberg.go describes the commands. */
public class IcebergCatalog {
  static final ObjectMapper JSON = new ObjectMapper();
  static final JdbcCatalog CATALOG = new JdbcCatalog();

  /** The arguments are a folder and a port. */
  public static void main(String[] args) throws Exception {
    CATALOG.initialize("test", Map.of("uri", "jdbc:sqlite:" + args[0] + "/catalog.db?synchronous=off", "clients", "1",
        "jdbc.schema-version", "V1", "warehouse", "file://" + args[0] + "/warehouse", "io-impl", AnyFiles.class.getName()));
    var handler = new ServletContextHandler();
    handler.addServlet(new ServletHolder(new RESTCatalogServlet(new RESTCatalogAdapter(CATALOG))), "/*");
    handler.addServlet(new ServletHolder(new Scripts()), "/script");
    var server = new Server(new InetSocketAddress("127.0.0.1", Integer.parseInt(args[1])));
    server.setHandler(handler);
    server.start();
  }

  /** Writes local files without Hadoop, because that starts a process for each. */
  public static class AnyFiles implements FileIO {
    static final FileIO HADOOP = new HadoopFileIO(new Configuration());

    public InputFile newInputFile(String path) {
      return HADOOP.newInputFile(path);
    }

    public OutputFile newOutputFile(String path) {
      if (!path.startsWith("file:")) return HADOOP.newOutputFile(path);
      OutputFile local = Files.localOutput(path.substring("file:".length()));
      return new OutputFile() {
        public PositionOutputStream create() { return local.create(); }
        public PositionOutputStream createOrOverwrite() { return local.createOrOverwrite(); }
        public String location() { return path; }
        public InputFile toInputFile() { return HADOOP.newInputFile(path); }
      };
    }

    public void deleteFile(String path) { HADOOP.deleteFile(path); }

    public Map<String, String> properties() { return Map.of(); }
  }

  static class Scripts extends HttpServlet {
    @Override
    protected void doPost(HttpServletRequest request, HttpServletResponse response) throws IOException {
      request.setCharacterEncoding("UTF-8");
      response.setCharacterEncoding("UTF-8");
      try {
        var script = new IcebergCatalog(request.getParameter("table"));
        for (String line : request.getReader().lines().filter(text -> !text.isBlank()).toList()) {
          String[] words = (line.strip() + " ").split(" ", 2);
          script.run(words[0], JSON.readTree("[" + words[1] + "]"));
        }
        response.getWriter().print(JSON.writeValueAsString(script.output));
      } catch (Exception | LinkageError e) {
        response.setStatus(500);
        e.printStackTrace(response.getWriter());
      }
    }
  }

  final String name;
  final List<String> output = new ArrayList<>();
  final List<DataFile> written = new ArrayList<>();
  final List<ContentFile<?>> pending = new ArrayList<>();
  Table table;
  int lastId;

  IcebergCatalog(String name) {
    this.name = name;
    if (name.contains("/")) {
      table = new BaseTable(new StaticTableOperations(name, AnyFiles.HADOOP), name);
    } else if (CATALOG.tableExists(TableIdentifier.parse(name))) {
      table = CATALOG.loadTable(TableIdentifier.parse(name));
    }
  }

  void run(String command, JsonNode args) throws IOException {
    String first = args.path(0).asText(), second = args.path(1).asText();
    switch (command) {
      case "create" -> table = CATALOG.buildTable(TableIdentifier.parse(name), new Schema(type(args.get(1)).asStructType().fields()))
          .withProperty("format-version", first).create();
      case "set" -> table.updateProperties().set(first, second).commit();
      case "partition" -> table.updateSpec().addField(Expressions.transform(second, Transforms.fromString(first))).commit();
      case "add" -> addColumn(first, type(args.get(1)), args.get(2));
      case "drop" -> table.updateSchema().deleteColumn(first).commit();
      case "rename" -> table.updateSchema().renameColumn(first, second).commit();
      case "promote" -> table.updateSchema().updateColumn(first, Types.fromPrimitiveString(second)).commit();
      case "map" -> table.updateProperties().set(TableProperties.DEFAULT_NAME_MAPPING, NameMappingParser.toJson(MappingUtil.create(table.schema()))).commit();
      case "rows" -> writeRows(args);
      case "import" -> pending.add(DataFiles.builder(table.spec()).withInputFile(AnyFiles.HADOOP.newInputFile(first))
          .withRecordCount(args.get(1).asLong()).withPartitionPath(args.get(2).asText()).build());
      case "positions" -> deletePositions(written.get(args.get(0).asInt()), args.get(1));
      case "equal" -> deleteEqual(table.specs().get(args.get(0).asInt()), table.schema().select(second.split(",")), args.get(2));
      case "commit" -> commit(first.isEmpty() ? "main" : first);
      case "clear" -> table.newDelete().deleteFromRowFilter(Expressions.alwaysTrue()).commit();
      case "tag" -> tag(first, snapshotOf(second));
      case "branch" -> table.manageSnapshots().createBranch(first, snapshotOf(second)).commit();
      case "unname" -> (table.refs().get(first).isTag() ? table.manageSnapshots().removeTag(first) : table.manageSnapshots().removeBranch(first)).commit();
      case "rollback" -> table.manageSnapshots().setCurrentSnapshot(snapshotOf(first)).commit();
      case "expire" -> (first.isEmpty() ? table.expireSnapshots().expireOlderThan(Long.MAX_VALUE) : table.expireSnapshots().expireSnapshotId(snapshotOf(first))).commit();
      case "snapshots" -> table.snapshots().forEach(snapshot -> output.add("" + snapshot.snapshotId()));
      case "location" -> output.add(table.location());
      case "filters" -> checkFilters();
      case "read" -> print(first.isEmpty() ? IcebergGenerics.read(table).build() : IcebergGenerics.read(table).useSnapshot(snapshotOf(first)).build());
      case "columns" -> {
        if (table != null) output.add(JSON.writeValueAsString(table.schema().columns().stream().map(field -> field.name()).toList()));
      }
      case "appended" -> printAppended();
      default -> throw new IllegalArgumentException(command);
    }
  }

  /** Takes an id, a tag or a branch. The default is main. */
  long snapshotOf(String name) {
    return name.matches("[0-9]+") ? Long.parseLong(name) : table.snapshot(name.isEmpty() ? "main" : name).snapshotId();
  }

  void tag(String name, long id) {
    (table.refs().containsKey(name) ? table.manageSnapshots().replaceTag(name, id) : table.manageSnapshots().createTag(name, id)).commit();
  }

  void print(CloseableIterable<Record> rows) throws IOException {
    try (rows) {
      for (Record row : rows) {
        output.add(JSON.writeValueAsString(table.schema().columns().stream().map(field -> plain(row.getField(field.name()))).toList()));
      }
    }
  }

  void printAppended() throws IOException {
    try (var tasks = table.newIncrementalAppendScan().planFiles()) {
      for (FileScanTask task : tasks) {
        print(Parquet.read(table.io().newInputFile(task.file().location())).project(table.schema())
            .createReaderFunc(stored -> GenericParquetReaders.buildReader(table.schema(), stored)).build());
      }
    }
  }

  Type type(JsonNode node) {
    if (node.isTextual()) return Types.fromTypeName(node.asText());
    if (node.isArray() && node.size() == 1) return Types.ListType.ofOptional(++lastId, type(node.get(0)));
    if (node.isArray()) return Types.MapType.ofOptional(++lastId, ++lastId, type(node.get(0)), type(node.get(1)));
    var fields = new ArrayList<Types.NestedField>();
    for (var member : node.properties()) {
      var field = Types.NestedField.optional(++lastId, member.getKey().replace("!", ""), type(member.getValue()));
      fields.add(member.getKey().endsWith("!") ? field.asRequired() : field);
    }
    return Types.StructType.of(fields);
  }

  void addColumn(String path, Type type, JsonNode initial) {
    int dot = path.lastIndexOf('.');
    Literal<?> value = initial == null ? null : Expressions.lit(SingleValueParser.fromJson(type, initial));
    table.updateSchema().addColumn(dot < 0 ? null : path.substring(0, dot), path.substring(dot + 1), type, null, value).commit();
  }

  static Object value(Type type, JsonNode node) {
    if (node == null || node.isNull()) return null;
    String text = node.asText();
    return switch (type.typeId()) {
      case INTEGER -> Integer.valueOf(text);
      case FLOAT -> Float.valueOf(text);
      case DOUBLE -> Double.valueOf(text);
      case DATE -> LocalDate.parse(text);
      case TIME -> LocalTime.parse(text);
      case TIMESTAMP, TIMESTAMP_NANO -> text.endsWith("Z") ? OffsetDateTime.parse(text) : LocalDateTime.parse(text);
      case FIXED -> HexFormat.of().parseHex(text);
      case LIST -> {
        var list = new ArrayList<>();
        node.forEach(element -> list.add(value(type.asListType().elementType(), element)));
        yield list;
      }
      case MAP -> {
        var map = new LinkedHashMap<>();
        for (var member : node.properties()) {
          map.put(value(type.asMapType().keyType(), JSON.valueToTree(member.getKey())), value(type.asMapType().valueType(), member.getValue()));
        }
        yield map;
      }
      case STRUCT -> {
        Record record = GenericRecord.create(type.asStructType());
        for (int i = 0; i < record.size(); i++) {
          var field = record.struct().fields().get(i);
          record.set(i, value(field.type(), node.isArray() ? node.get(i) : node.get(field.name())));
        }
        yield record;
      }
      default -> SingleValueParser.fromJson(type, node);
    };
  }

  /** Undoes value. */
  static Object plain(Object value) {
    if (value instanceof BigDecimal decimal) return decimal.toPlainString();
    if (value == null || value instanceof Number || value instanceof Boolean) return value;
    if (value instanceof ByteBuffer buffer) return plain(ByteBuffers.toByteArray(buffer));
    if (value instanceof byte[] bytes) return HexFormat.of().formatHex(bytes);
    if (value instanceof List<?> list) return list.stream().map(IcebergCatalog::plain).toList();
    var members = new LinkedHashMap<>();
    if (value instanceof Map<?, ?> map) {
      map.forEach((key, member) -> members.put(plain(key), plain(member)));
    } else if (value instanceof Record record) {
      record.struct().fields().forEach(field -> members.put(field.name(), plain(record.getField(field.name()))));
    } else {
      return value.toString();
    }
    return members;
  }

  Record row(JsonNode node) { return (Record) value(table.schema().asStruct(), node); }

  StructLike internal(Record row) { return new InternalRecordWrapper(table.schema().asStruct()).wrap(row); }

  PartitionKey partition(PartitionSpec spec, JsonNode row) {
    var key = new PartitionKey(spec, table.schema());
    key.partition(internal(row(row)));
    return spec.isPartitioned() ? key : null;
  }

  OutputFileFactory.Builder files() { return OutputFileFactory.builderFor(table, 0, 0); }

  GenericFileWriterFactory.Builder writers() { return new GenericFileWriterFactory.Builder(table); }

  void writeRows(JsonNode rows) throws IOException {
    var out = writers().build().newDataWriter(files().build().newOutputFile(), table.spec(), partition(table.spec(), rows.get(0)));
    rows.forEach(row -> out.write(row(row)));
    out.close();
    written.add(out.toDataFile());
    pending.add(out.toDataFile());
  }

  void deletePositions(DataFile file, JsonNode positions) throws IOException {
    PartitionSpec spec = table.specs().get(file.specId());
    if (TableUtil.formatVersion(table) == 3) {
      var out = new BaseDVFileWriter(files().format(FileFormat.PUFFIN).build(), path -> null);
      positions.forEach(position -> out.delete(file.location(), position.asLong(), spec, file.partition()));
      out.close();
      pending.addAll(out.result().deleteFiles());
      return;
    }
    var out = writers().build().newPositionDeleteWriter(files().build().newOutputFile(), spec, file.partition());
    positions.forEach(position -> out.write(PositionDelete.<Record>create().set(file.location(), position.asLong())));
    out.close();
    pending.add(out.toDeleteFile());
  }

  void deleteEqual(PartitionSpec spec, Schema key, JsonNode row) throws IOException {
    var out = writers().equalityDeleteRowSchema(key).equalityFieldIds(key.columns().stream().mapToInt(Types.NestedField::fieldId).toArray())
        .build().newEqualityDeleteWriter(files().build().newOutputFile(), spec, partition(spec, row));
    out.write((Record) value(key.asStruct(), row));
    out.close();
    pending.add(out.toDeleteFile());
  }

  void commit(String branch) {
    RowDelta delta = table.newRowDelta().toBranch(branch);
    if (table.currentSnapshot() != null) delta.validateFromSnapshot(snapshotOf(table.refs().containsKey(branch) ? branch : "main"));
    for (var file : pending) {
      if (file instanceof DataFile data) delta.addRows(data);
      else delta.addDeletes((DeleteFile) file);
    }
    delta.commit();
    pending.clear();
  }

  List<Record> read(Expression filter) throws IOException {
    var list = new ArrayList<Record>();
    try (var rows = IcebergGenerics.read(table).where(filter).build()) {
      rows.forEach(list::add);
    }
    return list;
  }

  /** Looks for each value with a filter, because a full scan hides wrong bounds and partitions. */
  void checkFilters() throws IOException {
    List<Record> all = read(Expressions.alwaysTrue());
    for (var field : table.schema().columns()) {
      if (field.type().isNestedType()) continue;
      var counts = new HashMap<Object, Integer>();
      all.forEach(row -> counts.merge(internal(row).get(table.schema().columns().indexOf(field), Object.class), 1, Integer::sum));
      for (Object value : counts.keySet()) {
        Expression filter = equalTo(field.name(), value);
        int found = read(filter).size();
        if (found != counts.get(value)) throw new IllegalStateException(filter + " finds " + found + " of " + counts.get(value) + " rows");
      }
    }
  }

  static Expression equalTo(String column, Object value) {
    if (value == null) return Expressions.isNull(column);
    if (value instanceof Number number && Double.isNaN(number.doubleValue())) return Expressions.isNaN(column);
    return Expressions.equal(column, value);
  }
}
