// Package credstore reads the keystores in which Hadoop keeps passwords: the command
// "hadoop credential create" writes them, and Hadoop's servers and tools read them.
//
//	store, err := credstore.Open(data, credstore.DefaultPassword)
//	password, err := store.Secret("shop.password")
//
// The format is Java's JCEKS. All numbers are big-endian, and a text is its length in 2 bytes
// and then its bytes:
//
//	CECECECE, version 2, number of entries         4 bytes each
//	each entry: kind (4 bytes), alias, time (8 bytes), and its content
//	SHA-1 of the password, a constant and all of the above
//
// The content of a secret is a Java object that contains it encrypted, see sealed.go.
//
// Truststores have the same format, see [TLS].
package credstore

import (
	"bytes"
	"crypto/sha1"
	"crypto/subtle"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode/utf16"
)

// DefaultPassword is Hadoop's default password of a keystore.
const DefaultPassword = "none"

var (
	// ErrNoAlias means that the keystore does not contain the alias.
	ErrNoAlias = errors.New("the keystore has no such alias")
	// ErrPassword means that the password does not match the digest.
	ErrPassword = errors.New("the password of the keystore is wrong, or the file is damaged")
)

var (
	magicJCEKS = []byte{0xce, 0xce, 0xce, 0xce}
	magicJKS   = []byte{0xfe, 0xed, 0xfe, 0xed}
)

// Kinds of entries.
const (
	privateKey  = 1
	certificate = 2
	secretKey   = 3
)

// digestSalt is the constant in the digest of every keystore.
const digestSalt = "Mighty Aphrodite"

// Keystore is an opened keystore.
type Keystore struct {
	password string
	secrets  map[string]sealedObject // by alias, in lower case as Java stores it
}

// Open decodes a keystore and verifies its content and the password.
func Open(data []byte, password string) (*Keystore, error) {
	if err := checkFormat(data); err != nil {
		return nil, err
	}
	r := &reader{data: data}
	secrets, _ := readEntries(r)
	if r.err == nil && len(r.data) != sha1.Size {
		r.fail("%d bytes follow the last entry, not %d", len(r.data), sha1.Size)
	}
	if r.err != nil {
		return nil, fmt.Errorf("the keystore is damaged: %w", r.err)
	}
	body := data[:len(data)-sha1.Size]
	if subtle.ConstantTimeCompare(digest(body, password), r.data) != 1 {
		return nil, ErrPassword
	}
	return &Keystore{password: password, secrets: secrets}, nil
}

// checkFormat detects other keystore formats by their first bytes.
func checkFormat(data []byte) error {
	const want = `weft reads JCEKS keystores, as "hadoop credential create" writes them`
	switch {
	case len(data) == 0:
		return errors.New("the keystore is empty")
	case bytes.HasPrefix(data, magicJCEKS):
		return nil
	case bytes.HasPrefix(data, magicJKS):
		return errors.New("this is a JKS keystore, which holds no passwords; " + want)
	case data[0] == 0x30: // a DER sequence
		return errors.New("this is a PKCS12 or BCFKS keystore, as keytool of Java 9 and later or a FIPS provider writes it; " + want)
	}
	return errors.New("this is not a keystore; " + want)
}

func digest(body []byte, password string) []byte {
	h := sha1.New()
	for _, unit := range utf16.Encode([]rune(password)) {
		h.Write([]byte{byte(unit >> 8), byte(unit)})
	}
	h.Write([]byte(digestSalt))
	h.Write(body)
	return h.Sum(nil)
}

// readEntries reads everything before the digest. It skips private keys.
func readEntries(r *reader) (secrets map[string]sealedObject, trusted [][]byte) {
	r.take(len(magicJCEKS))
	if version := r.uint32(); r.err == nil && version != 2 {
		r.fail("version %d is not known", version)
	}
	secrets = make(map[string]sealedObject)
	for n := r.uint32(); n > 0 && r.err == nil; n-- {
		kind, alias := r.uint32(), r.text()
		r.take(8) // when it was created
		switch kind {
		case privateKey:
			r.take(int(r.uint32()))
			for chain := r.uint32(); chain > 0 && r.err == nil; chain-- {
				readCertificate(r)
			}
		case certificate:
			trusted = append(trusted, readCertificate(r))
		case secretKey:
			secrets[alias] = readSealedObject(r)
		default:
			r.fail("entry %q has the unknown kind %d", alias, kind)
		}
	}
	return secrets, trusted
}

func readCertificate(r *reader) []byte {
	r.text() // its type
	return r.take(int(r.uint32()))
}

// Aliases returns the names of all secrets, sorted.
func (k *Keystore) Aliases() []string { return slices.Sorted(maps.Keys(k.secrets)) }

// Secret returns the secret of an alias. Upper and lower case do not matter.
func (k *Keystore) Secret(alias string) (string, error) {
	sealed, ok := k.secrets[strings.ToLower(alias)]
	if !ok {
		return "", fmt.Errorf("alias %q: %w", alias, ErrNoAlias)
	}
	secret, err := sealed.open(k.password)
	if err != nil {
		return "", fmt.Errorf("alias %q: %w", alias, err)
	}
	return secret, nil
}
