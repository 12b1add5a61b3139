package web

import (
	"crypto/rand"
	"crypto/sha256"
	"crypto/subtle"
	"strings"
	"sync"
)

// keys are the secrets of one server.
type keys struct {
	// host is a random name of loopback. Browsers send a cookie to all ports of a host, so a cookie of 127.0.0.1
	// would also reach the servers of other users.
	host string
	// cookie is the name of the cookie. It is random, so that two servers on one host keep their sessions.
	cookie          string
	session, bearer string
	// digest is the key of seenDigest.
	digest string

	mu   sync.Mutex
	link string // empty after its use
}

func newKeys(bearer string) *keys {
	return &keys{host: "weft-" + strings.ToLower(rand.Text()[:12]) + ".localhost", cookie: "weft-" + rand.Text()[:8], session: rand.Text(), bearer: bearer,
		digest: rand.Text()}
}

func (k *keys) newLinkToken() string {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.link = rand.Text()
	return k.link
}

// redeem reports whether a token is that of the link, and uses it up.
func (k *keys) redeem(token string) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	if !matches(token, k.link) {
		return false
	}
	k.link = ""
	return true
}

// matches compares in constant time. Nothing matches an empty secret.
func matches(given, secret string) bool {
	a, b := sha256.Sum256([]byte(given)), sha256.Sum256([]byte(secret))
	return subtle.ConstantTimeCompare(a[:], b[:]) == 1 && secret != ""
}
