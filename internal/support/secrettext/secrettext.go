package secrettext

import (
	"net/url"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// secretWords are parts of key names whose values are never shown.
const secretWords = `password|passwd|pwd|secret|token|credential|access_?-?key|private_?-?key|encryption[.-]key|sasl\.jaas`

// The forms of secrets in clear text.
var (
	KeyName     = lazyregexp.New(`(?i)(` + secretWords + `)`)
	KeyValue    = lazyregexp.New(`(?i)((?:` + secretWords + `)[\w.-]*["']?\s*[:=]\s*)("(?:[^"\\]|\\.)*"?|'(?:[^'\\]|\\.)*'?|[^\s,}&;"']+)`)
	URLPassword = lazyregexp.New(`(?i)([?&;](?:` + secretWords + `)=)([^&;\s]+)`)
	UserInfo    = lazyregexp.New(`(//[^\s/:@"']*):([^\s/@"']+)@`)
	// PropertyPassword is ;password=value in a URL of SQL Server or Hive. The value may hold spaces and &, and ; within braces.
	PropertyPassword = lazyregexp.New(`(?i)(;\s*(?:\w*(?:password|pwd)|http\.header\.authorization)\s*=\s*)(\{(?:[^}]|\}\})*\}|(?:[^;"]|"[^\s,;\]}])+)`)
	// OracleLogin is jdbc:oracle:thin:user/password@. The password may be in quotes and hold an @.
	OracleLogin = lazyregexp.New(`(?i)(jdbc:oracle:\w+:[^\s/@]*/)(\\?"[^"]*"|[^"]+)@`)
)

// The forms of references.
var (
	ReferenceExpr = lazyregexp.New(`\$\{(env|file|secret|kubernetes):([^}]*)\}`)
	MountedExpr   = lazyregexp.New(`\$\{kubernetes:([^}]*)\}`)
	EncryptedExpr = lazyregexp.New(`^\$\{sealed:([A-Za-z0-9_-]+)\}$`)
	RefusedExpr   = lazyregexp.New(`\$\{(exec|sealed):[^}]*\}`)
)

// IsReference reports whether text names a secret instead of being one.
func IsReference(text string) bool {
	return strings.HasPrefix(text, "file:") || EncryptedExpr().MatchString(text) ||
		ReferenceExpr().MatchString(text) && ReferenceExpr().ReplaceAllString(text, "") == ""
}

// IsSecret reports whether the key or the text of a setting marks it as a secret.
func IsSecret(key, text string) bool {
	return KeyName().MatchString(key) || IsURLWithPassword(text) ||
		strings.Contains(text, "${file:") || strings.Contains(text, "${secret:") || strings.Contains(text, "${kubernetes:")
}

// IsClearSecret reports whether a setting has a secret itself, and no reference to it.
func IsClearSecret(key, text string) bool {
	return text != "" && IsSecret(key, text) && !IsReference(text)
}

// IsURLWithPassword reports whether text has a password in one of the forms that URLs use.
func IsURLWithPassword(text string) bool {
	return URLPassword().MatchString(text) || PropertyPassword().MatchString(text) || UserInfo().MatchString(text) || OracleLogin().MatchString(text)
}

// loginOfURL has the beginning of a URL up to its user, and the password after that.
var loginOfURL = lazyregexp.New(`^(?i)([a-z][a-z0-9+:]*://[^/:@?]*):([^/?]*)@`)

// passwordParameter is the parameter password of a URL, with the separators around it.
var passwordParameter = lazyregexp.New(`(?i)([?&])password=([^&]*)&?`)

// CutPassword returns a URL without the password that follows its user or is its parameter, and that password, decoded.
// It returns any other text as it is.
func CutPassword(text string) (rest, password string) {
	decode := url.PathUnescape
	if m := loginOfURL().FindStringSubmatch(text); m != nil {
		rest, password = m[1]+"@"+text[len(m[0]):], m[2]
	} else if m := passwordParameter().FindStringSubmatch(text); m != nil && strings.Contains(text, "://") {
		rest, password, decode = strings.TrimRight(strings.Replace(text, m[0], m[1], 1), "?&"), m[2], url.QueryUnescape
	} else {
		return text, ""
	}
	if plain, err := decode(password); err == nil {
		password = plain
	}
	return rest, password
}

// Parts returns the parts of a secret to mask: the passwords of a URL, or else the whole value.
func Parts(value string) []string {
	var parts []string
	for _, m := range URLPassword().FindAllStringSubmatch(value, -1) {
		parts = append(parts, m[2])
	}
	for _, m := range PropertyPassword().FindAllStringSubmatch(value, -1) {
		if password := strings.Trim(m[2], "{} "); password != "" && !slices.Contains(parts, password) {
			parts = append(parts, password)
		}
	}
	for _, m := range UserInfo().FindAllStringSubmatch(value, -1) {
		parts = append(parts, m[2])
	}
	for _, m := range OracleLogin().FindAllStringSubmatch(value, -1) {
		parts = append(parts, strings.Trim(m[2], `"`))
	}
	if len(parts) == 0 && value != "" {
		parts = []string{value}
	}
	return slices.DeleteFunc(parts, func(part string) bool { return part != "" && MountedExpr().FindString(part) == part })
}

// MaskLine masks likely secrets in a line of a job file: values of keys with secretWords,
// and passwords in URLs. References stay visible.
func MaskLine(line string) string {
	line = PropertyPassword().ReplaceAllStringFunc(line, func(found string) string {
		if parts := PropertyPassword().FindStringSubmatch(found); !IsReference(parts[2]) {
			return parts[1] + plugins.SecretMask
		}
		return found
	})
	line = KeyValue().ReplaceAllStringFunc(line, func(found string) string {
		parts := KeyValue().FindStringSubmatch(found)
		value := strings.Trim(parts[2], `"'`)
		if value == "" || IsReference(value) {
			return found
		}
		quote := ""
		if c := parts[2][0]; c == '"' || c == '\'' {
			quote = string(c)
		}
		return parts[1] + quote + plugins.SecretMask + quote
	})
	line = OracleLogin().ReplaceAllString(line, "${1}"+plugins.SecretMask+"@")
	return UserInfo().ReplaceAllString(line, "$1:"+plugins.SecretMask+"@")
}
