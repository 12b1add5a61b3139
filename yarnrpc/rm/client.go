package rm

import (
	"context"

	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/hrpc"
	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// Protocol is the RPC protocol of this package.
var Protocol = hrpc.Protocol{Name: "org.apache.hadoop.yarn.api.ApplicationClientProtocolPB", Version: 1}

// Client talks to the active ResourceManager. It is safe for concurrent use.
type Client struct{ yarnrpc.Line }

// New returns a client for the ResourceManagers at o.Addresses. It does not connect yet. o.Protocol is set here.
func New(o yarnrpc.Options) (*Client, error) {
	line, err := yarnrpc.NewLine(Protocol, o)
	if err != nil {
		return nil, err
	}
	return &Client{line}, nil
}

// NewWith returns a client that calls through c, for tests and for wrapping.
func NewWith(c yarnrpc.Caller) *Client { return &Client{yarnrpc.Line{Caller: c}} }

// NewApplication is an id to submit under, and the largest container of the cluster.
type NewApplication struct {
	ID yarnid.Application
	// Max is what one container may have at most.
	Max record.Resource
}

// NewApplication reserves an id. An unused id does no harm.
func (c *Client) NewApplication(ctx context.Context) (NewApplication, error) {
	var resp pb.GetNewApplicationResponseProto
	if err := c.Call(ctx, "getNewApplication", &pb.GetNewApplicationRequestProto{}, &resp); err != nil {
		return NewApplication{}, err
	}
	return NewApplication{record.FromApplicationID(resp.ApplicationId), record.FromResource(resp.MaximumCapability)}, nil
}
