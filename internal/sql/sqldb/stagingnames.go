package sqldb

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// StagingNames returns the name of the staging table, and the name that the old table has until it
// is dropped. Both depend only on run and table, so all generations agree. They have at most
// limitBytes bytes (MySQL 64 characters, PostgreSQL 63 bytes).
func StagingNames(run, table string, limitBytes int) (staging, replaced string) {
	sum := sha256.Sum256([]byte(run + "\x00" + table))
	prefix := "_weft_" + hex.EncodeToString(sum[:5])
	keep := max(limitBytes-len(prefix)-len("_old_"), 0)
	if len(table) > keep {
		for keep > 0 && !utf8.RuneStart(table[keep]) {
			keep--
		}
		table = table[:keep]
	}
	return prefix + "_new_" + table, prefix + "_old_" + table
}

var stagingPrefix = lazyregexp.New(`^_weft_[0-9a-f]{10}_new_`)

// WithoutStagingName lets a text of the server name the target, where it names the staging table or one of its constraints.
// into is the table that got the rows. The text stays as it is if that is no staging table.
func WithoutStagingName(text, into string) string {
	if prefix := stagingPrefix().FindString(into); prefix != "" {
		return strings.ReplaceAll(text, prefix, "")
	}
	return text
}
