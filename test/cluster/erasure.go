package cluster

import (
	"context"
	_ "embed" // DataNodes.java
	"fmt"
	"os"
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
)

//go:embed DataNodes.java
var dataNodesSource []byte

// AddDataNodes starts further DataNodes in one JVM, for policies with many blocks, and waits for them. Only Close stops
// them. Call it at most once.
func (h *Hadoop) AddDataNodes(ctx context.Context, count int) error {
	source := h.box.path("DataNodes.java")
	if err := os.WriteFile(source, dataNodesSource, 0o644); err != nil {
		return err
	}
	first := h.daemons[DataNode]
	argv := append(slices.Clone(first.argv[:len(first.argv)-1]), "-Xmx512m", source) // in place of the main class
	for i := range count {
		argv = append(argv, h.box.path(fmt.Sprintf("dn-more%d", i)))
	}
	p := h.box.newProcess("dn-more", argv, first.env)
	if err := p.start(); err != nil {
		return err
	}
	return awaitJVM(ctx, readyLimit, "further data nodes", func(ctx context.Context) error {
		if err := p.alive(); err != nil {
			return err
		}
		return h.hdfsReady(ctx, h.activeOf(nameNode), h.lay.opts.DataNodes+count)
	})
}

// AddErasurePolicy defines a policy. Its name is like RS-3-2-64k.
func (h *Hadoop) AddErasurePolicy(ctx context.Context, codec string, dataUnits, parityUnits, cellBytes uint64) error {
	number := func(to []byte, field protowire.Number, n uint64) []byte {
		return protowire.AppendVarint(protowire.AppendTag(to, field, protowire.VarintType), n)
	}
	// ErasureCodingPolicyProto: name = 1, schema = 2, cellSize = 3, id = 4. The NameNode chooses name and id.
	schema := number(number(encodeStrings(codec), 2, dataUnits), 3, parityUnits)
	policy := number(number(encodeStrings("new", string(schema)), 3, cellBytes), 4, 0)
	if err := h.callNameNode(ctx, "addErasureCodingPolicies", encodeStrings(string(policy))); err != nil {
		return fmt.Errorf("add erasure coding policy: %w", err)
	}
	return nil
}

// EncodeErasure enables an erasure coding policy and sets it for new files in an HDFS folder.
func (h *Hadoop) EncodeErasure(ctx context.Context, dir, policy string) error {
	if err := h.callNameNode(ctx, "enableErasureCodingPolicy", encodeStrings(policy)); err != nil {
		return fmt.Errorf("enable erasure coding policy %s: %w", policy, err)
	}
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
