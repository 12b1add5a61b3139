import org.apache.flink.configuration.Configuration;
import org.apache.flink.table.api.TableEnvironment;

/** Runs each argument as a statement on a mini cluster of Flink, and prints the rows of the queries. */
public class FlinkSQL {
  public static void main(String[] statements) throws Exception {
    var settings = new Configuration();
    settings.setString("execution.runtime-mode", "batch");
    settings.setString("parallelism.default", "2");
    settings.setString("table.dml-sync", "true");
    for (String address : new String[] {"rest.bind-address", "jobmanager.bind-host", "taskmanager.bind-host"}) {
      settings.setString(address, "127.0.0.1");
    }
    var flink = TableEnvironment.create(settings);
    for (String statement : statements) {
      var result = flink.executeSql(statement);
      if (statement.startsWith("SELECT")) {
        result.collect().forEachRemaining(System.out::println);
      }
    }
    System.exit(0);
  }
}
