package nn

import (
	"context"
	"fmt"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/hrpc"
	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// Protocol is the RPC protocol of this package.
var Protocol = hrpc.Protocol{Name: "org.apache.hadoop.hdfs.protocol.ClientProtocol", Version: 1}

// Client talks to the active NameNode. It is safe for concurrent use.
type Client struct {
	yarnrpc.Line
	// Umask applies to new files and folders. Set it before the first call.
	Umask uint32
}

// New returns a client for the NameNodes of one nameservice at o.Addresses. It does not connect yet. o.Protocol is set
// here.
func New(o yarnrpc.Options) (*Client, error) {
	line, err := yarnrpc.NewLine(Protocol, o)
	if err != nil {
		return nil, err
	}
	return &Client{Line: line}, nil
}

// NewWith returns a client that calls through c, for tests and for wrapping.
func NewWith(c yarnrpc.Caller) *Client { return &Client{Line: yarnrpc.Line{Caller: c}} }

// callPath makes a call about a path and names the path in its error.
func (c *Client) callPath(ctx context.Context, method, path string, req, resp proto.Message) error {
	if err := c.Call(ctx, method, req, resp); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

// DelegationToken asks for a token with which others may call the NameNode as this user. renewer is who may renew it: the
// ResourceManager's principal. Without security there are no tokens: ok is false. The token has no service yet; the
// caller sets it to "ha-hdfs:<nameservice>" or "ip:port".
func (c *Client) DelegationToken(ctx context.Context, renewer string) (t token.Token, ok bool, err error) {
	var resp pb.GetDelegationTokenResponseProto
	if err := c.Call(ctx, "getDelegationToken", &pb.GetDelegationTokenRequestProto{Renewer: &renewer}, &resp); err != nil {
		return token.Token{}, false, err
	}
	return token.FromProto(resp.Token), resp.Token != nil, nil
}

// RenewDelegationToken renews a token and returns its expiry time. The caller must be its renewer.
func (c *Client) RenewDelegationToken(ctx context.Context, t token.Token) (time.Time, error) {
	var resp pb.RenewDelegationTokenResponseProto
	if err := c.Call(ctx, "renewDelegationToken", &pb.RenewDelegationTokenRequestProto{Token: t.Proto()}, &resp); err != nil {
		return time.Time{}, err
	}
	return time.UnixMilli(int64(resp.GetNewExpiryTime())), nil
}
