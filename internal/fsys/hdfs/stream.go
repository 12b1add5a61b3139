package hdfs

import (
	"context"
	"net"
	"time"

	"github.com/weft-hadoop/weft/yarnrpc/dn"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
)

// batchPackets is the most packets in one write. Larger batches save system calls, but make the
// nodes wait.
const batchPackets = 8

// stream sends the packets of one file, in a goroutine of its own, and rebuilds
// the pipeline when a node fails.
//
//	writeFile: fill a packet -> full -> run: seal, send -> pipeline
//	               ^                                          |
//	               +------------------ free <-- acknowledged -+
//
// States of the block that is being written (DataStreamer, BlockConstructionStage):
//
//	none -- first packet: addBlock, connect --> streaming -- end: drained --> closing -- acked --> none
//	   ^ \ node fails: abandon, exclude it,       |  ^ node fails: new stamp,    | node fails: new stamp,
//	   +--+ at most writeRetries times            +--+ survivors, send again     +--> survivors close it
//
// The stream fails, and the file is broken, if no node of a block is left or the lease is lost.
type stream struct {
	fs         *FS
	nn         *nn.Client
	file       nn.Writing
	connGroup  *connGroup
	blockBytes int64

	full  chan sendRequest // to run; closed by the writer after its last request
	free  chan *dn.Packet  // from the pipeline; never closed
	ended chan struct{}    // closed by run
	err   error            // valid after ended is closed

	// Only run uses these fields.
	pipe     *pipeline // nil between blocks
	block    nn.LocatedBlock
	last     *nn.Block    // the block before, with its final length; nil for the first
	exclude  []nn.Node    // nodes that failed this file
	timedOut []nn.Replica // nodes of this block that were dropped after a timeout
	batch    []*dn.Packet
	buffers  net.Buffers
	seq      int64
	sent     int64 // end of the data of the block that was sent
	busy     bool  // something was sent since the last tick
	closing  bool  // the end of the block was sent
	synced   bool  // Sync was called: the ends of blocks go to the disks, too
}

// sendRequest is an entry in the stream's queue.
type sendRequest struct {
	packet *dn.Packet      // may be nil for a sync or an end
	end    bool            // the block ends here
	done   chan<- struct{} // not nil: sync, and close the channel when all is acknowledged
}

func newStream(fs *FS, file nn.Writing, blockBytes int64) *stream {
	return &stream{
		fs: fs, nn: fs.nn, file: file, blockBytes: blockBytes, connGroup: newConnGroup(fs.opts.Dial, fs.opts.IOTimeout),
		full: make(chan sendRequest, windowPackets), free: make(chan *dn.Packet, windowPackets), ended: make(chan struct{}),
	}
}

// run sends until full is closed, ctx ends, or a failure cannot be recovered.
func (s *stream) run(ctx context.Context) {
	defer close(s.ended)
	s.err = s.serve(ctx)
	s.closePipeline()
}

