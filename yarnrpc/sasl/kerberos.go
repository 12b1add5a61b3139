package sasl

import (
	"crypto/rand"
	"encoding/binary"
	"fmt"

	"github.com/jcmturner/gokrb5/v8/asn1tools"
	"github.com/jcmturner/gokrb5/v8/iana/chksumtype"
	"github.com/jcmturner/gokrb5/v8/iana/etypeID"
	"github.com/jcmturner/gokrb5/v8/messages"
	"github.com/jcmturner/gokrb5/v8/types"

	"github.com/weft-hadoop/weft/yarnrpc/krb"
)

// KerberosOptions are what a Kerberos exchange needs.
type KerberosOptions struct {
	// Ticket gets a ticket for a service, e.g. nn/nn1.example.com.
	Ticket func(service string) (*krb.Ticket, error)
	// Expect checks the service name that the server sends. Without this check every service of the realm could pose as a
	// NameNode.
	Expect func(service string) error
	// QOPs are the acceptable qualities of protection, best first; none means authentication only.
	QOPs []QOP
}

// Kerberos authenticates by a Kerberos ticket: GSSAPI (RFC 4752, RFC 4121).
//
//	client                                        server
//	AP-REQ: ticket, fresh key, time         ->
//	                                        <-    offer: protections, largest packet; sealed with the fresh key
//	choice: protection, largest packet      ->
//	                                        <-    SUCCESS
//
// The server can read the fresh key only if it has the key of the service, so its offer proves that it is the service.
type Kerberos struct {
	opts KerberosOptions
	gss  *gssLayer // nil before Start
	qop  QOP       // empty before the choice
}

var _ Mechanism = (*Kerberos)(nil)

// NewKerberos returns the mechanism for one connection.
func NewKerberos(o KerberosOptions) *Kerberos {
	if len(o.QOPs) == 0 {
		o.QOPs = []QOP{QOPAuth}
	}
	return &Kerberos{opts: o}
}

// Names returns KERBEROS and GSSAPI.
func (k *Kerberos) Names() (method, mechanism string) { return MethodKerberos, "GSSAPI" }

// Start gets a ticket for the service that the server claims to be.
func (k *Kerberos) Start(o Offer) ([]byte, error) {
	service := o.Protocol + "/" + o.ServerID
	if err := k.opts.Expect(service); err != nil {
		return nil, err
	}
	ticket, err := k.opts.Ticket(service)
	if err != nil {
		return nil, err
	}
	subkey := freshKey(ticket.Key)
	request, sequence, err := apRequest(ticket, subkey)
	if err != nil {
		return nil, fmt.Errorf("make a Kerberos request for %s: %w", service, err)
	}
	k.gss, err = newGSSLayer(subkey, sequence)
	return request, err
}

// The flags of a GSS-API context (RFC 4121, 4.1.1.1): both sides may seal and sign.
const gssFlags = 16 | 32 // GSS_C_CONF_FLAG, GSS_C_INTEG_FLAG

// krb5OID is the object identifier of Kerberos in GSS-API, 1.2.840.113554.1.2.2, in DER; an AP-REQ follows it.
var krb5OID = []byte{0x06, 0x09, 0x2a, 0x86, 0x48, 0x86, 0xf7, 0x12, 0x01, 0x02, 0x02, 0x01, 0x00}

// InitialToken returns the only token of a login to a web server.
func InitialToken(t *krb.Ticket) ([]byte, error) {
	request, _, err := apRequest(t, types.EncryptionKey{})
	return request, err
}

