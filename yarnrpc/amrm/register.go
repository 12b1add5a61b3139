package amrm

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
	"github.com/weft-hadoop/weft/yarnrpc/record"
	"github.com/weft-hadoop/weft/yarnrpc/token"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// Registration describes an ApplicationMaster.
type Registration struct {
	Host string // shown in reports
	// RPCPort is shown in reports; -1 for none.
	RPCPort int32
	// TrackingURL is what YARN's proxy shows to users, with its scheme; empty: the ResourceManager's own page.
	TrackingURL string
}

// Registered is what the ResourceManager answers.
type Registered struct {
	// Max is the largest container that may be asked for, in this queue.
	Max   record.Resource
	Queue string // that the application runs in
	// Previous are running containers of earlier attempts (only with Submission.KeepContainers). More may follow in
	// Response.Previous, from nodes that report late.
	Previous []record.Container
	// NMTokens are for the nodes of Previous.
	NMTokens []NMToken
	// ClientKey signs the tokens of clients that talk to the ApplicationMaster itself; nil without security. Secret.
	ClientKey []byte
}

// NMToken gives this app attempt access to one NodeManager. It is sent once, with the first container on the node. Keep it
// while containers run there.
type NMToken struct {
	Node  yarnid.Node // the only node that accepts the token
	Token token.Token // of token.KindNM
}

// Register announces the ApplicationMaster. It comes first, once per app attempt, and again after yarnrpc.ErrResync.
//
// It is not retried after a lost answer, because the ResourceManager would return yarnrpc.ErrOutOfStep without the previous
// containers. The caller should exit, so that the next attempt starts. A retry is allowed only after yarnrpc.ErrResync: the
// containers are known then, and the result is empty.
func (c *Client) Register(ctx context.Context, r Registration) (*Registered, error) {
	req := &pb.RegisterApplicationMasterRequestProto{Host: &r.Host, RpcPort: &r.RPCPort, TrackingUrl: &r.TrackingURL}
	var resp pb.RegisterApplicationMasterResponseProto
	err := c.once.Call(ctx, "registerApplicationMaster", req, &resp)
	c.mu.Lock()
	noted := c.unanswered && errors.Is(err, yarnrpc.ErrOutOfStep)
	c.unanswered = c.known && yarnrpc.ClassOf(err) == yarnrpc.ClassLost
	c.mu.Unlock()
	if err != nil && !noted {
		return nil, err
	}
	c.mu.Lock()
	c.responseID, c.known = 0, true
	c.mu.Unlock()
	return &Registered{
		Max: record.FromResource(resp.MaximumCapability), Queue: resp.GetQueue(),
		Previous: record.FromContainers(resp.ContainersFromPreviousAttempts),
		NMTokens: fromNMTokens(resp.NmTokensFromPreviousAttempts), ClientKey: resp.ClientToAmTokenMasterKey,
	}, nil
}

func fromNMTokens(list []*pb.NMTokenProto) []NMToken {
	out := make([]NMToken, len(list))
	for i, p := range list {
		out[i] = NMToken{record.FromNodeID(p.NodeId), token.FromProto(p.Token)}
	}
	return out
}
