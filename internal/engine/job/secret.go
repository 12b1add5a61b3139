package job

import (
	"cmp"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/engine/job/jsontree"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// A secret in a job file is text or a reference. The client resolves references just before
// the run. spec.json never has a secret in clear text:
//
//	"password": "${env:DB_PASSWORD}"     an environment variable
//	"password": "${file:/etc/weft/pw}"   a file, without its last line break
//	"password": "file:/etc/weft/pw"      the same; a relative path counts from
//	                                     where the program was started
//	"password": "${secret:shop.pw}"      an alias of Hadoop's credential providers
//	"password": "${kubernetes:shop/pw}"  a key of a Secret, which is read later; see MountedSecret
//
// Secrets are settings of type plugins.Secret, strings under keys such as password or token,
// and URLs with a password. Elsewhere, ${env:NAME} is replaced when the job is loaded.

var (
	referenceExpr = lazyregexp.New(`\$\{(env|file|secret|kubernetes):([^}]*)\}`)
	sealedExpr    = lazyregexp.New(`^\$\{sealed:([A-Za-z0-9_-]+)\}$`)
	refusedExpr   = lazyregexp.New(`\$\{(exec|sealed):[^}]*\}`)
	urlPassword   = lazyregexp.New(`(?i)([?&;](?:` + secretWords + `)=)([^&;\s]+)`)
)

// isReference reports whether text names a secret instead of being one.
func isReference(text string) bool {
	return strings.HasPrefix(text, "file:") || sealedExpr().MatchString(text) ||
		referenceExpr().MatchString(text) && referenceExpr().ReplaceAllString(text, "") == ""
}

// visitor is called for values below a node.
type visitor func(n *jsontree.Node, pointer, key string)

// visit walks the values of one kind in a tree. pointer is the RFC 6901 pointer, key the
// name of the nearest member above.
func visit(n *jsontree.Node, kind jsontree.Kind, pointer, key string, fn visitor) {
	switch n.Kind {
	case kind:
		fn(n, pointer, key)
	case jsontree.Array:
		for i, item := range n.Items {
			visit(item, kind, pointer+"/"+strconv.Itoa(i), key, fn)
		}
	case jsontree.Object:
		for _, m := range n.Members {
			visit(m.Value, kind, pointer+"/"+escapePointer(m.Key), m.Key, fn)
		}
	}
}

func escapePointer(key string) string { return strings.NewReplacer("~", "~0", "/", "~1").Replace(key) }

// secrets notes which strings of a side are secret, replaces ${env:} in the
// others, and refuses references weft does not know. config may be nil.
func (l *loader) secrets(which string, parameter *jsontree.Node, config reflect.Type, prefix string) {
	typed := make(map[string]*jsontree.Node)
	if config != nil {
		typedSecrets(parameter, config, "", typed)
	}
	if l.Dialect != plugins.DialectNative {
		for _, n := range typed {
			if n.Kind == jsontree.Number { // a password without quotes; only strings are sealed
				n.Kind = jsontree.String
			}
		}
	}
	visit(parameter, jsontree.String, "", "", func(n *jsontree.Node, pointer, key string) {
		setting := prefix + strings.ReplaceAll(strings.TrimPrefix(pointer, "/"), "/", ".")
		if bad := refusedExpr().FindStringSubmatch(n.Text); bad != nil {
			l.fail(whole(n), CodeSecretRef, setting, fmt.Sprintf("${%s:...} is not supported", bad[1]), "use ${env:NAME} or file:/path")
			return
		}
		if typed[pointer] != nil || isSecret(key, n.Text) {
			l.secret(which, n, pointer, setting)
			return
		}
		l.environment(n, setting)
	})
}

func isSecret(key, text string) bool {
	return secretKey().MatchString(key) || isURLWithPassword(text) ||
		strings.Contains(text, "${file:") || strings.Contains(text, "${secret:") || strings.Contains(text, "${kubernetes:")
}

func isURLWithPassword(text string) bool {
	return urlPassword().MatchString(text) || propertyPassword().MatchString(text) || userInfo().MatchString(text) || oracleLogin().MatchString(text)
}

func (l *loader) secret(which string, n *jsontree.Node, pointer, setting string) {
	if n.Text == "" {
		return
	}
	l.spec.Secrets = append(l.spec.Secrets, "/"+which+pointer)
	if !isReference(n.Text) && !referenceExpr().MatchString(n.Text) {
		at := whole(n)
		l.note(at, CodePlainSecret, plainSeverity(l.Strict), setting, "the job file contains a secret in clear text",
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
	n.Text = referenceExpr().ReplaceAllStringFunc(n.Text, func(ref string) string {
		m := referenceExpr().FindStringSubmatch(ref)
		value, ok := l.Getenv(m[2])
		if !ok {
			l.fail(whole(n), CodeSecretRef, setting, fmt.Sprintf("environment variable %s is not set", m[2]), "")
		}
		return value
	})
}

// typedSecrets finds the values that a config decodes into plugins.Secret.
func typedSecrets(n *jsontree.Node, t reflect.Type, pointer string, found map[string]*jsontree.Node) {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	switch {
	case t == secretType:
		found[pointer] = n
	case t.Kind() == reflect.Slice && n.Kind == jsontree.Array:
		for i, item := range n.Items {
			typedSecrets(item, t.Elem(), pointer+"/"+strconv.Itoa(i), found)
		}
	case t.Kind() == reflect.Slice:
		typedSecrets(n, t.Elem(), pointer, found)
	case t.Kind() == reflect.Map:
		for _, m := range n.Members {
			typedSecrets(m.Value, t.Elem(), pointer+"/"+escapePointer(m.Key), found)
		}
	case t.Kind() == reflect.Struct && !decodesItself(t):
		fields := fieldsOf(t)
		for _, m := range n.Members {
			if f, ok := fields.find(m.Key); ok {
				typedSecrets(m.Value, f.typ, pointer+"/"+escapePointer(m.Key), found)
			}
		}
	}
}

// Environment is what references are resolved against.
type Environment struct {
	// Getenv is os.LookupEnv, except in tests.
	Getenv func(string) (string, bool)
	// ReadFile is os.ReadFile with a size limit, except in tests.
	ReadFile func(string) ([]byte, error)
	// Stat is os.Stat, except in tests. It is used to check permissions.
	Stat func(string) (fs.FileInfo, error)
	// Credential returns the secret of an alias of Hadoop's credential providers.
	Credential func(alias string) (string, error)
}

// maxSecretBytes limits a file with a secret. It is ample for a key with certificates.
const maxSecretBytes = 1 << 20

func readSecret(path string) ([]byte, error) { return readAtMost(path, maxSecretBytes) }

// ProcessEnvironment is this process's environment and disk. It knows no credential
// providers.
func ProcessEnvironment() Environment {
	return Environment{Getenv: os.LookupEnv, ReadFile: readSecret, Stat: os.Stat,
		Credential: func(string) (string, error) { return "", errors.New("no credential providers") }}
}

// Resolve returns a copy of s with all references to secrets resolved, and the values to
// mask in output. The client calls it just before it runs or seals the job. It warns about
// files that others can read.
func (s *Spec) Resolve(w Environment) (*Spec, []string, []Diagnostic) {
	var values []string
	var found []Diagnostic
	resolved, err := s.rewrite(func(pointer, text string) (string, error) {
		value, diagnostics := w.resolve(pointer, text)
		found = append(found, diagnostics...)
		values = append(values, secretParts(value)...)
		return value, nil
	})
	if err != nil {
		return nil, values, append(found, Diagnostic{Code: CodeSecretRef, Severity: plugins.Fail, Text: err.Error()})
	}
	resolved.Resolved = true
	return resolved, values, found
}

// secretParts returns the parts of a secret to mask: the passwords of a URL, or else the whole value.
func secretParts(value string) []string {
	var parts []string
	for _, m := range urlPassword().FindAllStringSubmatch(value, -1) {
		parts = append(parts, m[2])
	}
	for _, m := range propertyPassword().FindAllStringSubmatch(value, -1) {
		if password := strings.Trim(m[2], "{} "); password != "" && !slices.Contains(parts, password) {
			parts = append(parts, password)
		}
	}
	for _, m := range userInfo().FindAllStringSubmatch(value, -1) {
		parts = append(parts, m[2])
	}
	for _, m := range oracleLogin().FindAllStringSubmatch(value, -1) {
		parts = append(parts, strings.Trim(m[2], `"`))
	}
	if len(parts) == 0 && value != "" {
		parts = []string{value}
	}
	return slices.DeleteFunc(parts, func(part string) bool { return part != "" && mountedExpr().FindString(part) == part })
}

func (w Environment) resolve(pointer, text string) (string, []Diagnostic) {
	if path, ok := strings.CutPrefix(text, "file:"); ok {
		text = "${file:" + path + "}"
	}
	var found []Diagnostic
	value := referenceExpr().ReplaceAllStringFunc(text, func(ref string) string {
		m := referenceExpr().FindStringSubmatch(ref)
		value, diagnostics := w.lookUp(pointer, m[1], m[2])
		found = append(found, diagnostics...)
		return value
	})
	return value, found
}

func (w Environment) lookUp(pointer, kind, what string) (string, []Diagnostic) {
	problem := Diagnostic{Code: CodeSecretRef, Severity: plugins.Fail, Key: pointer}
	switch kind {
	case "kubernetes":
		reference, err := keepMounted(pointer, what)
		if err != nil {
			problem.Text = fmt.Sprintf("secret %s: %s", pointer, err)
			return "", []Diagnostic{problem}
		}
		return reference, nil
	case "secret":
		value, err := w.Credential(what)
		if err == nil && value == "" {
			err = fmt.Errorf("alias %q is empty", what)
		}
		if err != nil {
			problem.Text = fmt.Sprintf("secret %s: %s", pointer, err)
			return "", []Diagnostic{problem}
		}
		return value, nil
	case "env":
		value, ok := w.Getenv(what)
		if !ok || value == "" {
			problem.Text = fmt.Sprintf("secret %s: environment variable %s is not set", pointer, what)
			return "", []Diagnostic{problem}
		}
		return value, nil
	}
	data, err := w.ReadFile(what)
	value := strings.TrimRight(string(toUTF8(data)), "\r\n")
	if err == nil && value == "" {
		err = fmt.Errorf("the file is empty")
	}
	if err != nil {
		problem.Text = fmt.Sprintf("secret %s: read %s: %s", pointer, what, cause(err))
		return "", []Diagnostic{problem}
	}
	if info, err := w.Stat(what); err == nil && info.Mode().Perm()&0o077 != 0 {
		problem.Severity = plugins.Warn
		problem.Text = fmt.Sprintf("secret %s: %s may be read by others (mode %04o)", pointer, what, info.Mode().Perm())
		problem.Hint = "chmod 600 " + what
		return value, []Diagnostic{problem}
	}
	return value, nil
}

// Masked returns a copy of s that may be shown: references stay, values
// become plugins.SecretMask. Transforms lose their places in the job file.
func (s *Spec) Masked() *Spec {
	masked, err := s.rewrite(func(_, text string) (string, error) {
		if !s.Resolved && isReference(text) {
			return text, nil
		}
		if isURLWithPassword(text) {
			text = propertyPassword().ReplaceAllString(text, "${1}"+plugins.SecretMask)
			return maskLine(urlPassword().ReplaceAllString(text, "${1}"+plugins.SecretMask)), nil
		}
		return plugins.SecretMask, nil
	})
	if err != nil { // show no settings if they are not valid JSON
		masked = &Spec{Name: s.Name, Dialect: s.Dialect, Setting: s.Setting}
	}
	masked.Transforms, masked.Rules = withoutPlaces(masked.Transforms), slices.Clone(masked.Rules)
	for i := range masked.Rules {
		masked.Rules[i].Transforms = withoutPlaces(masked.Rules[i].Transforms)
	}
	return masked
}

// rewrite returns a copy of s with fn applied to the secret strings.
func (s *Spec) rewrite(fn func(pointer, text string) (string, error)) (*Spec, error) {
	out := *s
	out.Secrets, out.Resolved, out.Key = slices.Clone(s.Secrets), false, plugins.Secret{}
	for i, side := range []*Side{&out.Reader, &out.Writer} {
		which := [...]string{"reader", "writer"}[i]
		if !slices.ContainsFunc(s.Secrets, func(p string) bool { return strings.HasPrefix(p, "/"+which+"/") }) {
			continue
		}
		root, problems := jsontree.Parse(side.Config, jsontree.Standard)
		if fatal(problems) {
			return nil, fmt.Errorf("rewrite settings of the %s: not JSON", which)
		}
		var failed error
		visit(root, jsontree.String, "/"+which, "", func(n *jsontree.Node, pointer, _ string) {
			if !slices.Contains(s.Secrets, pointer) || failed != nil {
				return
			}
			n.Text, failed = fn(pointer, n.Text)
		})
		if failed != nil {
			return nil, failed
		}
		side.Config = root.JSON()
	}
	var err error
	if out.Transforms, err = rewriteKeys(s.Transforms, fn); err != nil {
		return nil, err
	}
	return &out, nil
}

// KeyBytes is the size of a run's key: AES-256.
const KeyBytes = 32

// NewKey returns a fresh random key for a run, to be kept in its key file.
func NewKey() []byte {
	key := make([]byte, KeyBytes)
	_, _ = rand.Read(key) // never fails: crypto/rand ends the process instead
	return key
}

// Seal returns a copy of s whose secrets are encrypted with the run's key, as
// spec.json holds them. s must be resolved: a reference would mean nothing on
// another host. Each value is
//
//	${sealed:base64url(nonce 12 bytes | AES-256-GCM of the text | tag 16 bytes)}
//
// with its JSON pointer as additional data, so that sealed values cannot be
// exchanged among each other.
func Seal(s *Spec, key []byte) (*Spec, error) {
	box, err := newCipher(key)
	if err != nil {
		return nil, fmt.Errorf("seal secrets: %w", err)
	}
	return s.rewrite(func(pointer, text string) (string, error) {
		if !s.Resolved && isReference(text) {
			return "", fmt.Errorf("seal secret %s: it is still a reference", pointer)
		}
		return sealValue(box, pointer, text), nil
	})
}

func sealValue(box cipher.AEAD, pointer, text string) string {
	nonce := make([]byte, box.NonceSize(), box.NonceSize()+len(text)+box.Overhead())
	_, _ = rand.Read(nonce) // never fails, as in NewKey
	return "${sealed:" + base64.RawURLEncoding.EncodeToString(box.Seal(nonce, nonce, []byte(text), []byte(pointer))) + "}"
}

func openValue(box cipher.AEAD, pointer, text string) (string, error) {
	m := sealedExpr().FindStringSubmatch(text)
	if m == nil {
		return "", fmt.Errorf("open secret %s: it is not sealed", pointer)
	}
	data, err := base64.RawURLEncoding.DecodeString(m[1])
	if err != nil || len(data) < box.NonceSize() {
		return "", fmt.Errorf("open secret %s: not a sealed value", pointer)
	}
	clear, err := box.Open(nil, data[:box.NonceSize()], data[box.NonceSize():], []byte(pointer))
	if err != nil {
		return "", fmt.Errorf("open secret %s: sealed with another key, or changed", pointer)
	}
	return string(clear), nil
}

// Unseal returns a copy of s with its sealed secrets in clear, and their
// values for a scrubber. The copy must not be stored or logged. A wrong key
// and a changed value give an error.
func Unseal(s *Spec, key []byte) (*Spec, []string, error) {
	box, err := newCipher(key)
	if err != nil {
		return nil, nil, fmt.Errorf("open sealed secrets: %w", err)
	}
	var values []string
	open, err := s.rewrite(func(pointer, text string) (string, error) {
		clear, err := openValue(box, pointer, text)
		values = append(values, secretParts(clear)...)
		return clear, err
	})
	if err == nil {
		open.Resolved = true
	}
	return open, values, err
}

// QuoteNumericSecrets returns a copy of a stored spec that can be compared with a loaded one.
// Release 9dbf081 stored a password without quotes as a number. Such a number becomes a secret
// string if loaded has the same secret in its place.
func (s *Spec) QuoteNumericSecrets(loaded *Spec) *Spec {
	secrets, err := loaded.SealedSecrets()
	if err != nil {
		return s
	}
	out := *s
	out.Secrets = slices.Clone(s.Secrets)
	for i, side := range []*Side{&out.Reader, &out.Writer} {
		root, problems := jsontree.Parse(side.Config, jsontree.Standard)
		if fatal(problems) {
			return s
		}
		visit(root, jsontree.Number, [...]string{"/reader", "/writer"}[i], "", func(n *jsontree.Node, pointer, _ string) {
			if secrets[pointer] == n.Text {
				n.Kind, out.Secrets = jsontree.String, append(out.Secrets, pointer)
			}
		})
		if len(out.Secrets) > len(s.Secrets) {
			side.Config = root.JSON()
		}
	}
	return &out
}

// SealedSecrets returns the secrets of a sealed spec by their JSON pointers.
func (s *Spec) SealedSecrets() (map[string]string, error) {
	values := make(map[string]string)
	_, err := s.rewrite(func(pointer, text string) (string, error) {
		values[pointer] = text
		return text, nil
	})
	return values, err
}

// Renewed returns a copy of a sealed spec with the given sealed secrets replaced.
func (s *Spec) Renewed(secrets map[string]string) (*Spec, error) {
	return s.rewrite(func(pointer, text string) (string, error) { return cmp.Or(secrets[pointer], text), nil })
}

func newCipher(key []byte) (cipher.AEAD, error) {
	if len(key) != KeyBytes {
		return nil, fmt.Errorf("key has %d bytes, not %d", len(key), KeyBytes)
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// Refer returns a copy of s that is safe to show or store as a job file. Each secret becomes
// a reference such as ${env:WRITER_PASSWORD}. It also returns the variable names.
func (s *Spec) Refer() (*Spec, []string, error) {
	var names []string
	seen := make(map[string]bool)
	out, err := s.rewrite(func(pointer, _ string) (string, error) {
		name := strings.Trim(strings.ToUpper(strings.Map(func(r rune) rune {
			if r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' || r >= '0' && r <= '9' {
				return r
			}
			return '_'
		}, pointer)), "_")
		if seen[name] {
			name = fmt.Sprintf("%s_%d", name, len(names))
		}
		seen[name] = true
		names = append(names, name)
		return "${env:" + name + "}", nil
	})
	return out, names, err
}
