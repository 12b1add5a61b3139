package login

import (
	"context"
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

// Metastore is the login to the servers of one Hive metastore.
type Metastore struct {
	identity          *Identity
	qops              []sasl.QOP
	service, instance string // of the principal; empty with tokens
	name, tokens      string // what messages call the metastore, and the service of its tokens
}

// Metastore returns the login for a Hive metastore with these addresses.
func (i *Identity) Metastore(conf *hadoopconf.Conf, addresses []string) (*Metastore, error) {
	qops, err := protection(conf)
	if err != nil {
		return nil, err
	}
	m := &Metastore{identity: i, qops: qops, name: "the Hive metastore " + strings.Join(addresses, ", "), tokens: MetastoreService(conf, addresses)}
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

// Login returns the mechanism for a new connection and the expected service name of the host.
func (m *Metastore) Login(ctx context.Context, host string) (sasl.Mechanism, sasl.Offer, error) {
	if m.identity.kerberos == nil {
		t, err := m.identity.Token(token.KindHiveDelegation, m.name, m.tokens)
		if err != nil {
			return nil, sasl.Offer{}, err
		}
		mechanism, service := m.ByToken(t)
		return mechanism, service, nil
	}
	ticket, instance, err := m.identity.hostTicket(ctx, m.service, m.instance, host)
	return sasl.NewKerberos(sasl.KerberosOptions{
		Ticket: func(string) (*krb.Ticket, error) { return ticket, nil },
		Expect: func(string) error { return nil }, // a metastore does not say who it is
		QOPs:   m.qops,
	}), sasl.Offer{Protocol: m.service, ServerID: instance}, err
}

// ByToken returns the mechanism for a new connection that logs in by a token of the metastore.
func (m *Metastore) ByToken(t token.Token) (sasl.Mechanism, sasl.Offer) {
	return sasl.NewToken(t, m.qops...), sasl.Offer{Protocol: "null", ServerID: "default"} // Java's client has no name for the service
}
