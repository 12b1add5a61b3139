package hdfs

import (
	"errors"
	"net"
	"testing"

	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/nn"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// numbered is a connection to a port of a DataNode that hangs up at the first word.
type numbered struct {
	net.Conn
	port int
	said []byte
}

var errHungUp = errors.New("hung up")

func (c *numbered) RemoteAddr() net.Addr {
	return &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: c.port}
}

func (c *numbered) Write(p []byte) (int, error) {
	c.said = append(c.said, p...)
	return 0, errHungUp
}

// Which connections are secured, as SaslDataTransferClient decides it.
func TestWhoGetsAHandshake(t *testing.T) {
	for _, tt := range []struct {
		name                       string
		authentication, protection string
		port                       int
		shakes                     bool
	}{
		{"protected", "kerberos", "privacy", 9866, true},
		{"a port that only root can have", "kerberos", "privacy", 1004, false},
		{"no protection", "kerberos", "", 9866, false},
		{"no Kerberos", "simple", "privacy", 9866, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			conf := hadoopconf.New(nil)
			conf.Set("hadoop.security.authentication", tt.authentication, "the test")
			conf.Set("dfs.data.transfer.protection", tt.protection, "the test")
			f, conn := &FS{conf: conf, defaults: &nn.Defaults{}}, &numbered{port: tt.port}
			_, err := f.secure(t.Context(), conn, token.Token{Identifier: []byte("block"), Password: []byte("secret")})
			if errors.Is(err, errHungUp) != tt.shakes || len(conn.said) > 0 != tt.shakes {
				t.Errorf("said %q, %v", conn.said, err)
			}
		})
	}
}
