import java.sql.*;

/** Prints the instants in table T. Arguments: URL, user, password. */
public class LocalTimes {
    public static void main(String[] args) throws Exception {
        try (Connection c = DriverManager.getConnection(args[0], args[1], args[2])) {
            for (ResultSet r = c.createStatement().executeQuery("SELECT l FROM t"); r.next(); ) {
                System.out.println(r.getTimestamp(1).toInstant());
            }
        }
    }
}