func (s *stream) serve(ctx context.Context) error {
	// An idle tick causes a heartbeat. So the nodes, which use the same timeout, get a packet within
	// half of it.
	tick := time.NewTicker(max(s.fs.opts.IOTimeout/4, time.Millisecond))
	defer tick.Stop()
	for {
		select {
		case p, ok := <-s.full:
			if !ok {
				return nil
			}
			if err := s.take(ctx, p); err != nil {
				return err
			}
		case <-s.broken():
			if err := s.recoverPipeline(ctx, nil); err != nil {
				return err
			}
		case <-tick.C:
			if err := s.heartbeat(ctx); err != nil {
				return err
			}
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// broken is closed when the pipeline, if there is one, has failed.
func (s *stream) broken() <-chan struct{} {
	if s.pipe == nil {
		return nil
	}
	return s.pipe.ended
}

// closePipeline ends the connection, if there is one.
func (s *stream) closePipeline() {
	if s.pipe == nil {
		return
	}
	_, unacked, _ := s.pipe.end(nil)
	s.pipe = nil
	for _, p := range unacked {
		s.recycle(p)
	}
}

// recycle gives a packet back to the writer.
func (s *stream) recycle(p *dn.Packet) {
	if p.Empty() {
		return // a marker
	}
	s.free <- p // has room for all packets
}

// take sends p and further queued requests.
func (s *stream) take(ctx context.Context, p sendRequest) error {
	s.batch = s.batch[:0]
	ok := true
	for ok {
		if p.packet != nil {
			s.batch = append(s.batch, p.packet)
		}
		if p.end || p.done != nil || len(s.batch) == batchPackets {
			break
		}
		select {
		case p, ok = <-s.full:
		default:
			ok = false
		}
	}
	s.synced = s.synced || p.done != nil
	s.seal(p.done != nil)
	err := s.transmit(ctx, s.batch)
	if err == nil && p.done != nil {
		err = s.sync(ctx, p.done)
	}
	if err == nil && p.end {
		err = s.finish(ctx)
	}
	return err
}

// seal seals the packets of the batch. For a sync it marks the last one, or adds a marker to an
// empty batch.
func (s *stream) seal(sync bool) {
	if sync && len(s.batch) == 0 && s.pipe != nil {
		s.batch = append(s.batch, dn.NewMarker(s.sent))
	}
	for i, p := range s.batch {
		mark := dn.Plain
		if sync && i == len(s.batch)-1 {
			mark = dn.Sync
		}
		p.Seal(s.seq, mark)
		s.seq++
	}
}

// transmit sends sealed packets, opening a block for the first.
func (s *stream) transmit(ctx context.Context, packets []*dn.Packet) error {
	if len(packets) == 0 {
		return nil
	}
	if s.pipe == nil {
		if err := s.open(ctx); err != nil {
			return err
		}
	}
	s.busy = true
	s.sent = max(s.sent, packets[len(packets)-1].End())
	if cap(s.buffers) < len(packets) {
		s.buffers = make(net.Buffers, len(packets))
	}
	if err := s.pipe.send(packets, s.buffers); err != nil {
		return s.recoverPipeline(ctx, err)
	}
	return nil
}

// drain waits until the nodes have all that was sent.
func (s *stream) drain(ctx context.Context) error {
	for s.pipe != nil && !s.pipe.drained() {
		if err := s.recoverPipeline(ctx, nil); err != nil {
			return err
		}
	}
	return nil
}

// sync completes an hsync. It waits until the data is on disk and sends the length to the NameNode,
// so that readers see it if this process dies.
func (s *stream) sync(ctx context.Context, done chan<- struct{}) error {
	if err := s.drain(ctx); err != nil {
		return err
	}
	if s.pipe != nil {
		if err := s.nn.Fsync(ctx, s.file.Path, s.file.Holder, s.file.FileID, s.pipe.acked.Load()); err != nil {
			return err
		}
	}
	close(done)
	return nil
}

// finish ends the block. It sends the last packet only after all others are acknowledged, so a
// recovery either resends data or closes the block.
func (s *stream) finish(ctx context.Context) error {
	if err := s.drain(ctx); err != nil {
		return err
	}
	end := dn.NewMarker(s.sent)
	mark := dn.Last
	if s.synced {
		mark = dn.LastSync
	}
	end.Seal(s.seq, mark)
	s.seq++
	s.closing = true
	if err := s.transmit(ctx, []*dn.Packet{end}); err != nil {
		return err
	}
	if err := s.drain(ctx); err != nil {
		return err
	}
	s.closePipeline()
	s.block.Block.Bytes = s.sent
	last := s.block.Block
	s.last = &last
	return nil
}

// heartbeat keeps an idle connection open and detects its failure.
func (s *stream) heartbeat(ctx context.Context) error {
	idle := !s.busy && s.pipe != nil
	s.busy = false
	if !idle {
		return nil
	}
	beat := dn.NewMarker(0)
	s.buffers = append(s.buffers[:0], beat.Seal(dn.HeartbeatSeq, dn.Plain))
	if err := writeAll(s.pipe.conn, s.buffers); err != nil {
		return s.recoverPipeline(ctx, err)
	}
	return nil
}