// freshKey returns an AES key for one connection. If the session key is RC4 or 3DES, it has 128 bits, which even a Java
// without the unlimited policy supports. Java's servers accept it whatever their krb5.conf permits.
func freshKey(session types.EncryptionKey) types.EncryptionKey {
	key := types.EncryptionKey{KeyType: session.KeyType, KeyValue: make([]byte, len(session.KeyValue))}
	if key.KeyType == etypeID.RC4_HMAC || key.KeyType == etypeID.DES3_CBC_SHA1_KD {
		key = types.EncryptionKey{KeyType: etypeID.AES128_CTS_HMAC_SHA1_96, KeyValue: make([]byte, 16)}
	}
	rand.Read(key.KeyValue) // never fails, see crypto/rand
	return key
}

// apRequest makes the first token of the exchange. subkey protects the later ones; it is empty if none follow.
func apRequest(t *krb.Ticket, subkey types.EncryptionKey) (request []byte, sequence uint64, err error) {
	auth, err := types.NewAuthenticator(t.Realm, t.Client)
	if err != nil {
		return nil, 0, err
	}
	auth.SubKey = subkey
	checksum := make([]byte, 24) // length of the channel bindings, which are absent; flags
	binary.LittleEndian.PutUint32(checksum, 16)
	binary.LittleEndian.PutUint32(checksum[20:], gssFlags)
	auth.Cksum = types.Checksum{CksumType: chksumtype.GSSAPI, Checksum: checksum}
	req, err := messages.NewAPReq(t.Ticket, t.Key, auth)
	if err != nil {
		return nil, 0, err
	}
	body, err := req.Marshal()
	if err != nil {
		return nil, 0, err
	}
	return asn1tools.AddASNAppTag(append(append([]byte{}, krb5OID...), body...), 0), uint64(auth.SeqNumber), nil
}

// Bits of the layers in the server's offer and in our choice.
var gssBits = map[QOP]byte{QOPAuth: 1, QOPInt: 2, QOPConf: 4}

// Step answers the server's offer. There is only one challenge.
func (k *Kerberos) Step(challenge []byte) ([]byte, error) {
	if k.gss == nil || k.qop != "" {
		return nil, fmt.Errorf("%w: second GSSAPI challenge", ErrProtocol)
	}
	offer, err := k.gss.unwrap(challenge, false)
	if err != nil {
		return nil, err
	}
	if len(offer) != 4 {
		return nil, fmt.Errorf("%w: GSSAPI offer of %d bytes", ErrProtocol, len(offer))
	}
	peerMax := int(binary.BigEndian.Uint32(offer) & 0xffffff)
	for _, q := range k.opts.QOPs {
		if offer[0]&gssBits[q] != 0 {
			k.qop = q
			break
		}
	}
	if k.qop == "" {
		return nil, fmt.Errorf("%w: we accept protection %v, the server offers %v (hadoop.rpc.protection)", ErrNoMechanism, k.opts.QOPs, offered(offer[0]))
	}
	choice := []byte{gssBits[k.qop], 0, 0, 0} // without a layer the size must be 0
	if k.qop != QOPAuth {
		binary.BigEndian.PutUint16(choice[2:], 0xffff)
		if k.gss.limit = peerMax - gssOverheadBytes; k.gss.limit <= 0 {
			return nil, fmt.Errorf("%w: the server takes packets of %d bytes", ErrProtocol, peerMax)
		}
	}
	return k.gss.wrap(choice, false)
}

func offered(bits byte) (out []QOP) {
	for _, q := range []QOP{QOPAuth, QOPInt, QOPConf} {
		if bits&gssBits[q] != 0 {
			out = append(out, q)
		}
	}
	return out
}

// Finish returns the layer. GSSAPI has no last token.
func (k *Kerberos) Finish(final []byte) (Layer, error) {
	if k.qop == "" {
		return nil, fmt.Errorf("%w: SUCCESS before the server has proved itself", ErrProtocol)
	}
	if len(final) > 0 {
		return nil, fmt.Errorf("%w: %d bytes after the end of GSSAPI", ErrProtocol, len(final))
	}
	if k.qop == QOPAuth {
		return nil, nil
	}
	k.gss.seal = k.qop == QOPConf
	return k.gss, nil
}
