package metastore

import (
	"context"
	"fmt"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// DelegationToken gets a token by which a process without a Kerberos ticket logs in as owner. renewer is the
// short name of the user who may renew it. The metastore gives a token for another user only if
// hadoop.proxyuser.* of the metastore allows that.
func (c *Client) DelegationToken(ctx context.Context, owner, renewer string) (token.Token, error) {
	m := method{"get_delegation_token", []string{metaException}}
	r, err := c.call(ctx, "get a token of the metastore for "+owner, m, thrift.Struct{{ID: 1, Value: owner}, {ID: 2, Value: renewer}})
	if err != nil {
		return token.Token{}, err
	}
	t, err := token.DecodeURL(r.String(0))
	if err != nil {
		return token.Token{}, fmt.Errorf("token of the metastore: %w", err)
	}
	return t, nil
}

// RenewToken prolongs a token and returns until when it is valid.
func (c *Client) RenewToken(ctx context.Context, t token.Token) (time.Time, error) {
	m := method{"renew_delegation_token", []string{metaException}}
	r, err := c.call(ctx, "renew a token of the metastore", m, thrift.Struct{{ID: 1, Value: t.EncodeURL()}})
	if err != nil {
		return time.Time{}, err
	}
	return time.UnixMilli(r.Int(0)), nil
}
