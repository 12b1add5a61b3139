package kafka

import (
	"context"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/twmb/avro"
	"github.com/twmb/franz-go/pkg/sr"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// registry is a schema registry with the API of Confluent. Its subjects are called TOPIC-value and TOPIC-key.
type registry struct {
	url    string
	client *sr.Client
	byID   map[int]*avroSchema
}

// avroSchema is a schema of the registry. Its root has no references, unless a type contains itself.
type avroSchema struct {
	id int
	*avro.Schema
	root *avro.SchemaNode
}

// An Avro key or value begins with a zero and the id of its schema.
const frameBytes = 5

func appendFrame(dst []byte, id int) []byte {
	return binary.BigEndian.AppendUint32(append(dst, 0), uint32(id))
}

func isFramed(data []byte) bool { return len(data) >= frameBytes && data[0] == 0 }

// openRegistry does no I/O, apart from reading certificates.
func (s *session) openRegistry() (*registry, error) {
	if s.registry != nil {
		return s.registry, nil
	}
	secure, err := tlsconfig.TLS{Mode: tlsconfig.VerifyFull, CA: s.CA, Cert: s.Cert, Key: s.CertKey}.Config(":0") // the client names the host
	if err != nil {
		return nil, fault.Fatal(plugins.ReasonConfig, "", "%v", err)
	}
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: secure, IdleConnTimeout: 5 * time.Second}
	options := []sr.ClientOpt{sr.URLs(strings.TrimSuffix(s.Registry, "/")), sr.UserAgent("weft"), sr.HTTPClient(&http.Client{Transport: transport, Timeout: time.Minute})}
	if s.RegistryUsername != "" {
		options = append(options, sr.BasicAuth(s.RegistryUsername, s.RegistryPassword.Reveal()))
	}
	client, err := sr.NewClient(options...)
	if err != nil {
		return nil, fault.Fatal(plugins.ReasonConfig, "correct registry", "%v", err)
	}
	s.registry = &registry{url: s.Registry, client: client, byID: map[int]*avroSchema{}}
	return s.registry, nil
}

// failure classifies an error of the client, which may be nil.
func (g *registry) failure(what string, err error) error {
	if err == nil {
		return nil
	}
	e := &plugins.Error{Class: plugins.Fatal, Op: what + " in the schema registry " + g.url, Err: err}
	answer, isAnswer := errors.AsType[*sr.ResponseError](err)
	if isAnswer {
		e.Err = fmt.Errorf("status %d: %.300s", answer.StatusCode, answer.Message)
	}
	switch {
	case errors.As(err, new(*tls.CertificateVerificationError)):
		e.Reason, e.Hint = plugins.ReasonAuth, "the setting ca names the authority that has signed its certificate"
	case !isAnswer || answer.StatusCode >= http.StatusInternalServerError || answer.StatusCode == http.StatusTooManyRequests:
		e.Class, e.Reason = plugins.Transient, plugins.ReasonUnreachable
	case answer.StatusCode == http.StatusUnauthorized:
		e.Reason, e.Hint = plugins.ReasonAuth, "check registryUsername and registryPassword"
	case answer.StatusCode == http.StatusForbidden:
		e.Reason = plugins.ReasonPermission
	case answer.StatusCode == http.StatusNotFound:
		e.Reason, e.Hint = plugins.ReasonNotFound, "check that registry is the one of the topic. Apicurio has the API below /apis/ccompat/v6"
	default:
		e.Reason = plugins.ReasonSchema
	}
	return e
}

// versions returns the schemas of a subject, the oldest first; none if it does not exist.
func (g *registry) versions(ctx context.Context, subject string) (list []*avroSchema, _ error) {
	all, err := g.client.Schemas(ctx, subject)
	if err = g.failure("read the subject "+subject, err); plugins.ReasonOf(err) == plugins.ReasonNotFound {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	for _, version := range all {
		schema, err := g.parse(ctx, version.ID, version.Schema)
		if err != nil {
			return nil, err
		}
		list = append(list, schema)
	}
	return list, nil
}

// schemaOf returns that of a framed key or value. An unknown id ends the attempt, because the registry may be the wrong one.
func (g *registry) schemaOf(ctx context.Context, data []byte) (*avroSchema, error) {
	id := int(binary.BigEndian.Uint32(data[1:]))
	if known := g.byID[id]; known != nil {
		return known, nil
	}
	stored, err := g.client.SchemaByID(ctx, id)
	if err != nil {
		return nil, g.failure(fmt.Sprint("find schema ", id), err)
	}
	return g.parse(ctx, id, stored)
}

func (g *registry) parse(ctx context.Context, id int, stored sr.Schema) (*avroSchema, error) {
	if known := g.byID[id]; known != nil {
		return known, nil
	}
	parsed, err := g.parseWithReferences(ctx, stored, new(avro.SchemaCache), map[sr.SchemaReference]bool{})
	if err != nil {
		return nil, fmt.Errorf("read schema %d: %w", id, err)
	}
	g.byID[id] = &avroSchema{id, parsed, parsed.Root().ExpandReferences()}
	return g.byID[id], nil
}

func (g *registry) parseWithReferences(ctx context.Context, stored sr.Schema, cache *avro.SchemaCache, isParsed map[sr.SchemaReference]bool) (*avro.Schema, error) {
	if stored.Type != sr.TypeAvro {
		return nil, fault.Fatal(plugins.ReasonSchema, "remove format, and read _value as bytes", "it is %s, and weft reads only Avro", stored.Type)
	}
	for _, reference := range stored.References {
		if isParsed[reference] {
			continue
		}
		isParsed[reference] = true
		version, err := g.client.SchemaByVersion(ctx, reference.Subject, reference.Version)
		if err != nil {
			return nil, g.failure("read the subject "+reference.Subject, err)
		}
		if _, err := g.parseWithReferences(ctx, version.Schema, cache, isParsed); err != nil {
			return nil, err
		}
	}
	parsed, err := cache.Parse(stored.Schema, avro.WithLaxNames(nil))
	if err != nil {
		return nil, fault.Fatal(plugins.ReasonSchema, "", "%v", err)
	}
	return parsed, nil
}
