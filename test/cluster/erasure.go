package cluster

import (
	"context"
	"fmt"

	"google.golang.org/protobuf/encoding/protowire"
)

// EncodeErasure sets the erasure coding policy for new files in an HDFS folder. The policy must be enabled, like the
// one in dfs.namenode.ec.system.default.policy.
func (h *Hadoop) EncodeErasure(ctx context.Context, dir, policy string) error {
	if err := h.callNameNode(ctx, "setErasureCodingPolicy", encodeStrings(dir, policy)); err != nil {
		return fmt.Errorf("set erasure coding policy of %s: %w", dir, err)
	}
	return nil
}

// encodeStrings encodes a protobuf message whose fields 1, 2, ... are strings.
func encodeStrings(values ...string) []byte {
	var message []byte
	for i, v := range values {
		message = protowire.AppendString(protowire.AppendTag(message, protowire.Number(i+1), protowire.BytesType), v)
	}
	return message
}
