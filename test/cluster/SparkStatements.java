import org.apache.spark.sql.SparkSession;

/** Runs statements on an Iceberg catalogue, whose URL is the first argument. */
public class SparkStatements {
  public static void main(String[] args) {
    SparkSession spark = SparkSession.builder().master("local[1]")
        .config("spark.ui.enabled", false)
        .config("spark.log.level", "OFF")
        .config("spark.driver.host", "127.0.0.1")
        .config("spark.sql.shuffle.partitions", 1)
        .config("spark.sql.codegen.wholeStage", false)
        .config("spark.sql.session.timeZone", "UTC")
        .config("spark.sql.extensions", "org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions")
        .config("spark.sql.defaultCatalog", "lake")
        .config("spark.sql.catalog.lake", "org.apache.iceberg.spark.SparkCatalog")
        .config("spark.sql.catalog.lake.type", "rest")
        .config("spark.sql.catalog.lake.uri", args[0])
        .getOrCreate();
    for (int i = 1; i < args.length; i++) {
      try {
        for (var row : spark.sql(args[i]).collectAsList()) {
          if (args[i].startsWith("SELECT")) System.out.println("row: " + row.mkString("|"));
        }
      } catch (Exception e) {
        for (Throwable cause = e; cause != null; cause = cause.getCause()) {
          System.out.println(args[i] + ": " + cause.toString().lines().findFirst().orElse(""));
        }
        System.exit(1);
      }
    }
    System.exit(0);
  }
}
