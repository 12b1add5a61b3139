import java.io.BufferedOutputStream;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.util.HexFormat;

/** Prints a line for each character set: its names, a tab, and "character:bytes" for all that it reads back. */
public class Charsets {
    public static void main(String[] args) {
        PrintStream out = new PrintStream(new BufferedOutputStream(System.out));
        for (Charset charset : Charset.availableCharsets().values()) {
            if (!charset.canEncode() || charset.name().matches(".*(UTF|CESU).*")) {
                continue;
            }
            out.print(charset.name() + " " + String.join(" ", charset.aliases()) + "\t");
            CharsetEncoder encoder = charset.newEncoder();
            int end = encoder.maxBytesPerChar() > 1 ? 0x30000 : 0x10000;
            for (int c = 0; c < end; c++) {
                if (c < 0x10000 && !encoder.canEncode((char) c)) {
                    continue;
                }
                String text = Character.toString(c);
                byte[] bytes = text.getBytes(charset);
                if (new String(bytes, charset).equals(text)) {
                    out.print(Integer.toHexString(c) + ":" + HexFormat.of().formatHex(bytes) + " ");
                }
            }
            out.println();
        }
        out.flush();
    }
}
