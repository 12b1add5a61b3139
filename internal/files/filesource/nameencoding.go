package filesource

import (
	"fmt"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/plugins"
)

// CheckUTF8 refuses the location of a file or folder that is not UTF-8. Plans and ledgers keep names as JSON, which replaces
// such bytes. The run would then read, write or remove another file.
func CheckUTF8(op, location string) error {
	if utf8.ValidString(location) {
		return nil
	}
	hint := "give that file or folder a name in UTF-8"
	if scheme, _, _ := strings.Cut(location, "://"); scheme == "ftp" || scheme == "ftps" || scheme == "sftp" {
		hint = "set controlEncoding to the character set of the server's names, for example to GBK"
	}
	return Fatal(plugins.ReasonConfig, op, hint, fmt.Errorf("the path %q is not UTF-8", location))
}
