package mongodb

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"net/url"
	"slices"
	"strings"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"
	"go.mongodb.org/mongo-driver/v2/mongo/writeconcern"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// member is what a server says about itself.
type member struct {
	Role      string `bson:"msg"`
	IsPrimary bool   `bson:"ismaster"`
	SetName   string `bson:"setName"`
	// Address is the one by which the other members know it, and Hosts has those of all that can become the primary.
	Address     string   `bson:"me"`
	Hosts       []string `bson:"hosts"`
	WireVersion int      `bson:"maxWireVersion"`
	Topology    struct {
		Process bson.ObjectID `bson:"processId"`
	} `bson:"topologyVersion"`
	LastWrite struct {
		Newest   opTime `bson:"opTime"`
		Majority opTime `bson:"majorityOpTime"`
	} `bson:"lastWrite"`
}

func askMember(ctx context.Context, client *mongo.Client, preference *readpref.ReadPref) (m member, _ error) {
	err := client.Database("admin").RunCommand(ctx, bson.M{"isMaster": 1}, options.RunCmd().SetReadPreference(preference)).Decode(&m)
	return m, err
}

// connect may be repeated.
func (s *session) connect(ctx context.Context) error {
	if s.collection != nil {
		return nil
	}
	client, err := s.logIn(ctx)
	if err != nil {
		return fault.Connecting(s.failure("connect to", err))
	}
	s.collection = client.Database(s.Database).Collection(s.Collection)
	if s.server.Role == "isdbgrid" {
		_ = s.Close() // it has done nothing
		return fault.Fatal(plugins.ReasonConfig, "", "%s is in a sharded cluster, which weft does not support: _id may not be unique there", s.namespace())
	}
	return nil
}

// logIn looks for a user in admin, and then in the database of the URL, unless the job says where it is.
func (s *session) logIn(ctx context.Context) (*mongo.Client, error) {
	parameters, err := parseParameters(s.Parameters)
	if err != nil {
		return nil, err
	}
	if s.AuthDB != "" && s.Username != "" {
		parameters.Set("authsource", s.AuthDB)
	}
	client, err := s.chooseMember(ctx, parameters)
	if err != nil && isLoginRefused(err) && !parameters.Has("authsource") && s.Database != "admin" {
		parameters.Set("authsource", s.Database)
		return s.chooseMember(ctx, parameters)
	}
	return client, err
}

// chooseMember stays with the only server that a job names, as mongosh does. The addresses of the others may be out of
// reach, as behind a tunnel. It follows the replica set only where that is safe, or needed.
func (s *session) chooseMember(ctx context.Context, parameters url.Values) (*mongo.Client, error) {
	o, err := s.clientOptions(parameters)
	if err != nil {
		return nil, err
	}
	if s.SRV || len(s.Address) > 1 || slices.ContainsFunc([]string{"replicaset", "directconnection", "readpreference"}, parameters.Has) {
		return s.dial(ctx, o)
	}
	client, err := s.dial(ctx, o.SetDirect(true))
	if err != nil || s.server.SetName == "" {
		return client, err
	}
	isAtOwnAddress := strings.EqualFold(s.server.Address, s.Address[0])
	if s.server.IsPrimary && !isAtOwnAddress || !s.server.IsPrimary && s.mayReadSecondary {
		return client, nil
	}
	_ = client.Disconnect(ctx) // it has only asked
	return s.dial(ctx, o.SetDirect(false))
}

func (s *session) dial(ctx context.Context, o *options.ClientOptions) (*mongo.Client, error) {
	client, err := mongo.Connect(o)
	if err != nil {
		return nil, err
	}
	s.preference = cmp.Or(o.ReadPreference, readpref.Primary())
	s.isDirect = o.Direct != nil && *o.Direct
	if s.server, err = askMember(ctx, client, s.preference); err != nil {
		_ = client.Disconnect(context.WithoutCancel(ctx)) // it has not answered
		return nil, err
	}
	return client, nil
}

// clientOptions lets the driver read the URL, which asks DNS for the servers of mongodb+srv.
func (s *session) clientOptions(parameters url.Values) (*options.ClientOptions, error) {
	u := url.URL{Scheme: "mongodb", Host: strings.Join(s.Address, ","), Path: "/"}
	if s.SRV {
		u.Scheme = srvScheme
	}
	passed := url.Values{}
	for key, values := range parameters {
		if key != anyCertificate && key != anyHostName && (key != "authsource" || s.Username != "") {
			passed[key] = values
		}
	}
	u.RawQuery = passed.Encode()
	if strings.EqualFold(parameters.Get("authmechanism"), "MONGODB-X509") {
		u.RawQuery = strings.Replace(u.RawQuery, "authsource=admin", "authsource=%24external", 1)
	} else if s.Username != "" {
		u.User = url.UserPassword("user", "password") // no error of the driver can show the real ones
	}
	o := options.Client().SetAppName("weft").SetServerSelectionTimeout(15 * time.Second).ApplyURI(u.String())
	if err := o.Validate(); err != nil && !strings.Contains(err.Error(), "lookup ") {
		return nil, fault.Fatal(plugins.ReasonConfig, "check the parameters of the URL", "%v", err)
	} else if err != nil {
		return nil, &plugins.Error{Class: plugins.Transient, Reason: plugins.ReasonUnreachable, Err: err}
	}
	if u.User != nil {
		o.Auth.Username, o.Auth.Password = s.Username, s.Password.Reveal()
	}
	o.SetServerMonitoringMode(options.ServerMonitoringModePoll)
	o.SetWriteConcern(&writeconcern.WriteConcern{W: "majority", Journal: new(true)})
	if !s.mayReadSecondary {
		o.SetReadPreference(readpref.Primary())
	}
	if s.TLS && o.TLSConfig == nil {
		o.SetTLSConfig(&tls.Config{MinVersion: tls.VersionTLS12})
	}
	if secure := o.TLSConfig; secure != nil && parameters.Get(anyCertificate) == "true" {
		secure.InsecureSkipVerify = true
	} else if secure != nil && parameters.Get(anyHostName) == "true" {
		acceptAnyHostName(secure)
	}
	return o, nil
}

// acceptAnyHostName still checks who has signed the certificate.
func acceptAnyHostName(secure *tls.Config) {
	secure.InsecureSkipVerify = true
	secure.VerifyConnection = func(state tls.ConnectionState) error {
		o := x509.VerifyOptions{Roots: secure.RootCAs, Intermediates: x509.NewCertPool()}
		for _, certificate := range state.PeerCertificates[1:] {
			o.Intermediates.AddCert(certificate)
		}
		_, err := state.PeerCertificates[0].Verify(o)
		return err
	}
}

func isLoginRefused(err error) bool { return strings.Contains(err.Error(), "(AuthenticationFailed)") }

// Close ends the connection and its cursors.
func (s *session) Close() error {
	if s.collection == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	client := s.collection.Database().Client()
	s.collection = nil
	return client.Disconnect(ctx)
}
