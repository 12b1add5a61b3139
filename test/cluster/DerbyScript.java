import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Paths;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;

/** Makes a Derby database. The arguments are its folder and a file of SQL, in which a semicolon ends each statement. */
public class DerbyScript {
  public static void main(String[] args) throws Exception {
    String script = new String(Files.readAllBytes(Paths.get(args[1])), StandardCharsets.UTF_8).replaceAll("(?m)--.*$", "");
    try (Connection c = DriverManager.getConnection("jdbc:derby:" + args[0] + ";create=true"); Statement s = c.createStatement()) {
      for (String sql : script.trim().split(";\\s*")) {
        s.execute(sql);
      }
    }
    try {
      DriverManager.getConnection("jdbc:derby:;shutdown=true");
    } catch (SQLException e) {
      if (!e.getSQLState().equals("XJ015")) { // this state reports a clean end
        throw e;
      }
    }
  }
}
