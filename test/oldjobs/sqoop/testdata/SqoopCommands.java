import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.io.PrintStream;
import org.apache.hadoop.conf.Configuration;

/** Runs each line of standard input as a command of Sqoop, and prints its exit code. NUL separates the arguments. */
public class SqoopCommands {
  public static void main(String[] unused) throws Exception {
    PrintStream answers = System.out;
    System.setOut(System.err);
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    BufferedReader commands = new BufferedReader(new InputStreamReader(System.in, "UTF-8"));
    for (String line; (line = commands.readLine()) != null; ) {
      Thread.currentThread().setContextClassLoader(loader);
      Configuration conf = new Configuration();
      conf.set("mapreduce.jobtracker.address", "local");
      conf.set("mapreduce.client.completion.pollinterval", "50");
      conf.set("hadoop.tmp.dir", System.getProperty("user.dir") + "/hadoop");
      conf.set("mapreduce.jobtracker.staging.root.dir", System.getProperty("user.dir") + "/staging");
      answers.println(org.apache.sqoop.Sqoop.runTool(line.split("\0", -1), conf));
      answers.flush();
    }
    System.exit(0);
  }
}
