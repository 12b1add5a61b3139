package filesource

import (
	"path"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/format/fileformat"
	"github.com/weft-hadoop/weft/internal/fsys"
)

// Partition returns the value of a folder key=value in a path, decoded as
// org.apache.hadoop.hive.common.FileUtils.unescapePathName does; null is Hive's
// name for the partition of NULL. The keys of fileformat stand for the file itself.
func Partition(name, key string) (value string, null, ok bool) {
	switch key {
	case fileformat.FileName:
		return path.Base(name), false, true
	case fileformat.FilePath:
		at, err := fsys.Parse(name)
		return at.Name, false, err == nil
	}
	for part := range strings.SplitSeq(path.Dir(name), "/") {
		k, v, found := strings.Cut(part, "=")
		if found && strings.EqualFold(k, key) {
			return unescape(v), v == "__HIVE_DEFAULT_PARTITION__", true
		}
	}
	return "", false, false
}

// unescape undoes %XX; anything else stays as it is.
func unescape(s string) string {
	var out strings.Builder
	for i := 0; i < len(s); i++ {
		if s[i] == '%' && i+2 < len(s) {
			if b, err := strconv.ParseUint(s[i+1:i+3], 16, 8); err == nil {
				out.WriteByte(byte(b))
				i += 2
				continue
			}
		}
		out.WriteByte(s[i])
	}
	return out.String()
}
