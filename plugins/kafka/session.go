package kafka

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/retry"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/yarnrpc/krb"
)

// session is the connection of one reader or writer.
type session struct {
	*Connection
	client *kgo.Client
	admin  *kadm.Client
	// registry is nil until openRegistry.
	registry *registry
}

func (c *Connection) newClient(more ...kgo.Opt) (*kgo.Client, error) {
	// weft sends some requests itself, and later releases have changed what they mean.
	options := []kgo.Opt{kgo.SeedBrokers(c.Brokers...), kgo.ClientID("weft"), kgo.DisableClientMetrics(),
		kgo.MaxVersions(kversion.V3_6_0()), kgo.MetadataMinAge(100 * time.Millisecond)}
	if c.TLS {
		secure, err := tlsconfig.TLS{Mode: tlsconfig.VerifyFull, CA: c.CA, Cert: c.Cert, Key: c.CertKey}.Config(":0") // the client names each host
		if err != nil {
			return nil, fault.Fatal(plugins.ReasonConfig, "", "%v", err)
		}
		options = append(options, kgo.DialTLSConfig(secure))
	}
	if c.Username != "" || c.Mechanism == mechanismKerberos {
		login, err := c.login()
		if err != nil {
			return nil, c.failure("log in for", err)
		}
		options = append(options, kgo.SASL(login))
	}
	return kgo.NewClient(append(options, more...)...)
}

// connect may be repeated.
func (s *session) connect(ctx context.Context) error {
	if s.client != nil {
		return nil
	}
	client, err := s.newClient(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0)) // it produces only the records of a ledger
	if err != nil {
		return err
	}
	if err := client.Ping(ctx); err != nil {
		client.Close()
		return fault.Connecting(s.failure("connect to the brokers of", err))
	}
	s.client, s.admin = client, kadm.NewClient(client)
	return nil
}

// Close ends the connections.
func (s *session) Close() error {
	if s.client != nil {
		s.client.Close()
		s.client = nil
	}
	return nil
}

// Check implements plugins.Checker.
func (s *session) Check(ctx context.Context) []plugins.Finding {
	if err := s.connect(ctx); err != nil {
		return []plugins.Finding{plugins.FindingOf("", err)}
	}
	return []plugins.Finding{{Text: "the brokers answer for " + s.subject()}}
}

// topic asks a broker, and never a cache.
func (s *session) topic(ctx context.Context) (kmsg.MetadataResponseTopic, error) {
	if err := s.connect(ctx); err != nil {
		return kmsg.MetadataResponseTopic{}, err
	}
	answer, err := (&kmsg.MetadataRequest{Topics: []kmsg.MetadataRequestTopic{{Topic: &s.Topic}}}).RequestWith(ctx, s.client)
	if err != nil || len(answer.Topics) != 1 {
		return kmsg.MetadataResponseTopic{}, s.failure("describe", cmp.Or(err, error(kerr.UnknownTopicOrPartition)))
	}
	return answer.Topics[0], s.failure("describe", kerr.ErrorForCode(answer.Topics[0].ErrorCode))
}

// settings returns those of a topic or a broker, with the defaults. It returns nil if the user may not see them.
func (s *session) settings(ctx context.Context, kind kmsg.ConfigResourceType, name string) (map[string]string, error) {
	return s.someSettings(ctx, kind, name, isAnySetting)
}

func isAnySetting(kmsg.DescribeConfigsResponseResourceConfig) bool { return true }

func (s *session) someSettings(ctx context.Context, kind kmsg.ConfigResourceType, name string,
	isWanted func(kmsg.DescribeConfigsResponseResourceConfig) bool) (map[string]string, error) {
	if err := s.connect(ctx); err != nil {
		return nil, err
	}
	request := kmsg.DescribeConfigsRequest{Resources: []kmsg.DescribeConfigsRequestResource{{ResourceType: kind, ResourceName: name}}}
	values := map[string]string{}
	err := insist(ctx, func() error { // not each broker knows a new topic at once
		answer, err := request.RequestWith(ctx, s.client)
		if err != nil || len(answer.Resources) == 0 {
			return err
		}
		for _, c := range answer.Resources[0].Configs {
			if c.Value != nil && isWanted(c) {
				values[c.Name] = *c.Value
			}
		}
		return kerr.ErrorForCode(answer.Resources[0].ErrorCode)
	})
	err = s.failure("read the settings of", err)
	if plugins.ReasonOf(err) == plugins.ReasonPermission {
		return nil, nil
	}
	return values, err
}

// failure classifies an error of the client, which may be nil.
func (c *Connection) failure(verb string, err error) error {
	if err == nil {
		return nil
	}
	e := &plugins.Error{Op: verb + " " + c.subject(), Err: err}
	server, isAnswer := errors.AsType[*kerr.Error](err)
	login, isKerberos := errors.AsType[*krb.Error](err)
	if isKerberos { // a *krb.Error would count as a fault of the Hadoop cluster
		e.Err = errors.New(login.Text)
	}
	switch {
	case isKerberos && !login.Temporary:
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonAuth
		e.Hint, e.Advice = remedy.Hint("run kinit, or give username with keytab or %s; check serviceName", remedy.Password).Fields()
	case errors.Is(err, kerr.UnknownTopicOrPartition):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonNotFound
		e.Hint, e.Advice = remedy.Hint("check its name. A writer creates a topic with %s", remedy.Writer("partitions", "N")).Fields()
	case isAnswer && strings.Contains(server.Message, "SASL"):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonAuth
		e.Hint, e.Advice = remedy.Hint("check mechanism, username, and %s or keytab", remedy.Password).Fields()
	case errors.As(err, new(*tls.CertificateVerificationError)):
		e.Class, e.Reason, e.Hint = plugins.Fatal, plugins.ReasonAuth, "the setting ca names the authority that has signed the certificates of the brokers"
	case isAnswer && strings.HasSuffix(server.Message, "AUTHORIZATION_FAILED"):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonPermission
	case errors.Is(err, kerr.InvalidTransactionTimeout):
		e.Class, e.Reason, e.Hint = plugins.Fatal, plugins.ReasonConfig, "lower transactionTimeout to the transaction.max.timeout.ms of the brokers"
	case errors.Is(err, kerr.MessageTooLarge):
		e.Class, e.Reason, e.Hint = plugins.Fatal, plugins.ReasonConfig, "lower maxMessageBytes to the max.message.bytes of the topic"
	case errors.Is(err, kerr.ProducerFenced), errors.Is(err, kerr.InvalidProducerEpoch), errors.Is(err, kerr.InvalidTxnState):
		e.Hint = "a unit may have taken longer than transactionTimeout; lower the job's unitInterval"
	case !isAnswer || server.Retriable:
		e.Class, e.Reason = plugins.Transient, plugins.ReasonUnreachable
	}
	return e
}

// patience repeats the requests that a broker answers with "not yet".
var patience = retry.Backoff{First: 20 * time.Millisecond, Most: 2 * time.Second, Tries: 20}

func insist(ctx context.Context, call func() error) error {
	return patience.Do(ctx, func(err error) bool { return kerr.IsRetriable(err) || errors.Is(err, kerr.ConcurrentTransactions) }, call)
}
