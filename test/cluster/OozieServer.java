/** Starts Oozie. Its Jetty cannot parse a version of Java with four numbers, such as 17.0.21.1. */
public class OozieServer {
  public static void main(String[] args) throws Exception {
    System.setProperty("java.version", String.valueOf(Runtime.version().feature()));
    org.apache.oozie.server.EmbeddedOozieServer.main(args);
  }
}
