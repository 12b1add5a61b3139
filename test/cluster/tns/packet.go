package tns

import (
	"bufio"
	"cmp"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
)

// Types of TNS packets.
const (
	packetConnect = 1
	packetAccept  = 2
	packetRefuse  = 4
	packetData    = 6
	packetMarker  = 12
)

const (
	headerSize = 8
	dataUnit   = 8192 // the largest packet
	tnsVersion = 317
)

var big = binary.BigEndian

// transport sends and receives TNS packets.
type transport struct {
	net.Conn
	in *bufio.Reader
	// accepted says that the handshake is over: lengths have four bytes from then on.
	accepted bool
	// ahead has the packets after readAhead, each as its body and its type.
	ahead chan []byte
}

// newTransport begins TLS if the client does.
func newTransport(c net.Conn, config *tls.Config) *transport {
	const tlsHandshake = 0x16
	t := &transport{Conn: c, in: bufio.NewReader(c)}
	if first, err := t.in.Peek(1); err == nil && first[0] == tlsHandshake {
		secure := tls.Server(t, config)
		return &transport{Conn: secure, in: bufio.NewReader(secure)}
	}
	return t
}

// Read implements net.Conn.
func (t *transport) Read(p []byte) (int, error) { return t.in.Read(p) }

// readAhead reads packets while statements run, and calls onBreak if the client asks for a break. As in
// Oracle, a statement goes on if the client only closes its connection.
func (t *transport) readAhead(onBreak func()) (stop func()) {
	const interrupt = 3
	t.ahead = make(chan []byte)
	stopped := make(chan struct{})
	go func() {
		defer close(t.ahead)
		for kind, body, err := t.readPacket(); err == nil; kind, body, err = t.readPacket() {
			if kind == packetMarker && body[len(body)-1] == interrupt {
				onBreak()
				continue
			}
			select {
			case t.ahead <- append(body, kind):
			case <-stopped:
				return
			}
		}
	}()
	return func() { close(stopped) }
}

func (t *transport) receive() (kind byte, body []byte, err error) {
	if t.ahead == nil {
		return t.readPacket()
	}
	packet, ok := <-t.ahead
	if !ok {
		return 0, nil, io.EOF
	}
	return packet[len(packet)-1], packet[:len(packet)-1], nil
}

func (t *transport) readPacket() (kind byte, body []byte, err error) {
	var header [headerSize]byte
	if _, err := io.ReadFull(t, header[:]); err != nil {
		return 0, nil, err
	}
	size := int(big.Uint16(header[:]))
	if t.accepted {
		size = int(big.Uint32(header[:]))
	}
	if size < headerSize+2 || size > dataUnit {
		return 0, nil, fmt.Errorf("a packet of %d bytes", size)
	}
	body = make([]byte, size-headerSize)
	_, err = io.ReadFull(t, body)
	return header[4], body, err
}

func (t *transport) send(kind byte, body ...byte) error {
	packet := append([]byte{4: kind, 7: 0}, body...)
	if t.accepted {
		big.PutUint32(packet, uint32(len(packet)))
	} else {
		big.PutUint16(packet, uint16(len(packet)))
	}
	_, err := t.Write(packet)
	return err
}

// receiveData returns the content of the next data packet.
func (t *transport) receiveData() ([]byte, error) {
	const endOfFile = 0x40
	for {
		kind, body, err := t.receive()
		switch {
		case err != nil:
			return nil, err
		case kind == packetData && body[1]&endOfFile != 0:
			return nil, io.EOF
		case kind == packetData:
			return body[2:], nil
		}
	}
}

func (t *transport) sendData(data []byte) error {
	for part := range slices.Chunk(data, dataUnit-64) {
		if err := t.send(packetData, append([]byte{0, 0}, part...)...); err != nil {
			return err
		}
	}
	return nil
}

// interrupt exchanges the markers break and reset, as Oracle does before an error.
func (t *transport) interrupt() error {
	err := t.send(packetMarker, 1, 0, 1)
	if err == nil {
		err = t.send(packetMarker, 1, 0, 2)
	}
	if err == nil {
		_, _, err = t.receive()
	}
	return err
}

// accept does the work of the listener.
func (t *transport) accept(strongCrypto bool) error {
	kind, body, err := t.receive()
	if err != nil || kind != packetConnect || len(body) < 20 {
		return fmt.Errorf("no connect packet: %w", err)
	}
	if offset := int(big.Uint16(body[18:])); offset >= headerSize+len(body) { // a long descriptor follows
		if body, err = t.receiveData(); err != nil {
			return err
		}
	}
	if code := refusal(strings.ToUpper(string(body))); code != 0 {
		text := fmt.Sprintf("(DESCRIPTION=(TMP=)(VSNNUM=0)(ERR=%[1]d)(ERROR_STACK=(ERROR=(CODE=%[1]d)(EMFI=4))))", code)
		if err := t.send(packetRefuse, append([]byte{0x22, 0, 0, byte(len(text))}, text...)...); err != nil {
			return err
		}
		return io.EOF
	}
	answer := make([]byte, 33)
	big.PutUint16(answer, tnsVersion)
	big.PutUint16(answer[2:], 1)     // service options
	big.PutUint16(answer[8:], 0x100) // the number 1 in the server's byte order
	big.PutUint16(answer[12:], uint16(headerSize+len(answer)))
	answer[14], answer[15] = 4, 8 // no negotiation of encryption
	if strongCrypto {
		answer[14], answer[15] = 1, 1
	}
	big.PutUint32(answer[24:], dataUnit)
	big.PutUint32(answer[28:], dataUnit)
	err = t.send(packetAccept, answer...)
	if t.accepted = true; err == nil && strongCrypto {
		return t.refuseWeakCrypto()
	}
	return err
}

// refuseWeakCrypto answers the negotiation of services with ORA-12269.
func (t *transport) refuseWeakCrypto() error {
	if _, err := t.receiveData(); err != nil {
		return err
	}
	// Magic, length, version, one service, flags; the service of encryption, no parts, the error.
	answer := []byte{0xDE, 0xAD, 0xBE, 0xEF, 0, 21, 0, 0, 0, 0, 0, 1, 0, 0, 2, 0, 0}
	return cmp.Or(t.sendData(big.AppendUint32(answer, 12269)), io.EOF)
}

// refusal returns the listener's error for a descriptor; 0 if it names this database.
func refusal(descriptor string) int {
	switch {
	case strings.Contains(descriptor, "(SID="+SID+")"), strings.Contains(descriptor, "(SERVICE_NAME="+strings.ToUpper(Service)+")"):
		return 0
	case strings.Contains(descriptor, "(SID="):
		return 12505
	}
	return 12514
}
