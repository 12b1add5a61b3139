package sasl

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jcmturner/gofork/encoding/asn1"
	"github.com/jcmturner/gokrb5/v8/keytab"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"

	"github.com/weft-hadoop/weft/yarnrpc/krb"
)

const testRealm = "TEST.LOCAL"

// kerberosServer is the other end of an exchange: a service with a keytab.
type kerberosServer struct {
	keys *keytab.Keytab
	gss  *gssLayer
}

// issue makes a ticket for the service, as a KDC does.
func (s *kerberosServer) issue(t testing.TB, service string, encryption int32) *krb.Ticket {
	t.Helper()
	s.keys = keytab.New()
	now := time.Now()
	if err := s.keys.AddEntry(service, testRealm, "secret", now, 1, encryption); err != nil {
		t.Fatal(err)
	}
	client := types.NewPrincipalName(1, "alice")
	ticket, key, err := messages.NewTicket(client, testRealm, types.NewPrincipalName(2, service), testRealm,
		asn1.BitString{Bytes: make([]byte, 4), BitLength: 32}, s.keys, encryption, 1, now, now, now.Add(time.Hour), now.Add(time.Hour))
	if err != nil {
		t.Fatal(err)
	}
	return &krb.Ticket{Ticket: ticket, Key: key, Client: client, Realm: testRealm}
}

// accept checks the client's first token and answers with an offer.
func (s *kerberosServer) accept(t testing.TB, token []byte, offer uint32) []byte {
	t.Helper()
	i := bytes.Index(token, krb5OID)
	if i < 0 || token[0] != 0x60 {
		t.Fatalf("first token % x is not one of GSS-API", token[:20])
	}
	var req messages.APReq
	if err := req.Unmarshal(token[i+len(krb5OID):]); err != nil {
		t.Fatal(err)
	}
	if ok, err := req.Verify(s.keys, 5*time.Minute, types.HostAddress{}, nil); err != nil || !ok {
		t.Fatalf("the service refuses the request: %v", err)
	}
	var err error
	if s.gss, err = newGSSLayer(req.Authenticator.SubKey, uint64(req.Authenticator.SeqNumber)); err != nil {
		t.Fatal(err)
	}
	s.gss.acceptor, s.gss.limit = true, 1<<20
	return s.send(t, binary.BigEndian.AppendUint32(nil, offer))
}

func (s *kerberosServer) send(t testing.TB, plain []byte) []byte {
	t.Helper()
	packet, err := s.gss.wrap(plain, false)
	if err != nil {
		t.Fatal(err)
	}
	return packet
}

// exchange runs a client to the end of its choice.
func exchange(t testing.TB, encryption int32, offer uint32, qops ...QOP) (*Kerberos, *kerberosServer, []byte, error) {
	t.Helper()
	s := &kerberosServer{}
	ticket := s.issue(t, "nn/localhost", encryption)
	k := NewKerberos(KerberosOptions{QOPs: qops, Expect: func(string) error { return nil },
		Ticket: func(service string) (*krb.Ticket, error) {
			if service != "nn/localhost" {
				return nil, fmt.Errorf("ticket for %s", service)
			}
			return ticket, nil
		}})
	first, err := k.Start(Offer{Protocol: "nn", ServerID: "localhost"})
	if err != nil {
		return k, s, nil, err
	}
	choice, err := k.Step(s.accept(t, first, offer))
	return k, s, choice, err
}

func TestKerberosProtectsAsAgreed(t *testing.T) {
	const all = 7<<24 | 1<<16
	for _, encryption := range []int32{17, 18, 19, 23} { // gokrb5 makes tickets of type 20 with keys of a wrong size
		for qop, want := range map[QOP]uint32{QOPAuth: 1 << 24, QOPInt: 2<<24 | 0xffff, QOPConf: 4<<24 | 0xffff} {
			name := fmt.Sprint(encryption, " ", qop)
			k, s, choice, err := exchange(t, encryption, all, qop)
			if err != nil {
				t.Fatalf("%s: %v", name, err)
			}
			if plain, err := s.gss.unwrap(choice, false); err != nil || binary.BigEndian.Uint32(plain) != want {
				t.Errorf("%s: choice % x, %v, want %08x", name, plain, err, want)
			}
			layer, err := k.Finish(nil)
			if err != nil || (layer == nil) != (qop == QOPAuth) {
				t.Fatalf("%s: layer %v, %v", name, layer, err)
			}
			if layer == nil {
				continue
			}
			s.gss.seal = qop == QOPConf
			talk(t, name, layer, s.gss)
		}
	}
}

