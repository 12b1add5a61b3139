package hdfs

import (
	"bytes"
	"context"
	"errors"
	"net"
	"sync"
	"testing"

	lib "github.com/colinmarc/hdfs/v2"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/weft-hadoop/weft/yarnrpc"
	"github.com/weft-hadoop/weft/yarnrpc/hrpc"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
)

// namenode is a Caller that answers by a function and remembers the methods.
type namenode struct {
	answer func(method string, req []byte) (resp []byte, err error)

	mu      sync.Mutex
	methods []string
}

func (n *namenode) Call(ctx context.Context, method string, req, resp proto.Message) error {
	raw, err := proto.Marshal(req)
	if err != nil {
		return err
	}
	n.mu.Lock()
	n.methods = append(n.methods, method)
	n.mu.Unlock()
	out, err := n.answer(method, raw)
	if err == nil {
		err = proto.UnmarshalOptions{AllowPartial: true}.Unmarshal(out, resp)
	}
	return err
}

// library is a client of the library at the end of a bridge to n.
func library(t *testing.T, n *namenode) (*lib.Client, *bridge) {
	t.Helper()
	b := newBridge(n)
	c, err := lib.NewClient(lib.ClientOptions{
		Addresses: []string{"namenode"}, User: "alice",
		NamenodeDialFunc: func(context.Context, string, string) (net.Conn, error) { return b, nil },
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		b.Close()
		c.Close()
	})
	return c, b
}

func TestBridgeKeepsErrorsAsTheyAre(t *testing.T) {
	for _, want := range []error{
		yarnrpc.NewRemoteError("org.apache.hadoop.security.AccessControlException", "Permission denied: user=alice\n\tat x", "getFileInfo", "nn1:8020", true),
		&yarnrpc.TransportError{Method: "getFileInfo", Address: "nn1:8020", Sent: true, Err: errors.New("connection reset")},
	} {
		c, b := library(t, &namenode{answer: func(string, []byte) ([]byte, error) { return nil, want }})
		for range 2 { // the connection stays usable
			_, err := c.Stat("/x")
			if err = b.cause(err); !errors.Is(err, want) {
				t.Errorf("Stat = %v; want the very error %v", err, want)
			}
		}
	}
}

func TestLibraryRenewsNoLease(t *testing.T) {
	n := &namenode{answer: func(method string, _ []byte) ([]byte, error) { return nil, errors.New("unexpected call of " + method) }}
	b := newBridge(n)
	defer b.Close()
	req := &emptypb.Empty{}
	frame, err := hrpc.AppendRequest(nil, nn.Protocol, hrpc.Call{ID: 1}, "renewLease", req)
	if err != nil {
		t.Fatal(err)
	}
	if err := b.call(frame); err != nil || len(n.methods) > 0 {
		t.Errorf("renewLease of the library: %v, calls that went out: %v", err, n.methods)
	}
}

// A router of a federation knows files by their paths alone: a path by inode would mean another
// file on another name service. So only paths are asked for, and the id of the file tells whether
// the path still means it.
func TestFileIsAskedForByItsPath(t *testing.T) {
	for _, tt := range []struct {
		name   string
		ids    []uint64 // that the path has, one after the other
		opened uint64   // the file that was opened before; 0 for none
		want   error
	}{
		{"the same file", []uint64{7, 7}, 0, nil},
		{"opened again", []uint64{7, 7}, 7, nil},
		{"replaced while its blocks are asked for", []uint64{7, 8}, 0, errReplaced},
		{"replaced before it is opened again", []uint64{8, 8}, 7, errReplaced},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ids := tt.ids
			n := &namenode{}
			n.answer = func(method string, req []byte) ([]byte, error) {
				if !bytes.Contains(req, []byte("/data/f")) || bytes.Contains(req, []byte(".inodes")) {
					t.Errorf("%s asks for %q", method, req)
				}
				if method == "getBlockLocations" {
					return nil, nil
				}
				status := statusOf(ids[0])
				ids = ids[1:]
				return protowire.AppendBytes(protowire.AppendTag(nil, 1, protowire.BytesType), status), nil
			}
			c, b := library(t, n)
			l := &readClient{client: c, bridge: b}
			if _, _, err := l.open("/data/f", tt.opened); !errors.Is(err, tt.want) {
				t.Errorf("open = %v; want %v", err, tt.want)
			}
		})
	}
}

// statusOf is an HdfsFileStatusProto of an empty file: fileType 1, path 2, length 3, permission 4,
// owner 5, group 6, modification_time 7, access_time 8, fileId 13.
func statusOf(id uint64) []byte {
	var b []byte
	number := func(field protowire.Number, v uint64) {
		b = protowire.AppendVarint(protowire.AppendTag(b, field, protowire.VarintType), v)
	}
	text := func(field protowire.Number, v string) {
		b = protowire.AppendString(protowire.AppendTag(b, field, protowire.BytesType), v)
	}
	number(1, 2) // IS_FILE
	text(2, "")
	number(3, 0)
	text(4, string(protowire.AppendVarint(protowire.AppendTag(nil, 1, protowire.VarintType), 0o644)))
	text(5, "alice")
	text(6, "users")
	number(7, 1)
	number(8, 1)
	number(13, id)
	return b
}
