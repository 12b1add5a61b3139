package ftp

import (
	"fmt"
	"net"
	"strconv"

	"github.com/jlaffaye/ftp"

	"github.com/weft-hadoop/weft/internal/fsys/remote"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// openPassive connects to a port that the server opens. Some firewalls let the connection pass
// only after PASV, and others only after EPSV. So it tries both, and begins with the one that
// worked last. At first that is PASV, which FlinkX and DataX send; IPv6 needs EPSV.
func (c *conn) openPassive() (*socket, error) {
	extended := c.needsEPSV.Load() || c.peer().IP.To4() == nil
	s, err := c.dialPassive(extended)
	if err == nil || c.control.err != nil {
		return s, err
	}
	s, second := c.dialPassive(!extended)
	if second == nil {
		c.needsEPSV.Store(!extended)
	}
	if second == nil || remote.IsRefusal(refusal(err)) {
		return s, second
	}
	return nil, err
}

func (c *conn) peer() *net.TCPAddr { return c.control.RemoteAddr().(*net.TCPAddr) }

// dialPassive takes only the port from the reply. A server behind NAT does not know its address.
func (c *conn) dialPassive(extended bool) (*socket, error) {
	command, code := "PASV", ftp.StatusPassiveMode
	if extended {
		command, code = "EPSV", ftp.StatusExtendedPassiveMode
	}
	if err := c.control.command(code, command); err != nil {
		return nil, err
	}
	address := *c.peer()
	if address.Port = passivePort(string(c.control.received)); address.Port == 0 {
		return nil, fmt.Errorf("the reply to %s has no port: %.200q", command, c.control.lastReply())
	}
	s, err := c.dial(address.String())
	if err != nil {
		return nil, fmt.Errorf("open a data connection (a firewall may block the server's passive ports): %w", err)
	}
	return s, nil
}

var portInReply = lazyregexp.New(`(?:\d+, ?){4}(\d{1,3}), ?(\d{1,3})|\|\|\|(\d{1,5})\|`)

// passivePort returns the port of a reply to PASV or EPSV; 0 if there is none.
func passivePort(reply string) int {
	match := portInReply().FindStringSubmatch(reply)
	if match == nil {
		return 0
	}
	high, _ := strconv.Atoi(match[1])
	low, _ := strconv.Atoi(match[2] + match[3])
	return high<<8 + low
}