// talk sends messages both ways.
func talk(t *testing.T, name string, client Layer, server *gssLayer) {
	t.Helper()
	for _, message := range []string{"hello", "", strings.Repeat("x", client.Limit())} {
		for _, way := range [][2]Layer{{client, server}, {server, client}} {
			packet, err := way[0].Wrap([]byte(message))
			if err != nil || len(packet) > 1<<16 {
				t.Fatalf("%s: wrap makes %d bytes of %d: %v", name, len(packet), len(message), err)
			}
			if sealed := !bytes.Contains(packet, []byte(message)); message != "" && sealed != server.seal {
				t.Errorf("%s: message sealed %v, want %v", name, sealed, server.seal)
			}
			if plain, err := way[1].Unwrap(packet); err != nil || string(plain) != message {
				t.Errorf("%s: got %d bytes, %v, want %d", name, len(plain), err, len(message))
			}
			if _, err := way[1].Unwrap(packet); !errors.Is(err, ErrProof) {
				t.Errorf("%s: a repeated packet gives %v", name, err)
			}
		}
	}
	if _, err := client.Wrap(make([]byte, client.Limit()+1)); err == nil {
		t.Errorf("%s: a piece above the limit was wrapped", name)
	}
}

// Servers may rotate what follows the header (RFC 4121, 4.2.5).
func TestRotatedPacket(t *testing.T) {
	for _, qop := range []QOP{QOPInt, QOPConf} {
		k, s, _, err := exchange(t, 18, 7<<24|1<<16, qop)
		if err != nil {
			t.Fatal(err)
		}
		layer, err := k.Finish(nil)
		if err != nil {
			t.Fatal(err)
		}
		packet, err := s.gss.wrap([]byte("rotated"), qop == QOPConf)
		if err != nil {
			t.Fatal(err)
		}
		body := packet[gssHeaderBytes:]
		copy(body, append(bytes.Clone(body[len(body)-5:]), body[:len(body)-5]...))
		binary.BigEndian.PutUint16(packet[6:], 5)
		if plain, err := layer.Unwrap(packet); err != nil || string(plain) != "rotated" {
			t.Errorf("%s: got %q, %v", qop, plain, err)
		}
	}
}

func TestAlteredGSSPacketIsRefused(t *testing.T) {
	for _, qop := range []QOP{QOPInt, QOPConf} {
		k, s, _, err := exchange(t, 18, 7<<24|1<<16, qop)
		if err != nil {
			t.Fatal(err)
		}
		layer, err := k.Finish(nil)
		if err != nil {
			t.Fatal(err)
		}
		packet, err := s.gss.wrap([]byte("secret"), qop == QOPConf)
		if err != nil {
			t.Fatal(err)
		}
		for i := range packet {
			bad := bytes.Clone(packet)
			bad[i] ^= 1
			if _, err := layer.Unwrap(bad); !errors.Is(err, ErrProof) {
				t.Errorf("%s: byte %d altered: %v", qop, i, err)
			}
			if _, err := layer.Unwrap(packet[:i]); !errors.Is(err, ErrProof) {
				t.Errorf("%s: cut to %d bytes: %v", qop, i, err)
			}
		}
	}
}

func TestKerberosExchangesThatMustFail(t *testing.T) {
	if _, _, _, err := exchange(t, 18, 1<<24, QOPConf, QOPInt); !errors.Is(err, ErrNoMechanism) {
		t.Errorf("no protection in common: %v", err)
	}
	k := NewKerberos(KerberosOptions{})
	if _, err := k.Finish(nil); !errors.Is(err, ErrProtocol) {
		t.Errorf("success at once: %v", err)
	}
	if _, err := k.Step(nil); !errors.Is(err, ErrProtocol) {
		t.Errorf("challenge at once: %v", err)
	}
	wrong := errors.New("wrong service")
	k = NewKerberos(KerberosOptions{Expect: func(string) error { return wrong }})
	if _, err := k.Start(Offer{Protocol: "http", ServerID: "localhost"}); !errors.Is(err, wrong) {
		t.Errorf("another service: %v", err)
	}
}

// A server that does not know the key of the service cannot make an offer.
func TestServiceMustProveItself(t *testing.T) {
	s := &kerberosServer{}
	ticket := s.issue(t, "nn/localhost", 18)
	k := NewKerberos(KerberosOptions{Expect: func(string) error { return nil }, Ticket: func(string) (*krb.Ticket, error) { return ticket, nil }})
	if _, err := k.Start(Offer{Protocol: "nn", ServerID: "localhost"}); err != nil {
		t.Fatal(err)
	}
	other, err := newGSSLayer(ticket.Key, 0) // the session key of an earlier connection is not enough
	if err != nil {
		t.Fatal(err)
	}
	other.acceptor = true
	offer, err := other.wrap([]byte{1, 0, 0, 0}, false)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := k.Step(offer); !errors.Is(err, ErrProof) {
		t.Errorf("got %v", err)
	}
}

func FuzzGSSUnwrap(f *testing.F) {
	k, s, _, err := exchange(f, 18, 7<<24|1<<16, QOPConf)
	if err != nil {
		f.Fatal(err)
	}
	if _, err := k.Finish(nil); err != nil {
		f.Fatal(err)
	}
	for _, seal := range []bool{false, true} {
		packet, err := s.gss.wrap([]byte("hello"), seal)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(packet, seal)
	}
	f.Fuzz(func(t *testing.T, packet []byte, seal bool) {
		layer := *k.gss
		plain, err := layer.unwrap(packet, seal)
		if err == nil && string(plain) != "hello" {
			t.Errorf("a packet that nobody made was accepted: %x", packet)
		}
	})
}
