package sqldb

import (
	"crypto/sha256"
	"encoding/hex"
	"unicode/utf8"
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
