package hbaseclient

import (
	"context"
	"fmt"

	"github.com/tsuna/gohbase/pb"

	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// callCoprocessor calls a service that a coprocessor has added to a region.
func (c *Client) callCoprocessor(ctx context.Context, r *Region, service, method string, request []byte) ([]byte, error) {
	var response pb.CoprocessorServiceResponse
	_, err := c.sendTo(ctx, r, call{method: "ExecService", response: &response, request: &pb.CoprocessorServiceRequest{
		Region: r.specifier(), Call: &pb.CoprocessorServiceCall{Row: []byte{}, ServiceName: &service, MethodName: &method, Request: request}}})
	return response.GetValue().GetValue(), err
}

// Token gets a new token for the user from the coprocessor TokenProvider. The client must log in by Kerberos.
func (c *Client) Token(ctx context.Context) (t token.Token, err error) {
	err = c.askRegion(ctx, "get a token from", metaTable, nil, func(r *Region) error {
		response, err := c.callCoprocessor(ctx, r, "AuthenticationService", "GetAuthenticationToken", []byte{})
		if err != nil {
			return err
		}
		issued := field(response, 1)
		t = token.Token{Identifier: field(issued, 1), Password: field(issued, 2), Kind: token.KindHBaseAuth, Service: c.clusterID}
		if t.Password == nil {
			return fmt.Errorf("%w: the token is missing", errMalformed)
		}
		return nil
	})
	return t, err
}
