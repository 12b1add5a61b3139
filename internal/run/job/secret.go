package job

import (
	"cmp"
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/rand"
	"encoding/base64"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
	"github.com/weft-hadoop/weft/internal/upgrade"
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
//	"password": "${kubernetes:shop/pw}"  a key of a Secret, which is read later; see job.MountedSecret
//
// If the reference of a password leads to a URL with a password, as DATABASE_URL is one, it stands for that password.
//
// Secrets are settings of type plugins.Secret, strings under keys such as password or token,
// and URLs with a password. Elsewhere, ${env:NAME} is replaced when the job is loaded.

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

func readSecret(path string) ([]byte, error) { return diag.ReadAtMost(path, maxSecretBytes) }

// ProcessEnvironment is this process's environment and disk. It knows no credential
// providers.
func ProcessEnvironment() Environment {
	return Environment{Getenv: os.LookupEnv, ReadFile: readSecret, Stat: os.Stat,
		Credential: func(string) (string, error) { return "", errors.New("no credential providers") }}
}

// Resolve returns a copy of s with all references to secrets resolved, and the values to
// mask in output. The client calls it just before it runs or encrypts the job. It warns about
// files that others can read.
func (s *Spec) Resolve(w Environment) (*Spec, []string, []diag.Diagnostic) {
	var values []string
	var found []diag.Diagnostic
	resolved, err := s.rewrite(func(pointer, text string) (string, error) {
		value, diagnostics := w.resolve(pointer, text)
		found = append(found, diagnostics...)
		values = append(values, secrettext.Parts(value)...)
		return value, nil
	})
	if err != nil {
		return nil, values, append(found, diag.Diagnostic{Code: diag.CodeSecretRef, Severity: plugins.Fail, Text: err.Error()})
	}
	resolved.Resolved, resolved.References = true, s.loginReferences()
	return resolved, values, found
}

// loginReferences returns Spec.References, with absolute paths. It leaves out URLs and the keys of transforms, which
// decide about the rows.
func (s *Spec) loginReferences() map[string]string {
	if s.Resolved {
		return s.References
	}
	found, _ := s.EncryptedSecrets() // Resolve reports the error
	for pointer, text := range found {
		isOfSide := strings.HasPrefix(pointer, "/reader/") || strings.HasPrefix(pointer, "/writer/")
		if !isOfSide || !secrettext.IsReference(text) || !secrettext.ResemblesKey(filepath.Base(pointer)) {
			delete(found, pointer)
			continue
		}
		if strings.HasPrefix(text, "file:") {
			text = "${" + text + "}"
		}
		found[pointer] = secrettext.ReferenceExpr().ReplaceAllStringFunc(text, withAbsolutePath)
	}
	if len(found) == 0 {
		return nil
	}
	return found
}

func withAbsolutePath(reference string) string {
	if file, ok := strings.CutPrefix(reference, "${file:"); ok {
		if absolute, err := filepath.Abs(strings.TrimSuffix(file, "}")); err == nil {
			return "${file:" + absolute + "}"
		}
	}
	return reference
}

// Reread returns the present values of s.References, as far as they can be read.
func (s *Spec) Reread(w Environment) map[string]string {
	values := map[string]string{}
	for pointer, reference := range s.References {
		value, found := w.resolve(pointer, reference)
		if !slices.ContainsFunc(found, func(d diag.Diagnostic) bool { return d.Severity == plugins.Fail }) {
			values[pointer] = value
		}
	}
	return values
}

func (w Environment) resolve(pointer, text string) (string, []diag.Diagnostic) {
	if path, ok := strings.CutPrefix(text, "file:"); ok {
		text = "${file:" + path + "}"
	}
	var found []diag.Diagnostic
	value := secrettext.ReferenceExpr().ReplaceAllStringFunc(text, func(ref string) string {
		m := secrettext.ReferenceExpr().FindStringSubmatch(ref)
		value, diagnostics := w.lookUp(pointer, m[1], m[2])
		found = append(found, diagnostics...)
		return value
	})
	if _, password := secrettext.CutPassword(value); password != "" && value != text && strings.HasSuffix(pointer, "/password") {
		return password, found
	}
	return value, found
}

func (w Environment) lookUp(pointer, kind, what string) (string, []diag.Diagnostic) {
	problem := diag.Diagnostic{Code: diag.CodeSecretRef, Severity: plugins.Fail, Key: pointer}
	switch kind {
	case "kubernetes":
		reference, err := keepMounted(pointer, what)
		if err != nil {
			problem.Text = fmt.Sprintf("secret %s: %s", pointer, err)
			return "", []diag.Diagnostic{problem}
		}
		return reference, nil
	case "secret":
		value, err := w.Credential(what)
		if err == nil && value == "" {
			err = fmt.Errorf("alias %q is empty", what)
		}
		if err != nil {
			problem.Text = fmt.Sprintf("secret %s: %s", pointer, err)
			return "", []diag.Diagnostic{problem}
		}
		return value, nil
	case "env":
		value, ok := w.Getenv(what)
		if !ok || value == "" {
			problem.Text = fmt.Sprintf("secret %s: environment variable %s is not set", pointer, what)
			return "", []diag.Diagnostic{problem}
		}
		return value, nil
	}
	data, err := w.ReadFile(what)
	value := strings.TrimRight(string(diag.ToUTF8(data)), "\r\n")
	if err == nil && value == "" {
		err = fmt.Errorf("the file is empty")
	}
	if err != nil {
		problem.Text = fmt.Sprintf("secret %s: read %s: %s", pointer, what, diag.Cause(err))
		return "", []diag.Diagnostic{problem}
	}
	if info, err := w.Stat(what); err == nil && info.Mode().Perm()&0o077 != 0 {
		problem.Severity = plugins.Warn
		problem.Text = fmt.Sprintf("secret %s: %s may be read by others (mode %04o)", pointer, what, info.Mode().Perm())
		problem.Hint = "chmod 600 " + what
		return value, []diag.Diagnostic{problem}
	}
	return value, nil
}

// Masked returns a copy of s that may be shown: references stay, values
// become plugins.SecretMask. Transforms lose their places in the job file.
func (s *Spec) Masked() *Spec {
	masked, err := s.rewrite(func(_, text string) (string, error) {
		if !s.Resolved && secrettext.IsReference(text) {
			return text, nil
		}
		if secrettext.IsURLWithPassword(text) {
			text = secrettext.PropertyPassword().ReplaceAllString(text, "${1}"+plugins.SecretMask)
			return secrettext.MaskLine(secrettext.URLPassword().ReplaceAllString(text, "${1}"+plugins.SecretMask)), nil
		}
		return plugins.SecretMask, nil
	})
	if err != nil { // show no settings if they are not valid JSON
		masked = &Spec{Name: s.Name, Dialect: s.Dialect, Setting: s.Setting}
	}
	masked.References = nil
	masked.Transforms, masked.Rules = WithoutPlaces(masked.Transforms), slices.Clone(masked.Rules)
	for i := range masked.Rules {
		masked.Rules[i].Transforms = WithoutPlaces(masked.Rules[i].Transforms)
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
		if jsontree.HasFatal(problems) {
			return nil, fmt.Errorf("rewrite settings of the %s: not JSON", which)
		}
		var failed error
		jsontree.Visit(root, jsontree.String, "/"+which, "", func(n *jsontree.Node, pointer, _ string) {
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

// Encrypt returns a copy of s whose secrets are encrypted with the run's key, as
// spec.json holds them. s must be resolved: a reference would mean nothing on
// another host. Each value is
//
//	${sealed:base64url(nonce 12 bytes | AES-256-GCM of the text | tag 16 bytes)}
//
// with its JSON pointer as additional data, so that encrypted values cannot be
// exchanged among each other.
func Encrypt(s *Spec, key []byte) (*Spec, error) {
	box, err := newCipher(key)
	if err != nil {
		return nil, fmt.Errorf("encrypt secrets: %w", err)
	}
	return s.rewrite(func(pointer, text string) (string, error) {
		if !s.Resolved && secrettext.IsReference(text) {
			return "", fmt.Errorf("encrypt secret %s: it is still a reference", pointer)
		}
		return encryptValue(box, pointer, text), nil
	})
}

func encryptValue(box cipher.AEAD, pointer, text string) string {
	nonce := make([]byte, box.NonceSize(), box.NonceSize()+len(text)+box.Overhead())
	_, _ = rand.Read(nonce) // never fails, as in NewKey
	return "${sealed:" + base64.RawURLEncoding.EncodeToString(box.Seal(nonce, nonce, []byte(text), []byte(pointer))) + "}"
}

func decryptValue(box cipher.AEAD, pointer, text string) (string, error) {
	m := secrettext.EncryptedExpr().FindStringSubmatch(text)
	if m == nil {
		return "", fmt.Errorf("decrypt secret %s: it is not encrypted", pointer)
	}
	data, err := base64.RawURLEncoding.DecodeString(m[1])
	if err != nil || len(data) < box.NonceSize() {
		return "", fmt.Errorf("decrypt secret %s: not an encrypted value", pointer)
	}
	clear, err := box.Open(nil, data[:box.NonceSize()], data[box.NonceSize():], []byte(pointer))
	if err != nil {
		return "", fmt.Errorf("decrypt secret %s: encrypted with another key, or changed", pointer)
	}
	return string(clear), nil
}

// Decrypt returns a copy of s with its encrypted secrets in clear, and their
// values for a scrubber. The copy must not be stored or logged. A wrong key
// and a changed value give an error.
func Decrypt(s *Spec, key []byte) (*Spec, []string, error) {
	box, err := newCipher(key)
	if err != nil {
		return nil, nil, fmt.Errorf("decrypt secrets: %w", err)
	}
	var values []string
	open, err := s.rewrite(func(pointer, text string) (string, error) {
		clear, err := decryptValue(box, pointer, text)
		values = append(values, secrettext.Parts(clear)...)
		return clear, err
	})
	if err == nil {
		open.Resolved = true
	}
	return open, values, err
}

// QuoteNumericSecrets returns a copy of a stored spec that can be compared with a loaded one.
// A number becomes a secret string if loaded has the same secret in its place.
func (s *Spec) QuoteNumericSecrets(loaded *Spec) *Spec {
	secrets, err := loaded.EncryptedSecrets()
	if err != nil {
		return s
	}
	out := *s
	out.Secrets = slices.Clone(s.Secrets)
	for i, side := range []*Side{&out.Reader, &out.Writer} {
		var quoted []string
		side.Config, quoted = upgrade.QuoteNumericSecrets(side.Config, [...]string{"/reader", "/writer"}[i], secrets)
		out.Secrets = append(out.Secrets, quoted...)
	}
	return &out
}

// EncryptedSecrets returns the secrets of an encrypted spec by their JSON pointers.
func (s *Spec) EncryptedSecrets() (map[string]string, error) {
	values := make(map[string]string)
	_, err := s.rewrite(func(pointer, text string) (string, error) {
		values[pointer] = text
		return text, nil
	})
	return values, err
}

// Renewed returns a copy of an encrypted spec with the given encrypted secrets replaced.
func (s *Spec) Renewed(secrets map[string]string) (*Spec, error) {
	return s.rewrite(func(pointer, text string) (string, error) { return cmp.Or(secrets[pointer], text), nil })
}

// Renewal returns a job in clear with its present passwords. It returns the same job if none has changed.
type Renewal func(context.Context, *Spec) (*Spec, error)

// WithSecrets is Renewed for a spec whose secrets are in clear. It returns s itself if none has a new value.
func (s *Spec) WithSecrets(secrets map[string]string) (*Spec, error) {
	isChanged := false
	renewed, err := s.rewrite(func(pointer, text string) (string, error) {
		value := cmp.Or(secrets[pointer], text)
		isChanged = isChanged || value != text
		return value, nil
	})
	if err != nil || !isChanged {
		return s, err
	}
	renewed.Resolved, renewed.Key = s.Resolved, s.Key
	return renewed, nil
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
