package hiveserver

import (
	"context"
	"errors"
	"io"

	"github.com/apache/thrift/lib/go/thrift"
)

// transport carries messages to one server.
type transport interface {
	// exchange sends a request and calls read with the answer. After an error the next exchange connects again.
	exchange(ctx context.Context, request []byte, read func(io.Reader) error) error
	close()
}

// maxAnswerBytes limits one answer. It is the default of hive.server2.thrift.max.message.size.
const maxAnswerBytes = 100 << 20

// caller sends the calls of the generated client over a transport.
type caller struct {
	transport transport
	sequence  int32
}

// Call implements thrift.TClient.
func (c *caller) Call(ctx context.Context, method string, args, result thrift.TStruct) (thrift.ResponseMeta, error) {
	c.sequence++
	conf := &thrift.TConfiguration{MaxMessageSize: maxAnswerBytes, TBinaryStrictRead: new(true), TBinaryStrictWrite: new(true)}
	var codec thrift.TStandardClient
	request := thrift.NewTMemoryBuffer()
	// The library would repeat a read that timed out while its context has time left, so it gets none.
	plain := context.Background()
	if err := codec.Send(plain, thrift.NewTBinaryProtocolConf(request, conf), c.sequence, method, args); err != nil {
		return thrift.ResponseMeta{}, err
	}
	err := c.transport.exchange(ctx, request.Bytes(), func(r io.Reader) error {
		return codec.Recv(plain, thrift.NewTBinaryProtocolConf(thrift.NewStreamTransportR(r), conf), c.sequence, method, result)
	})
	if err != nil && ctx.Err() != nil && !errors.Is(err, context.Cause(ctx)) {
		err = context.Cause(ctx)
	}
	return thrift.ResponseMeta{}, err
}
