package jobfile

import (
	"fmt"
	"reflect"
	"strings"
	"unicode/utf8"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/plugins"
)

// secrets notes which strings of a side are secret, replaces ${env:} in the
// others, and refuses references weft does not know. config may be nil.
func (l *loader) secrets(which string, parameter *jsontree.Node, config reflect.Type, prefix string) {
	typed := make(map[string]*jsontree.Node)
	if config != nil {
		jsonconfig.TypedSecrets(parameter, config, "", typed)
	}
	if l.Dialect != plugins.DialectNative {
		for _, n := range typed {
			if n.Kind == jsontree.Number { // a password without quotes; only strings are encrypted
				n.Kind = jsontree.String
			}
		}
	}
	jsontree.Visit(parameter, jsontree.String, "", "", func(n *jsontree.Node, pointer, key string) {
		setting := prefix + strings.ReplaceAll(strings.TrimPrefix(pointer, "/"), "/", ".")
		if bad := secrettext.RefusedExpr().FindStringSubmatch(n.Text); bad != nil {
			l.fail(diag.Whole(n), diag.CodeSecretRef, setting, fmt.Sprintf("${%s:...} is not supported", bad[1]), "use ${env:NAME} or file:/path")
			return
		}
		if typed[pointer] != nil || secrettext.IsSecret(key, n.Text) {
			l.secret(which, n, pointer, setting)
			return
		}
		l.environment(n, setting)
		if !secrettext.IsURLWithPassword(n.Text) {
			return
		}
		l.spec.Secrets = append(l.spec.Secrets, "/"+which+pointer) // a variable has brought the password
		if strings.HasPrefix(pointer+"/", "/path/") {
			n.Text = secrettext.MaskLine(n.Text)
			l.fail(diag.Whole(n), diag.CodeSecretRef, setting, "the variable has a URL with a password, which is no path", `the URL of a database belongs into "url"`)
		}
	})
}

func (l *loader) secret(which string, n *jsontree.Node, pointer, setting string) {
	if n.Text == "" {
		return
	}
	l.spec.Secrets = append(l.spec.Secrets, "/"+which+pointer)
	if !secrettext.IsReference(n.Text) && !secrettext.ReferenceExpr().MatchString(n.Text) {
		at := diag.Whole(n)
		l.note(at, diag.CodePlainSecret, plainSeverity(l.Strict), setting, "the job file contains a secret in clear text",
			"use ${env:NAME} or file:/path")
	}
}

// plainSeverity returns the severity of a secret in clear text. Without --strict it is a
// note, because every FlinkX and DataX job has one.
func plainSeverity(strict bool) plugins.Severity {
	if strict {
		return plugins.Fail
	}
	return plugins.Note
}

// environment replaces ${env:NAME} in a string that is not a secret.
func (l *loader) environment(n *jsontree.Node, setting string) {
	n.Text = secrettext.ReferenceExpr().ReplaceAllStringFunc(n.Text, func(ref string) string {
		m := secrettext.ReferenceExpr().FindStringSubmatch(ref)
		value, ok := l.Getenv(m[2])
		if !ok {
			l.fail(diag.Whole(n), diag.CodeSecretRef, setting, fmt.Sprintf("environment variable %s is not set", m[2]), "")
		} else if !utf8.ValidString(value) {
			l.fail(diag.Whole(n), diag.CodeSecretRef, setting, fmt.Sprintf("the value of environment variable %s is not UTF-8", m[2]), convertValueHint)
		}
		return value
	})
}
