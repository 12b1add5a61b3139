package umbilical

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"time"
)

// If the ApplicationMaster renews tokens, each answer has their version in a header. A
// container with another version fetches them:
//
//	container                                   ApplicationMaster
//	   | Report               ---------------->  |
//	   |   <---- go on, Weft-Tokens: 5f0c...     |
//	   | GET /v1/tokens       ---------------->  |
//	   |   <---- tokens                          |
const tokensHeader = "Weft-Tokens"

// versionOf tells tokens apart without revealing them.
func versionOf(tokens []byte) string {
	sum := sha256.Sum256(tokens)
	return hex.EncodeToString(sum[:8])
}

// tokensTimeout limits how long the fetch of new tokens delays the answer to another call.
const tokensTimeout = 5 * time.Second

// fetchTokens fetches the tokens if their version has changed. Only one call does so at a
// time. A failure is retried after the next answer, within seconds; the old tokens stay
// valid for hours.
func (c *Client) fetchTokens(ctx context.Context, announced string) {
	if c.o.OnTokens == nil || announced == "" || !c.fetching.TryLock() {
		return
	}
	defer c.fetching.Unlock()
	if announced == c.tokens {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, tokensTimeout)
	defer cancel()
	var tokens []byte
	if c.do(ctx, "tokens", http.MethodGet, nil, &tokens) == nil {
		c.o.OnTokens(tokens)
		c.tokens = versionOf(tokens)
	}
}
