package hbaseclient

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"path"
	"strconv"
	"strings"

	"github.com/go-zookeeper/zk"
	"github.com/tsuna/gohbase/pb"
	"google.golang.org/protobuf/proto"

	"github.com/weft-hadoop/weft/internal/hadoop/zookeeper"
)

// ClusterID returns the id of the HBase, which is the service of its tokens.
func (c *Client) ClusterID(ctx context.Context) (string, error) {
	err := c.askRegion(ctx, "find", metaTable, nil, func(*Region) error { return nil })
	return c.clusterID, err
}

// metaRegion returns the only region of hbase:meta.
func (c *Client) metaRegion(ctx context.Context) (*Region, error) {
	if c.meta == nil {
		var node pb.MetaRegionServer
		if err := c.readNode(ctx, "meta-region-server", &node); err != nil {
			return nil, err
		}
		c.meta = &Region{table: metaTable, name: []byte("hbase:meta,,1"), server: addressOf(node.Server)}
	}
	return c.meta, nil
}

func addressOf(s *pb.ServerName) string {
	return net.JoinHostPort(s.GetHostName(), strconv.Itoa(int(s.GetPort())))
}

// readNode reads a node of HBase, and the id of the cluster. Everybody may read these nodes, also with Kerberos.
func (c *Client) readNode(ctx context.Context, name string, into proto.Message) error {
	var failures []string
	for _, i := range rand.Perm(len(c.o.Quorum)) {
		err := zookeeper.With(ctx, c.o.Quorum[i], func(session *zk.Conn) error { return c.readIn(session, name, into) })
		if err == nil {
			return nil
		}
		if errors.Is(err, errNoHBase) || errors.Is(err, errTooOld) || errors.Is(err, zk.ErrNoNode) || errors.Is(err, zk.ErrNoAuth) {
			return fmt.Errorf("ZooKeeper %s: %w", c.o.Quorum[i], err)
		}
		failures = append(failures, c.o.Quorum[i]+": "+err.Error())
	}
	return fmt.Errorf("%w: %s", errZooKeeper, strings.Join(failures, "; "))
}

func (c *Client) readIn(session *zk.Conn, name string, into proto.Message) error {
	var id pb.ClusterId
	err := getNode(session, path.Join(c.o.Parent, "hbaseid"), &id)
	if errors.Is(err, zk.ErrNoNode) && !c.reached {
		return fmt.Errorf("node %s: %w", c.o.Parent, errNoHBase)
	}
	if err != nil {
		return err
	}
	c.reached, c.clusterID = true, id.GetClusterId()
	return getNode(session, path.Join(c.o.Parent, name), into)
}

func getNode(session *zk.Conn, name string, into proto.Message) error {
	data, _, err := session.Get(name)
	if err == nil {
		err = decodeNode(data, into)
	}
	if err != nil {
		return fmt.Errorf("node %s: %w", name, err)
	}
	return nil
}

// decodeNode decodes 0xff, length:4, the name of the writing process, and a stored message.
func decodeNode(data []byte, into proto.Message) error {
	if len(data) == 0 { // HBase creates a node before it fills it
		return zk.ErrNoNode
	}
	if len(data) > 5 && data[0] == 0xff {
		data = data[min(5+int64(binary.BigEndian.Uint32(data[1:])), int64(len(data))):]
	}
	return decodeStored(data, into)
}

// decodeStored decodes "PBUF" and a message. HBase 0.94 stores something else.
func decodeStored(data []byte, into proto.Message) error {
	data, ok := bytes.CutPrefix(data, []byte("PBUF"))
	if !ok {
		return errTooOld
	}
	return unmarshal(data, into)
}
