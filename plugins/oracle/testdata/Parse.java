import java.nio.file.Files;
import java.nio.file.Path;
import oracle.dbtools.parser.plsql.SyntaxError;

/** Lets the parser of SQLcl judge statements. See sqlfront.Parser. */
public class Parse {
    public static void main(String[] args) throws Exception {
        int n = 0;
        for (String statement : Files.readString(Path.of(args[0])).split("\0")) {
            String script = statement + (statement.endsWith("END;") ? "" : "\n;");
            SyntaxError e = SyntaxError.checkSyntax(script, new String[] {"sql_statements"});
            System.out.println(n++ + " " + (e == null ? "ok" : e.getMessage().replace('\n', ' ')));
        }
    }
}
