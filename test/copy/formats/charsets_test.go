//go:build long

package formats

import (
	_ "embed"
	"encoding/hex"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/test/cluster"
)

//go:embed peers/Charsets.java
var charsetsSource string

// Under each name that both know, weft writes a character as Java does or refuses it, and reads Java's bytes.
func TestCharsetsAreThoseOfJava(t *testing.T) {
	argv, err := withHive(t.Context(), cluster.Hive4, "Charsets", charsetsSource)
	must(t, err)
	out, err := exec.CommandContext(t.Context(), argv[0], argv[1:]...).Output()
	must(t, err)
	compared := map[[2]string]bool{}
	for line := range strings.Lines(string(out)) {
		names, list, _ := strings.Cut(line, "\t")
		inJava := map[rune]string{}
		for pair := range strings.FieldsSeq(list) {
			number, code, _ := strings.Cut(pair, ":")
			r, err := strconv.ParseInt(number, 16, 32)
			must(t, err)
			inJava[rune(r)] = code
		}
		for name := range strings.FieldsSeq(names) {
			c, err := textfile.FindCharset(name)
			if pair := [2]string{names, c.String()}; err == nil && c.SuitsHive() && name != "default" && !compared[pair] {
				compared[pair] = true
				compareCharset(t, name, c, inJava)
			}
		}
	}
	if len(compared) < 50 {
		t.Errorf("only %d character sets were compared", len(compared))
	}
}

func compareCharset(t *testing.T, name string, c textfile.Charset, inJava map[rune]string) {
	for r := range rune(0x30000) {
		if !utf8.ValidRune(r) || r > 0xffff && len(inJava) <= 256 {
			continue
		}
		written, err := c.Append(nil, []byte(string(r)))
		mayLack := unicode.In(r, unicode.Cc, unicode.Co) || strings.ContainsRune("¥‾", r) && c.String() == "ISO-2022-JP"
		if got := hex.EncodeToString(written); got != inJava[r] && (err == nil || !mayLack) {
			t.Errorf("%s: weft writes %U as %q, and Java as %q", name, r, got, inJava[r])
			return
		}
		if text, ok := c.Decode(written); err == nil && r != utf8.RuneError && (!ok || string(text) != string(r)) {
			t.Errorf("%s: weft reads %x as %+q, and Java as %U", name, written, text, r)
			return
		}
	}
}
