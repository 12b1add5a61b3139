package krb

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"iter"
	"net"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jcmturner/gokrb5/v8/iana/errorcode"
	"github.com/jcmturner/gokrb5/v8/messages"
)

const (
	// headStart is how long a request waits for an answer before it also goes to the next endpoint.
	headStart = time.Second
	// answerLimit is how long it waits for one endpoint.
	answerLimit = 15 * time.Second
	// maxAnswerBytes limits the answers of a KDC and of a KCM server.
	maxAnswerBytes = 10 << 20
)

// kdcs sends requests to the KDCs of realms.
type kdcs struct {
	conf     *conf
	answered map[string]endpoint // by realm: the last one that answered
}

// endpoint is one way to reach a KDC.
type endpoint struct{ network, address string }

// refusal is the error message of a KDC.
type refusal struct {
	messages.KRBError
	kdc string
}

func isRefusal(err error, code int32) bool {
	var r *refusal
	return errors.As(err, &r) && r.ErrorCode == code
}

// unreachable means that no KDC of a realm has answered.
type unreachable struct {
	realm     string
	addresses []string // empty if no KDC is known
	cause     error
}

func (u *unreachable) Error() string {
	if len(u.addresses) == 0 {
		return fmt.Sprintf("no KDC is known for realm %s: %v", u.realm, u.cause)
	}
	return fmt.Sprintf("no KDC of realm %s answers: %s (%v)", u.realm, strings.Join(u.addresses, ", "), u.cause)
}

// dnsFailed reports whether DNS gave no answer, so that the realm may have KDCs.
func (u *unreachable) dnsFailed() bool {
	var dns *net.DNSError
	return errors.As(u.cause, &dns) && !dns.IsNotFound
}

var errTooBig = errors.New("the answer is too large for UDP, and TCP does not reach the KDC")

// ask returns the first answer of a KDC of the realm. Errors are of type *refusal or *unreachable.
func (k *kdcs) ask(ctx context.Context, realm string, request []byte) ([]byte, error) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel() // ends the other requests
	type result struct {
		from   endpoint
		answer []byte
		err    error
	}
	results, pending := make(chan result), 0
	failed := &unreachable{realm: realm}
	var last result
	// await takes one result, and reports whether that is the answer.
	await := func(limit <-chan time.Time) bool {
		select {
		case last = <-results:
			pending--
		case <-limit:
			return false
		}
		if last.err == nil || errors.As(last.err, new(*refusal)) {
			k.answered[realm] = last.from
			return true
		}
		if failed.cause == nil || errors.Is(last.err, errTooBig) {
			failed.cause = last.err
		}
		return false
	}
	for e := range k.endpoints(ctx, failed) {
		pending++
		go func() {
			answer, err := e.ask(ctx, request)
			select {
			case results <- result{e, answer, err}:
			case <-ctx.Done():
			}
		}()
		if await(time.After(headStart)) {
			return last.answer, last.err
		}
	}
	for pending > 0 {
		if await(nil) {
			return last.answer, last.err
		}
	}
	return nil, failed
}

// endpoints yields the endpoint that answered last, and then TCP and UDP for each address of each KDC. TCP comes first
// because tickets with many groups do not fit into a datagram. It notes the KDCs and failed look-ups in failed.
func (k *kdcs) endpoints(ctx context.Context, failed *unreachable) iter.Seq[endpoint] {
	return func(yield func(endpoint) bool) {
		first, ok := k.answered[failed.realm]
		if ok && !yield(first) {
			return
		}
		var err error
		if failed.addresses, err = k.locate(ctx, failed.realm); err != nil {
			failed.cause = err
		}
		for _, address := range failed.addresses {
			host, port, _ := net.SplitHostPort(address) // locate has joined them
			ips, err := net.DefaultResolver.LookupHost(ctx, host)
			failed.cause = cmp.Or(failed.cause, err)
			for _, ip := range ips {
				for _, network := range []string{"tcp", "udp"} {
					if e := (endpoint{network, net.JoinHostPort(ip, port)}); e != first && !yield(e) {
						return
					}
				}
			}
		}
	}
}

