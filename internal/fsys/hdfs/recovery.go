package hdfs

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/yarnrpc/dn"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
)

// open gets the next block of the file and a pipeline for it. Nodes that cannot
// be reached are left out of the next try.
func (s *stream) open(ctx context.Context) error {
	var cause error
	tries := 1 + max(s.fs.opts.writeRetries, 0)
	for range tries {
		located, err := s.addBlock(ctx, cause)
		if err != nil {
			return err
		}
		pipe, bad, err := s.connect(ctx, dn.WriteRequest{Block: s.sized(located), Client: s.file.Holder, Stage: dn.SetupCreate})
		if err == nil {
			s.block, s.sent, s.closing = located, 0, false
			s.use(pipe)
			return nil
		}
		cause = err
		if ctx.Err() != nil {
			return cause
		}
		if err := s.nn.AbandonBlock(ctx, s.file, located.Block); err != nil {
			return err
		}
		if !tokenRefused(cause) && !errors.Is(cause, dn.ErrExpiredKey) { // the next try has a new token and key
			s.exclude = append(s.exclude, located.Replicas[bad].Node)
		}
	}
	return fmt.Errorf("%w: %d pipelines failed, the last: %w", fsys.ErrUnavailable, tries, cause)
}

// busyTimeout limits how long addBlock waits for nodes other than the failed ones. The NameNode
// skips a node with unusually many connections until its next heartbeats
// (dfs.namenode.redundancy.considerLoad).
const busyTimeout = 10 * time.Second

// addBlock allocates a block without the failed nodes. If too few nodes remain, it allows those
// that failed on an earlier block again. cause is the last failure of this block, or nil.
func (s *stream) addBlock(ctx context.Context, cause error) (nn.LocatedBlock, error) {
	deadline := time.Now().Add(busyTimeout)
	for {
		located, err := s.nn.AddBlock(ctx, s.file, s.last, s.exclude)
		switch {
		case len(s.exclude) == 0 || !hasText(err, "could only be written to"):
			return located, err
		case time.Now().Before(deadline):
			if err := retry.Sleep(ctx, busyTimeout/20); err != nil {
				return located, err
			}
		case cause != nil:
			return located, fmt.Errorf("%w: %w; then %v", fsys.ErrUnavailable, cause, err)
		default:
			s.exclude = nil
		}
	}
}

// sized returns the block with its maximum length, as a write request needs it.
func (s *stream) sized(l nn.LocatedBlock) nn.LocatedBlock {
	l.Block.Bytes = s.blockBytes
	return l
}

func tokenRefused(err error) bool {
	var refusal *dn.Refusal
	return errors.As(err, &refusal) && refusal.Status == dn.StatusAccessToken
}

// use makes p the current pipeline.
func (s *stream) use(p *pipeline) {
	s.pipe = p
	go p.readAcks(s.recycle) // pipeline.end stops it and waits
}

// recoverPipeline rebuilds the pipeline without a failed node and resends the unacknowledged
// packets:
//
//	connection ended -> new stamp of the NameNode -> connect to the survivors, RecoverStream
//	                                              -> updatePipeline -> packets again
//
// If the end of the block was sent, all its data is acknowledged. The remaining nodes then only
// close it (RecoverClose). The new generation stamp makes the replica of the failed node stale. The
// NameNode gives it only to the lease holder (DataStreamer.setupPipelineForAppendOrRecovery).
func (s *stream) recoverPipeline(ctx context.Context, sendErr error) error {
	bad, again, cause := s.pipe.end(sendErr)
	acked := s.pipe.acked.Load()
	s.pipe, s.timedOut = nil, nil
	for s.pipe == nil {
		if ctx.Err() != nil {
			return errors.Join(context.Cause(ctx), cause)
		}
		s.drop(bad, cause)
		if len(s.block.Replicas) == 0 {
			return fmt.Errorf("%w: no node of the pipeline is left: %w", fsys.ErrUnavailable, cause)
		}
		pipe, at, err := s.rebuild(ctx, acked)
		if err != nil && at == nameNode {
			return err
		}
		if bad, cause = at, err; err == nil {
			s.use(pipe)
		}
	}
	if s.closing {
		s.closePipeline() // they have closed the block
		return nil
	}
	return s.transmit(ctx, again)
}

// drop removes a node from this and later pipelines. A node that timed out may only have waited for
// a later node. So if no node is left and several timed out, the first is tried again.
func (s *stream) drop(bad int, cause error) {
	r := s.block.Replicas[bad]
	s.block.Replicas = slices.Delete(slices.Clone(s.block.Replicas), bad, bad+1)
	if timeout, ok := errors.AsType[net.Error](cause); ok && timeout.Timeout() && !slices.Contains(s.timedOut, r) {
		s.timedOut = append(s.timedOut, r)
	}
	s.exclude = append(s.exclude, r.Node)
	if len(s.block.Replicas) > 0 || len(s.timedOut) < 2 {
		return // if only one node timed out, that node is dead
	}
	first := s.timedOut[0]
	s.block.Replicas, s.timedOut = []nn.Replica{first}, nil
	s.exclude = slices.DeleteFunc(s.exclude, func(n nn.Node) bool { return n == first.Node })
}

// nameNode is used instead of a node index if the NameNode has failed.
const nameNode = -1

// rebuild connects to the remaining nodes with a new generation stamp. On an error, bad is the
// failed node.
func (s *stream) rebuild(ctx context.Context, acked int64) (pipe *pipeline, bad int, err error) {
	s.block.Block.Bytes = acked
	now := s.block
	if now.Block.Stamp, now.Token, err = s.nn.NextStamp(ctx, s.file, s.block.Block); err != nil {
		return nil, nameNode, err
	}
	r := dn.WriteRequest{Block: s.sized(s.block), Client: s.file.Holder, Stage: dn.RecoverStream, MinBytes: acked, MaxBytes: s.sent, NewStamp: now.Block.Stamp}
	r.Block.Token = now.Token
	if s.closing {
		r.Stage = dn.RecoverClose
	}
	if pipe, bad, err = s.connect(ctx, r); err != nil {
		return nil, bad, err
	}
	if err := s.nn.UpdatePipeline(ctx, s.file, s.block.Block, now.Block, now.Replicas); err != nil {
		pipe.conn.Close()
		return nil, nameNode, err
	}
	s.block = now
	return pipe, 0, nil
}
