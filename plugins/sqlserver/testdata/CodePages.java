import java.nio.charset.Charset;

/** Prints code page, code and character of each pair of bytes that Java knows. Microsoft's JDBC driver uses these sets. */
public class CodePages {
    public static void main(String[] args) {
        StringBuilder out = new StringBuilder();
        for (int page : new int[] {932, 936, 949, 950}) {
            Charset set = Charset.forName("MS" + page);
            for (int code = 0x8000; code <= 0xFFFF; code++) {
                String text = new String(new byte[] {(byte) (code >> 8), (byte) code}, set);
                if (text.length() == 1 && text.charAt(0) != 0xFFFD) {
                    out.append(page + " " + code + " " + (int) text.charAt(0) + "\n");
                }
            }
        }
        System.out.print(out);
    }
}