// locate returns the KDCs that krb5.conf names for a realm, or else those of DNS.
func (k *kdcs) locate(ctx context.Context, realm string) (addresses []string, err error) {
	add := func(host, port string) {
		if a := net.JoinHostPort(host, port); !slices.Contains(addresses, a) {
			addresses = append(addresses, a)
		}
	}
	err = errors.New("the configuration names none, and dns_lookup_kdc is false")
	for _, kdc := range k.conf.words("realms", realm, "kdc") {
		kdc = strings.TrimRight(kdc, "*,")
		if strings.Contains(kdc, "/") {
			err = fmt.Errorf("%s is not a host, and KDC proxies are not supported", kdc)
		} else if host, port, noPort := net.SplitHostPort(kdc); noPort == nil {
			add(host, port)
		} else {
			add(strings.Trim(kdc, "[]"), "88")
		}
	}
	if len(addresses) == 0 && k.conf.usesDNS("dns_lookup_kdc", true) {
		for _, network := range []string{"tcp", "udp"} {
			var found []*net.SRV // by priority and weight
			_, found, err = net.DefaultResolver.LookupSRV(ctx, "kerberos", network, realm+".")
			for _, srv := range found {
				if srv.Target != "." {
					add(srv.Target, strconv.Itoa(int(srv.Port)))
				}
			}
		}
	}
	if len(addresses) > 0 {
		return addresses, nil
	}
	return nil, cmp.Or(err, errors.New("DNS says that it has none"))
}

// ask sends one request. It returns a *refusal only if another endpoint would refuse, too.
func (e endpoint) ask(ctx context.Context, request []byte) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, answerLimit)
	defer cancel()
	conn, err := new(net.Dialer).DialContext(ctx, e.network, e.address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	send := overTCP
	if e.network == "udp" {
		send = overUDP
	}
	answer, err := send(conn, request)
	r := &refusal{kdc: e.address}
	switch {
	case err != nil && ctx.Err() != nil:
		return nil, fmt.Errorf("%s %s: no answer in %s", e.network, e.address, answerLimit)
	case err != nil:
		return nil, err
	case r.Unmarshal(answer) != nil:
		return answer, nil
	case r.ErrorCode == errorcode.KRB_ERR_RESPONSE_TOO_BIG:
		return nil, errTooBig
	case r.ErrorCode == errorcode.KDC_ERR_SVC_UNAVAILABLE:
		return nil, fmt.Errorf("%s is out of service", e.address)
	}
	return nil, r
}

// overTCP sends and receives a message with its length in front (RFC 4120, 7.2.2).
func overTCP(conn net.Conn, request []byte) ([]byte, error) {
	size, err := sendSized(conn, request)
	if err != nil {
		return nil, err
	}
	answer := make([]byte, size)
	_, err = io.ReadFull(conn, answer)
	return answer, err
}

// sendSized sends a request with its length in front, and reads the length of the answer.
func sendSized(conn net.Conn, request []byte) (size uint32, err error) {
	if _, err := conn.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(request))), request...)); err != nil {
		return 0, err
	}
	if err := binary.Read(conn, binary.BigEndian, &size); err != nil {
		return 0, err
	}
	if size > maxAnswerBytes {
		return 0, fmt.Errorf("%s announces an answer of %d bytes", conn.RemoteAddr(), size)
	}
	return size, nil
}

// overUDP repeats a datagram until there is an answer, or until conn is closed.
func overUDP(conn net.Conn, request []byte) ([]byte, error) {
	answer := make([]byte, 1<<16)
	for wait := headStart; ; wait *= 2 {
		if _, err := conn.Write(request); err != nil {
			return nil, err
		}
		if err := conn.SetReadDeadline(time.Now().Add(wait)); err != nil {
			return nil, err
		}
		if n, err := conn.Read(answer); !errors.Is(err, os.ErrDeadlineExceeded) {
			return slices.Clone(answer[:n]), err
		}
	}
}
