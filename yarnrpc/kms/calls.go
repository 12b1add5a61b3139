package kms

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/nn"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// Decrypt returns the key of a file, which is secret.
func (c *Client) Decrypt(ctx context.Context, e nn.Encryption) ([]byte, error) {
	body, err := json.Marshal(map[string]any{"name": e.ZoneKey, "iv": e.IV, "material": e.EncryptedKey})
	if err != nil {
		return nil, err
	}
	var answer struct{ Material string }
	err = c.call(ctx, request{method: http.MethodPost, path: "keyversion/" + url.PathEscape(e.ZoneKeyVersion) + "/_eek",
		query: url.Values{"eek_op": {"decrypt"}}, body: body, retryFor: c.opts.RetryFor}, &answer)
	if err != nil {
		return nil, err
	}
	// Servers use either alphabet of Base64, with or without padding.
	key, err := base64.RawURLEncoding.DecodeString(strings.NewReplacer("+", "-", "/", "_", "=", "").Replace(answer.Material))
	if err != nil || len(key) == 0 {
		return nil, fmt.Errorf("the answer of %s contains no key", c.provider.URI)
	}
	return key, nil
}

// DelegationToken asks for a token with which other processes can act as this user. renewer is who may renew it.
func (c *Client) DelegationToken(ctx context.Context, renewer string) (token.Token, error) {
	var answer struct{ Token struct{ URLString string } }
	query := url.Values{"op": {"GETDELEGATIONTOKEN"}, "renewer": {renewer}}
	if err := c.call(ctx, request{method: http.MethodGet, query: query}, &answer); err != nil {
		return token.Token{}, err
	}
	t, err := token.DecodeURL(answer.Token.URLString)
	if err != nil {
		return token.Token{}, fmt.Errorf("the answer of %s: %w", c.provider.URI, err)
	}
	t.Service = c.provider.URI
	return t, nil
}

// RenewDelegationToken renews a token and returns its expiry time. The caller must be its renewer.
func (c *Client) RenewDelegationToken(ctx context.Context, t token.Token) (time.Time, error) {
	var answer struct{ Long int64 }
	query := url.Values{"op": {"RENEWDELEGATIONTOKEN"}, "token": {t.EncodeURL()}}
	if err := c.call(ctx, request{method: http.MethodPut, query: query}, &answer); err != nil {
		return time.Time{}, err
	}
	if answer.Long <= 0 {
		return time.Time{}, fmt.Errorf("the answer of %s contains no time", c.provider.URI)
	}
	return time.UnixMilli(answer.Long), nil
}
