package login

import (
	"context"
	"encoding/base64"
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
	"github.com/weft-hadoop/weft/yarnrpc/sasl"
	"github.com/weft-hadoop/weft/yarnrpc/token"
)

// metastorePrincipal is the key of the metastore's principal in hive-site.xml.
const metastorePrincipal = "hive.metastore.kerberos.principal"

// MetastoreService is the service of delegation tokens for a Hive metastore with these addresses. A token that another program
// got has hive.metastore.token.signature as its service, which is usually empty.
func MetastoreService(conf *hadoopconf.Conf, addresses []string) string {
	return strings.Join(addresses, ",") + "," + conf.String("hive.metastore.token.signature", "")
}

// Hive is the login to the servers of one Hive metastore, or to a HiveServer2.
type Hive struct {
	identity          *Identity
	qops              []sasl.QOP
	service, instance string // of the principal; empty with tokens
	name, tokens      string // what messages call the service, and the service of its tokens
}

// Metastore returns the login for a Hive metastore with these addresses.
func (i *Identity) Metastore(conf *hadoopconf.Conf, addresses []string) (*Hive, error) {
	qops, err := protection(conf)
	if err != nil {
		return nil, err
	}
	m := &Hive{identity: i, qops: qops, name: "the Hive metastore " + strings.Join(addresses, ", "), tokens: MetastoreService(conf, addresses)}
	if i.kerberos == nil {
		return m, nil
	}
	principal := conf.String(metastorePrincipal, "")
	name, _, _ := strings.Cut(principal, "@")
	var ok bool
	if m.service, m.instance, ok = strings.Cut(name, "/"); !ok {
		return nil, &krb.Error{Text: fmt.Sprintf("log in to %s: %s is %q, and must have the form hive/_HOST@REALM", m.name, metastorePrincipal, principal),
			Hint: "set HIVE_CONF_DIR to the folder of hive-site.xml, or write the setting into core-site.xml"}
	}
	return m, nil
}

// HiveServer returns the login for a HiveServer2. name is what messages call it, and tokens is the service of its tokens.
// principal has the form hive/_HOST@REALM; a login by token does not use it.
func (i *Identity) HiveServer(name, tokens, principal string, qops []sasl.QOP) *Hive {
	h := &Hive{identity: i, qops: qops, name: name, tokens: tokens}
	principal, _, _ = strings.Cut(principal, "@")
	h.service, h.instance, _ = strings.Cut(principal, "/")
	return h
}

// Header returns the header that logs in one HTTP request to a HiveServer2.
func (h *Hive) Header(ctx context.Context, host string) (name, value string, err error) {
	if h.identity.kerberos == nil {
		t, err := h.identity.Token(token.KindHiveDelegation, h.name, h.tokens)
		return "X-Hive-Delegation-Token", t.EncodeURL(), err
	}
	ticket, _, err := h.identity.hostTicket(ctx, h.service, h.instance, host)
	if err != nil {
		return "", "", err
	}
	proof, err := sasl.InitialToken(ticket)
	return "Authorization", "Negotiate " + base64.StdEncoding.EncodeToString(proof), err
}

// Login returns the mechanism for a new connection and the expected service name of the host.
func (h *Hive) Login(ctx context.Context, host string) (sasl.Mechanism, sasl.Offer, error) {
	if h.identity.kerberos == nil {
		t, err := h.identity.Token(token.KindHiveDelegation, h.name, h.tokens)
		if err != nil {
			return nil, sasl.Offer{}, err
		}
		mechanism, service := h.ByToken(t)
		return mechanism, service, nil
	}
	ticket, instance, err := h.identity.hostTicket(ctx, h.service, h.instance, host)
	return sasl.NewKerberos(sasl.KerberosOptions{
		Ticket: func(string) (*krb.Ticket, error) { return ticket, nil },
		Expect: func(string) error { return nil }, // Hive does not say who it is
		QOPs:   h.qops,
	}), sasl.Offer{Protocol: h.service, ServerID: instance}, err
}

// ByToken returns the mechanism for a new connection that logs in by a token of the service.
func (h *Hive) ByToken(t token.Token) (sasl.Mechanism, sasl.Offer) {
	return sasl.NewToken(t, h.qops...), sasl.Offer{Protocol: "null", ServerID: "default"} // Java's client has no name for the service
}
