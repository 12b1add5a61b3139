import com.github.shyiko.mysql.binlog.BinaryLogClient;
import com.github.shyiko.mysql.binlog.event.*;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer;
import com.github.shyiko.mysql.binlog.event.deserialization.EventDeserializer.CompatibilityMode;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.URI;
import java.nio.file.Files;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.time.LocalDateTime;
import java.util.*;
import java.util.concurrent.*;
import org.apache.paimon.data.*;
import org.apache.paimon.fs.Path;
import org.apache.paimon.fs.local.LocalFileIO;
import org.apache.paimon.schema.Schema;
import org.apache.paimon.schema.SchemaManager;
import org.apache.paimon.table.FileStoreTableFactory;
import org.apache.paimon.table.sink.BatchWriteBuilder;
import org.apache.paimon.table.sink.CommitMessage;
import org.apache.paimon.types.DataTypes;
import org.apache.paimon.types.RowKind;

/**
 * Keeps a table of Paimon equal to the table t of MySQL, with two threads and one commit. It does not compact.
 * The arguments are "load" or "log", the URL of the database, and the folder of the table.
 */
public class PaimonPeer {
  static final String PASSWORD = System.getenv("WEFT_SOURCE_PASSWORD");
  static final ExecutorService THREADS = Executors.newFixedThreadPool(2);
  static URI source;

  public static void main(String[] args) throws Exception {
    try {
      source = URI.create(args[1]);
      run(args[0].equals("load"), args[2]);
    } finally {
      THREADS.shutdownNow();
    }
  }

  static void run(boolean loads, String folder) throws Exception {
    if (loads) {
      new SchemaManager(LocalFileIO.create(), new Path(folder)).createTable(Schema.newBuilder()
          .column("id", DataTypes.BIGINT()).column("user_id", DataTypes.INT()).column("status", DataTypes.INT())
          .column("created_at", DataTypes.TIMESTAMP(0)).column("amount", DataTypes.DECIMAL(12, 2))
          .column("city", DataTypes.STRING()).column("name", DataTypes.STRING()).column("remark", DataTypes.STRING())
          .primaryKey("id").option("bucket", "4").option("write-only", "true").build());
    }
    var builder = FileStoreTableFactory.create(LocalFileIO.create(), new Path(folder)).newBatchWriteBuilder();
    var position = java.nio.file.Path.of(folder + ".position");
    String[] end = firstRow("SHOW BINARY LOG STATUS");
    var messages = loads ? load(builder) : follow(builder, Files.readString(position).split(" "));
    try (var commit = builder.newCommit()) {
      commit.commit(messages);
    }
    Files.writeString(position, String.join(" ", end)); // the source is idle meanwhile
  }

  static Connection connect() throws Exception {
    return DriverManager.getConnection("jdbc:mysql://" + source.getHost() + ":" + source.getPort() + source.getPath() + "?" + source.getQuery(),
        source.getUserInfo(), PASSWORD);
  }

  static String[] firstRow(String query) throws Exception {
    try (var connection = connect(); var rows = connection.createStatement().executeQuery(query)) {
      rows.next();
      return new String[] {rows.getString(1), rows.getString(2)};
    }
  }

  /** Lets each thread read and write half of the ids. */
  static List<CommitMessage> load(BatchWriteBuilder builder) throws Exception {
    String[] ids = firstRow("SELECT min(id), max(id) FROM t");
    long middle = (Long.parseLong(ids[0]) + Long.parseLong(ids[1])) / 2;
    var first = THREADS.submit(() -> loadRange(builder, "id <= " + middle));
    var second = THREADS.submit(() -> loadRange(builder, "id > " + middle));
    var messages = new ArrayList<>(first.get());
    messages.addAll(second.get());
    return messages;
  }

  static List<CommitMessage> loadRange(BatchWriteBuilder builder, String condition) throws Exception {
    try (var connection = connect(); var write = builder.newWrite()) {
      var statement = connection.createStatement();
      statement.setFetchSize(Integer.MIN_VALUE); // streams the rows
      ResultSet r = statement.executeQuery("SELECT * FROM t WHERE " + condition);
      while (r.next()) {
        write.write(GenericRow.of(r.getLong(1), r.getInt(2), r.getInt(3), Timestamp.fromLocalDateTime(r.getObject(4, LocalDateTime.class)),
            Decimal.fromBigDecimal(r.getBigDecimal(5), 12, 2), text(r.getBytes(6)), text(r.getBytes(7)), text(r.getBytes(8))));
      }
      return write.prepareCommit();
    }
  }

  static BinaryString text(Object bytes) {
    return BinaryString.fromBytes((byte[]) bytes);
  }

  /** Lets one thread decode the binlog up to its end, and the other write the changes. */
  static List<CommitMessage> follow(BatchWriteBuilder builder, String[] from) throws Exception {
    var batches = new ArrayBlockingQueue<List<GenericRow>>(16);
    var reader = THREADS.submit(() -> {
      try {
        readLog(from, batches);
      } finally {
        batches.put(List.of());
      }
      return null;
    });
    try (var write = builder.newWrite()) {
      for (var batch = batches.take(); !batch.isEmpty(); batch = batches.take()) {
        for (var row : batch) {
          write.write(row);
        }
      }
      reader.get();
      return write.prepareCommit();
    }
  }

  static void readLog(String[] from, BlockingQueue<List<GenericRow>> batches) throws Exception {
    var log = new BinaryLogClient(source.getHost(), source.getPort(), source.getUserInfo(), PASSWORD);
    var decoder = new EventDeserializer();
    decoder.setCompatibilityMode(CompatibilityMode.DATE_AND_TIME_AS_LONG, CompatibilityMode.CHAR_AND_BINARY_AS_BYTE_ARRAY);
    log.setEventDeserializer(decoder);
    log.setBinlogFilename(from[0]);
    log.setBinlogPosition(Long.parseLong(from[1]));
    log.setBlocking(false);
    log.setKeepAlive(false);
    var batch = new ArrayList<GenericRow>();
    log.registerEventListener(event -> {
      EventData data = event.getData();
      if (data instanceof WriteRowsEventData inserts) {
        inserts.getRows().forEach(values -> batch.add(rowOf(RowKind.INSERT, values)));
      } else if (data instanceof UpdateRowsEventData updates) {
        updates.getRows().forEach(versions -> batch.add(rowOf(RowKind.UPDATE_AFTER, versions.getValue())));
      } else if (data instanceof DeleteRowsEventData deletes) {
        deletes.getRows().forEach(values -> batch.add(rowOf(RowKind.DELETE, values)));
      }
      if (batch.size() >= 1000) {
        handOver(batch, batches);
      }
    });
    log.connect();
    if (!batch.isEmpty()) {
      handOver(batch, batches);
    }
  }

  static void handOver(List<GenericRow> batch, BlockingQueue<List<GenericRow>> batches) {
    try {
      batches.put(List.copyOf(batch));
      batch.clear();
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  static GenericRow rowOf(RowKind kind, Serializable[] v) {
    return GenericRow.ofKind(kind, v[0], v[1], v[2], Timestamp.fromEpochMillis((Long) v[3]), Decimal.fromBigDecimal((BigDecimal) v[4], 12, 2),
        text(v[5]), text(v[6]), text(v[7]));
  }
}
