package krb

import (
	"encoding/binary"
	"io"
	"net"
	"slices"
	"time"

	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"
)

// clockLimit is the timeout for reading a KDC's time, which only messages need.
const clockLimit = 2 * time.Second

// kdcs are the addresses of the login's KDCs.
func (l *Login) kdcs() []string {
	_, found, err := l.conf.GetKDCs(l.realm(), true)
	if err != nil {
		return nil
	}
	var out []string
	for _, a := range found {
		out = append(out, a)
	}
	slices.Sort(out)
	return out
}

// kdcClock returns ", at the KDC <address> <time>", or "". It sends a request without a valid encryption type, because every
// error response contains the time.
func (l *Login) kdcClock() string {
	name := types.NewPrincipalName(1, l.principal[:len(l.principal)-len(l.realm())-1])
	req, err := messages.NewASReqForTGT(l.realm(), l.conf.Config, name)
	if err != nil {
		return ""
	}
	req.ReqBody.EType = []int32{0}
	raw, err := req.Marshal()
	if err != nil {
		return ""
	}
	for _, address := range l.kdcs() {
		var refusal messages.KRBError
		if answer, err := askKDC(address, raw); err == nil && refusal.Unmarshal(answer) == nil {
			return ", at the KDC " + address + " " + formatTime(refusal.STime)
		}
	}
	return ""
}

// askKDC sends one request by TCP, with its length in front (RFC 4120, 7.2.2).
func askKDC(address string, request []byte) ([]byte, error) {
	conn, err := net.DialTimeout("tcp", address, clockLimit)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(clockLimit)); err != nil {
		return nil, err
	}
	if _, err := conn.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(request))), request...)); err != nil {
		return nil, err
	}
	var size [4]byte
	if _, err := io.ReadFull(conn, size[:]); err != nil {
		return nil, err
	}
	answer := make([]byte, min(binary.BigEndian.Uint32(size[:]), 1<<16))
	_, err = io.ReadFull(conn, answer)
	return answer, err
}
