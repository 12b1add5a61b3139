package nn

import (
	"context"

	"github.com/weft-hadoop/weft/yarnrpc/internal/pb"
)

// RecoverLease revokes the lease of an open file and reports whether the file is closed. If not, its last block is being
// recovered: poll about once a second (see IsClosed). The next call of the old writer fails. holder is the name of the
// caller.
func (c *Client) RecoverLease(ctx context.Context, path, holder string) (bool, error) {
	var resp pb.RecoverLeaseResponseProto
	err := c.callPath(ctx, "recoverLease", path, &pb.RecoverLeaseRequestProto{Src: &path, ClientName: &holder}, &resp)
	return resp.GetResult(), err
}

// IsClosed reports whether a file has no writer.
func (c *Client) IsClosed(ctx context.Context, path string) (bool, error) {
	var resp pb.IsFileClosedResponseProto
	err := c.callPath(ctx, "isFileClosed", path, &pb.IsFileClosedRequestProto{Src: &path}, &resp)
	return resp.GetResult(), err
}

// RenewLease renews all leases of a holder. Call it every 30 s while files are open. After 60 s others may take them.
func (c *Client) RenewLease(ctx context.Context, holder string) error {
	return c.Call(ctx, "renewLease", &pb.RenewLeaseRequestProto{ClientName: &holder}, &pb.RenewLeaseResponseProto{})
}

// Fsync makes the NameNode record the length of a file that is being written, so that readers see it after a crash. The
// bytes themselves must have been flushed to the DataNodes before.
func (c *Client) Fsync(ctx context.Context, path, holder string, fileID uint64, lastBlockLength int64) error {
	req := &pb.FsyncRequestProto{Src: &path, Client: &holder, LastBlockLength: new(lastBlockLength), FileId: &fileID}
	return c.callPath(ctx, "fsync", path, req, &pb.FsyncResponseProto{})
}
