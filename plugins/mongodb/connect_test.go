//go:build long

package mongodb

import (
	"io"
	"net"
	"slices"
	"strings"
	"testing"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/x/mongo/driver/dns"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

func TestUserWhoMayOnlyFindThroughTLS(t *testing.T) {
	guarded, err := cluster.StartGuardedMongoDB(t.Context())
	must(t, err)
	defer guarded.Close()
	parameters := "tls=true&tlsCAFile=" + guarded.CA
	s := &session{Connection: &Connection{Address: []string{guarded.Addr}, Database: "shop", Collection: "t", Parameters: parameters}}
	run := func(database, text string) {
		var command bson.D
		must(t, bson.UnmarshalExtJSON([]byte(text), false, &command))
		must(t, s.connect(t.Context()))
		must(t, s.collection.Database().Client().Database(database).RunCommand(t.Context(), command).Err())
	}
	run("admin", `{"createUser": "root", "pwd": "root", "roles": ["root"]}`)
	must(t, s.Close())
	defer s.Close()
	s.Username, s.Password = "root", plugins.NewSecret("root")
	run("shop", `{"insert": "t", "documents": [{"_id": 1, "v": "found"}]}`)
	run("shop", `{"createRole": "finder", "privileges": [{"resource": {"db": "shop", "collection": "t"}, "actions": ["find"]}], "roles": []}`)
	run("shop", `{"createUser": "etl", "pwd": "secret", "roles": ["finder"]}`)

	r := rig.New(t, nil, nil, &program)
	read := func(parameters string) rig.Ran {
		args := []string{"copy", "mongodb://etl@" + guarded.Addr + "/shop/t?" + parameters, "-", "--state-dir", t.TempDir()}
		return r.Run(t, rig.Call{Args: args, Env: []string{"WEFT_SOURCE_PASSWORD=secret"}})
	}
	read(parameters).Want(t, 0, "found")
	read("ssl=true&tlsAllowInvalidCertificates=true&authSource=shop&retryWrites=true&w=majority&appName=etl").Want(t, 0, "found")
	read(parameters+"&authSource=admin").Want(t, 6, "AuthenticationFailed")
	read(parameters+"&loadBalanced=true").Want(t, 2, "loadBalanced is not supported")
}

// The test has no DNS server, so it answers the driver's questions itself.
func TestSRV(t *testing.T) {
	usual := *dns.DefaultResolver
	defer func() { *dns.DefaultResolver = usual }()
	dns.DefaultResolver.LookupSRV = func(service, _, name string) (string, []*net.SRV, error) {
		return "", []*net.SRV{{Target: service + "1." + name + ".", Port: 1}, {Target: service + "2." + name + ".", Port: 2}}, nil
	}
	dns.DefaultResolver.LookupTXT = func(string) ([]string, error) { return []string{"replicaSet=rs0&authSource=users"}, nil }
	address, err := locate(plugins.URLRequest{URL: "mongodb+srv://etl@db.example.test/shop/t?retryWrites=true"})
	must(t, err)
	s := session{Connection: &Connection{Address: address.Settings["address"].([]string), SRV: address.Settings["srv"] == true, Username: "etl"}}
	o, err := s.clientOptions(nil)
	must(t, err)
	if !slices.Equal(o.Hosts, []string{"mongodb1.db.example.test:1", "mongodb2.db.example.test:2"}) || o.TLSConfig == nil || *o.ReplicaSet != "rs0" || o.Auth.AuthSource != "users" {
		t.Errorf("the options are %+v", o)
	}
}

// tunnel forwards a new port to the server, and returns its address.
func tunnel(t *testing.T) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for in, err := listener.Accept(); err == nil; in, err = listener.Accept() {
			if out, err := net.Dial("tcp", server.Addr); err == nil {
				go func() { io.Copy(in, out); in.Close() }()
				go func() { io.Copy(out, in); out.Close() }()
			}
		}
	}()
	return listener.Addr().String()
}

func TestTunnelIsNotLeft(t *testing.T) {
	s := &session{Connection: &Connection{Address: []string{tunnel(t)}, Database: "tunnel", Collection: "t"}}
	must(t, s.connect(t.Context()))
	defer s.Close()
	if !s.isDirect || strings.EqualFold(s.server.Address, s.Address[0]) {
		t.Errorf("the session follows the replica set to %s", s.server.Address)
	}
}
