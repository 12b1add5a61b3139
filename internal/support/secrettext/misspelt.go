package secrettext

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	secretKeys = []string{"password", "passphrase", "secret", "secretKey", "accessKey", "privateKey", "apiKey"}
	// lookalikes are near to secretKeys, but are words of their own.
	lookalikes = []string{"primaryKey", "passport", "select", "server"}
	anyMember  = lazyregexp.New(`(([\w.-]+)["']\s*:\s*)("(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?|[^\s,{}\["']+)`)
)

// ResemblesKey reports whether a key is that of a secret, also if it is misspelt.
func ResemblesKey(key string) bool {
	nearest := spelling.Nearest(key, slices.Concat(secretKeys, lookalikes))
	return slices.Contains(secretKeys, nearest) || strings.EqualFold(key, "pass") || KeyName().MatchString(key)
}

// MaskFaultyLine is MaskLine for a line whose keys may be misspelt.
func MaskFaultyLine(line string) string {
	return anyMember().ReplaceAllStringFunc(MaskLine(line), func(member string) string {
		parts := anyMember().FindStringSubmatch(member)
		value := strings.Trim(parts[3], `"'`)
		if value == "" || IsReference(value) || !ResemblesKey(parts[2]) {
			return member
		}
		return parts[1] + strings.Replace(parts[3], value, plugins.SecretMask, 1)
	})
}
