import java.util.Properties;
import org.apache.hadoop.conf.Configuration;
import org.apache.paimon.CoreOptions;
import org.apache.paimon.hive.PaimonSerDe;

/** Answers one question with Paimon's connector for Hive 3. paimon.go lists the questions. */
public class PaimonInHive {
  public static void main(String[] args) throws Exception {
    if (args[0].equals("options")) {
      for (var option : CoreOptions.getOptions()) {
        String value = option.hasDefaultValue() ? option.defaultValue().toString() : "";
        System.out.println(option.key() + "=" + value);
        option.fallbackKeys().forEach(key -> System.out.println(key.getKey() + "=" + value));
      }
      return;
    }
    for (int i = 3; i < args.length; i++) {
      var entry = new Properties();
      entry.putAll(java.util.Map.of("location", "file://" + args[1], "columns", args[2], "columns.types", args[i]));
      try {
        new PaimonSerDe().initialize(new Configuration(), entry);
        System.out.println("accepted");
      } catch (IllegalArgumentException refusal) {
        System.out.println(refusal.getMessage().replace('\n', ' '));
      }
    }
  }
}
