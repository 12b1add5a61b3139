package accounts

import (
	"crypto/rand"
	"crypto/subtle"
	"fmt"
	"unicode/utf8"

	"golang.org/x/crypto/argon2"
)

// The limits of a password.
const (
	ShortestPassword = 10
	maxPasswordBytes = 1024
)

// passwordHash is a hash of Argon2id with its parameters.
type passwordHash struct {
	Passes    uint32 `json:"passes"`
	MemoryKiB uint32 `json:"memory_kib"`
	Salt      string `json:"salt"`
	Key       []byte `json:"argon2id"`
}

// newHash returns a new salt, and the costs with which Argon2id hashes a password. The costs follow OWASP's Password Storage Cheat Sheet.
func newHash() passwordHash {
	return passwordHash{Passes: 2, MemoryKiB: 19 << 10, Salt: rand.Text()}
}

// ErrLength refuses a new password.
var ErrLength = fmt.Errorf("a password needs at least %d characters, and has at most %d bytes", ShortestPassword, maxPasswordBytes)

func checkLength(password string) error {
	if utf8.RuneCountInString(password) < ShortestPassword || len(password) > maxPasswordBytes {
		return ErrLength
	}
	return nil
}

func hashPassword(password string) (passwordHash, error) {
	if err := checkLength(password); err != nil {
		return passwordHash{}, err
	}
	h := newHash()
	h.Key = h.keyOf(password)
	return h, nil
}

func (h passwordHash) keyOf(password string) []byte {
	const threads, keyBytes = 1, 32
	return argon2.IDKey([]byte(password), []byte(h.Salt), max(h.Passes, 1), h.MemoryKiB, threads, keyBytes)
}

func (h passwordHash) matches(password string) bool {
	return subtle.ConstantTimeCompare(h.keyOf(password), h.Key) == 1
}
