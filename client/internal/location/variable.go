package location

import (
	"cmp"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
)

// FromVariable expands a location that begins with a variable whose value is a URL, such as ${env:DATABASE_URL}/orders.
// The result lacks the password of that URL. password is then the reference to the variable, from which a job takes it.
// Any other location stays as it is, also a local path in a variable. what names the location in errors.
func FromVariable(env *operation.Env, what, text string) (expanded, password string, _ error) {
	m := secrettext.ReferenceExpr().FindStringSubmatch(text)
	if m == nil || !strings.HasPrefix(text, m[0]) {
		return text, "", nil
	}
	if m[1] != "env" {
		return "", "", apierror.Usage(what, "put the URL into a variable, and write '${env:NAME}'", "a location cannot begin with ${%s:...}", m[1])
	}
	value, _ := env.Config.Getenv(m[2])
	if _, isURL := siteconf.SchemeOf(value); !isURL {
		return text, "", nil
	}
	url, secret := secrettext.CutPassword(value)
	if siteconf.HasPassword(url) || !utf8.ValidString(url) {
		return "", "", apierror.Usage(what, "write SCHEME://USER:PASSWORD@HOST/..., and percent-encode special characters in the password",
			"weft cannot separate the password from the URL in %s", m[2])
	}
	if secret != "" {
		password = m[0]
	}
	return joinURL(url, text[len(m[0]):]), password, nil
}

// joinURL appends a path with parameters to a URL that may have parameters itself.
func joinURL(url, more string) string {
	base, query, _ := strings.Cut(url, "?")
	path, moreQuery, _ := strings.Cut(more, "?")
	if strings.HasPrefix(path, "/") {
		base = strings.TrimSuffix(base, "/")
	}
	if query != "" && moreQuery != "" {
		query += "&" + moreQuery
	}
	if query = cmp.Or(query, moreQuery); query != "" {
		path += "?" + query
	}
	return base + path
}

// FromParam expands a location that begins with a parameter of the job whose value is a URL, such as ${db}/orders.
func FromParam(text string, params map[string]string) string {
	for name, value := range params {
		rest, hasName := strings.CutPrefix(text, "${"+name+"}")
		if _, isURL := siteconf.SchemeOf(value); hasName && isURL {
			return joinURL(value, rest)
		}
	}
	return text
}
