import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.util.HexFormat;
import oracle.sql.CharacterSet;

/** Prints the number of a character set, the bytes of a character in it, and those in UTF-8. */
public class Characters {
    public static void main(String[] args) throws Exception {
        StringBuilder out = new StringBuilder();
        HexFormat hex = HexFormat.of();
        for (int id : new int[] {852, 854, 871}) {
            CharacterSet set = CharacterSet.make(id);
            for (int c = 1; c <= Character.MAX_CODE_POINT; c += c < 0x10000 ? 1 : 997) {
                String text = Character.toString(c);
                try {
                    byte[] data = set.convert(text);
                    if (Character.getType(c) != Character.SURROGATE && set.toString(data, 0, data.length).equals(text)) {
                        out.append(id + " " + hex.formatHex(data) + " " + hex.formatHex(text.getBytes(StandardCharsets.UTF_8)) + "\n");
                    }
                } catch (SQLException lacking) {
                    continue;
                }
            }
        }
        System.out.print(out);
    }
}
