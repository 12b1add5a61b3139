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

// The settings of hbase-site.xml that a login needs.
const (
	HBaseProtection      = "hbase.rpc.protection"
	HBaseServerPrincipal = "hbase.regionserver.kerberos.principal"
	HBaseMasterPrincipal = "hbase.master.kerberos.principal"
)

// HBase is the login to the servers of one HBase cluster.
type HBase struct {
	identity *Identity
	conf     *hadoopconf.Conf
	qops     []sasl.QOP
}

// HBase returns the login for the HBase of conf. Without hbase.rpc.protection the servers choose the protection.
func (i *Identity) HBase(conf *hadoopconf.Conf) (*HBase, error) {
	protection := conf.String(HBaseProtection, "authentication,integrity,privacy")
	qops, err := sasl.ParseQOPs(protection)
	if err != nil {
		return nil, fmt.Errorf("%s: %s is %q: use authentication, integrity or privacy", conf.Origin(HBaseProtection), HBaseProtection, protection)
	}
	return &HBase{identity: i, conf: conf, qops: qops}, nil
}

// Login returns the mechanism for a new connection and the expected service name of the host. clusterID is the service of
// the tokens.
func (h *HBase) Login(ctx context.Context, clusterID, host string, isMaster bool) (sasl.Mechanism, sasl.Offer, error) {
	if h.identity.kerberos == nil {
		t, err := h.identity.Token(token.KindHBaseAuth, "HBase", clusterID)
		return sasl.NewToken(t, h.qops...), sasl.Offer{Protocol: "null", ServerID: "default"}, err
	}
	key := HBaseServerPrincipal
	if isMaster && h.conf.String(HBaseMasterPrincipal, "") != "" {
		key = HBaseMasterPrincipal
	}
	principal := h.conf.String(key, "")
	name, _, _ := strings.Cut(principal, "@")
	service, instance, ok := strings.Cut(name, "/")
	if !ok {
		return nil, sasl.Offer{}, &krb.Error{Text: fmt.Sprintf("%s is %q, and must have the form hbase/_HOST@REALM", key, principal),
			Hint: "set HBASE_CONF_DIR to the folder of hbase-site.xml, or write the setting into hbaseConfig"}
	}
	ticket, instance, err := h.identity.hostTicket(ctx, service, instance, host)
	return sasl.NewKerberos(sasl.KerberosOptions{
		Ticket: func(string) (*krb.Ticket, error) { return ticket, nil },
		Expect: func(string) error { return nil }, // a server of HBase does not say who it is
		QOPs:   h.qops,
	}), sasl.Offer{Protocol: service, ServerID: instance}, err
}
