import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.format.Json;
import java.io.FileReader;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;

/**
 * Usage: DebeziumRecords PROPERTIES LAST_TEXT OUTPUT SCHEMAS. It writes the records that Kafka Connect would send, up to
 * one with that text. Each is a line with topic, key, value, and the name and the value of each header, separated by tabs.
 */
public class DebeziumRecords implements DebeziumEngine.ChangeConsumer<ChangeEvent<String, String>> {
  private final CompletableFuture<Void> done = new CompletableFuture<>();
  private String lastText;
  private PrintWriter output;

  public static void main(String[] args) throws Exception {
    System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "error");
    Properties properties = new Properties();
    properties.load(new FileReader(args[0]));
    properties.setProperty("tombstones.on.delete", "true");
    properties.setProperty("skipped.operations", "none");
    properties.setProperty("converter.schemas.enable", args[3]);
    DebeziumRecords reader = new DebeziumRecords();
    reader.lastText = args[1];
    reader.output = new PrintWriter(args[2], StandardCharsets.UTF_8);
    DebeziumEngine.CompletionCallback ended = (success, message, error) -> {
      if (!reader.done.isDone()) {
        System.err.println(message + ": " + error);
        System.exit(1);
      }
    };
    try (var engine = DebeziumEngine.create(Json.class, Json.class, Json.class).using(properties).using(ended).notifying(reader).build()) {
      new Thread(engine).start();
      reader.done.get();
    }
    reader.output.close();
    System.exit(0);
  }

  @Override
  public void handleBatch(List<ChangeEvent<String, String>> events,
      DebeziumEngine.RecordCommitter<ChangeEvent<String, String>> committer) throws InterruptedException {
    boolean isLast = false;
    for (var event : events) {
      String value = Objects.toString(event.value(), "");
      output.print(event.destination() + "\t" + Objects.toString(event.key(), "") + "\t" + value);
      for (var header : event.headers()) {
        output.print("\t" + header.getKey() + "\t" + header.getValue());
      }
      output.println();
      isLast |= value.contains(lastText);
      committer.markProcessed(event);
    }
    committer.markBatchFinished();
    if (isLast) {
      done.complete(null);
    }
  }
}
