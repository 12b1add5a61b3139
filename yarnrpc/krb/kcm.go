package krb

import (
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"slices"
	"strings"
	"time"
)

// A KCM server, such as sssd-kcm, keeps ticket caches for the users who connect to its socket.
//
//	request   length (4) | version 2, 0 | operation (2) | arguments
//	answer    length of the rest after the first status (4) | status (4) | status (4) | results
//
// Names end with a zero byte. Source: kcm.h of MIT Kerberos.

const defaultKCMSocket = "/var/run/.heim_org.h5l.kcm-socket"

// Operations of KCM.
const (
	kcmPrincipal    = 8  // name of a cache: its principal
	kcmTicketIDs    = 9  // name of a cache: the ids of its tickets
	kcmTicket       = 10 // name of a cache, id: the ticket
	kcmDefaultCache = 20 // the name of the user's default cache

	kcmIDBytes = 16
)

// kcmMissing are the statuses for a cache or ticket that is not there: KRB5_FCC_NOFILE, KRB5_CC_NOTFOUND, KRB5_CC_END.
var kcmMissing = []int32{-1765328189, -1765328243, -1765328242}

// readKCM returns a cache of a KCM server as a cache file. An empty name means the default cache.
func readKCM(socket, name string) ([]byte, error) {
	conn, err := net.DialTimeout("unix", socket, answerLimit)
	if err != nil {
		return nil, &Error{Text: fmt.Sprintf("the ticket cache is KCM:%s, and its server does not answer: %v", name, err),
			Hint: "start it with systemctl start sssd-kcm.socket; or " + useFileCache()}
	}
	defer conn.Close()
	if name == "" {
		answer, err := askKCM(conn, kcmDefaultCache, "")
		if err != nil {
			return nil, err
		}
		name, _, _ = strings.Cut(string(answer), "\x00")
	}
	name += "\x00"
	principal, err := askKCM(conn, kcmPrincipal, name)
	if err != nil {
		return nil, err
	}
	if len(principal) == 0 { // the answer of Heimdal
		return nil, fs.ErrNotExist
	}
	ids, err := askKCM(conn, kcmTicketIDs, name)
	if err != nil {
		return nil, err
	}
	file := cacheFile(principal)
	for id := range slices.Chunk(ids, kcmIDBytes) {
		ticket, err := askKCM(conn, kcmTicket, name+string(id))
		if err != nil && !errors.Is(err, fs.ErrNotExist) { // another program may have removed it
			return nil, err
		}
		file = append(file, ticket...)
	}
	return file, nil
}

func askKCM(conn net.Conn, operation byte, arguments string) ([]byte, error) {
	if err := conn.SetDeadline(time.Now().Add(answerLimit)); err != nil {
		return nil, err
	}
	size, err := sendSized(conn, append([]byte{2, 0, 0, operation}, arguments...))
	if err != nil {
		return nil, err
	}
	answer := make([]byte, size)
	if err := kcmStatus(conn); err != nil {
		return nil, err
	}
	if size < 4 {
		return nil, errors.New("the answer of the KCM server has no status")
	}
	if err := kcmStatus(conn); err != nil {
		return nil, err
	}
	_, err = io.ReadFull(conn, answer[4:])
	return answer[4:], err
}

func kcmStatus(conn net.Conn) error {
	var status int32
	if err := binary.Read(conn, binary.BigEndian, &status); err != nil || status == 0 {
		return err
	}
	if slices.Contains(kcmMissing, status) {
		return fs.ErrNotExist
	}
	return fmt.Errorf("the KCM server answers with error %d", status)
}
