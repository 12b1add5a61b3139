package kafka

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Plugin returns the plugin "kafka".
func Plugin() plugins.Plugin {
	return plugins.Plugin{
		Name:         "kafka",
		Summary:      "reads and writes topics of Apache Kafka",
		Sample:       sample,
		Presentation: presentation,
		URLs: &plugins.URLs{Schemes: []string{"kafka", "kafka+tls"}, Example: "kafka://host:9092/topic, or kafka+tls://user@host:9093/topic",
			ServerKeys: []string{"brokers", "tls", "ca", "mechanism", "keytab", "serviceName", "cert", "certKey", "registry",
				"brokerList", "properties", "consumerSettings", "producerSettings"}, Locate: locate},
		NewReaderConfig: func() plugins.Config { return &ReaderConfig{Connection: defaultConnection(), Tombstones: "keep"} },
		NewWriterConfig: func() plugins.Config {
			return &WriterConfig{Connection: defaultConnection(), Compress: "snappy", MaxMessageBytes: 1_000_000, TransactionTimeout: 900, Schemas: true}
		},
		Source: tableSource{},
		Target: targetOf,
		Traits: plugins.Traits{SpecialValuesOf: "postgresql"}, // those in a topic of changes come from there
		NewReader: func(c plugins.Config, setup plugins.Setup) (plugins.Reader, error) {
			r := newReader(c.(*ReaderConfig), setup)
			if r.config.Changes != "" {
				return &changesReader{topic: r}, nil
			}
			return r, nil
		},
		NewWriter: func(c plugins.Config, setup plugins.Setup) (plugins.Writer, error) {
			config := c.(*WriterConfig)
			config.zone = cmp.Or(setup.Zone, time.UTC)
			return &writer{session: session{Connection: &config.Connection}, config: config, setup: setup}, nil
		},
	}
}

func locate(r plugins.URLRequest) (a plugins.Address, err error) {
	u, err := naming.ParseURL(r.URL, r.Path)
	if err != nil {
		return a, err
	}
	names, err := naming.NamesInPath(u.Path)
	if err != nil || u.Host == "" || len(names) > 1 || strings.Contains(u.Host+u.Path, "?") {
		return a, cmp.Or(err, errors.New("the URL has brokers and at most a topic"))
	}
	if a.Settings = (plugins.Settings{"brokers": strings.Split(u.Host, ",")}); u.Scheme == "kafka+tls" {
		a.Settings["tls"] = true
	}
	if a.Table = append(names, "")[0]; a.Table != "" || r.Table != "" {
		a.Settings["topic"] = cmp.Or(a.Table, r.Table)
	}
	if u.User != "" {
		a.Settings["username"], a.Login, a.MayLackPassword = u.User, u.User+"@"+u.Host, true
	}
	if r.Writes {
		a.Modes = map[plugins.LoadMode]plugins.Settings{plugins.LoadEmpty: nil, plugins.LoadAppend: nil}
		a.Key = func(columns []string) plugins.Settings { return plugins.Settings{"key": columns} }
	}
	return a, nil
}

type tableSource struct{}

// List implements plugins.TableSource.
func (tableSource) List(ctx context.Context, config plugins.Config, _ plugins.Setup, schema string) (list []plugins.Table, _ error) {
	s := session{Connection: new(config.(*ReaderConfig).Connection)}
	defer s.Close()
	s.Topic = "list"
	if found := s.validate(); found != nil {
		return nil, fault.Fatal(plugins.ReasonConfig, found[0].Hint, "%s", found[0].Text)
	}
	if err := s.connect(ctx); err != nil || schema != "" {
		return nil, err
	}
	topics, err := s.admin.ListTopics(ctx)
	for _, name := range topics.Names() {
		if !isLedgerTopic(name) {
			list = append(list, plugins.Table{Name: name, Rows: -1, Bytes: -1})
		}
	}
	return list, s.failure("read the", err)
}

// Select implements plugins.TableSource.
func (tableSource) Select(config plugins.Config, tables []plugins.Table) (plugins.Edits, error) {
	if config.(*ReaderConfig).Topic != "" {
		return nil, fault.Fatal(plugins.ReasonConfig, "remove topic", "the reader names a topic, but the job has tables")
	} else if len(tables) != 1 {
		return nil, fault.Fatal(plugins.ReasonConfig, "give each its own target", "several topics cannot be read as one")
	}
	return plugins.Edits{"/topic": tables[0].Name}, nil
}

// targetOf implements plugins.TableTarget.
func targetOf(config plugins.Config, t plugins.Table) (plugins.Edits, string, error) {
	name := strings.NewReplacer("{table}", t.Name, "{schema}", t.Schema).Replace(cmp.Or(config.(*WriterConfig).Topic, "{table}"))
	if !topicName().MatchString(name) {
		return nil, "", fault.Fatal(plugins.ReasonConfig, "give the table a rule with another topic", "%q cannot be the name of a topic", name)
	}
	return plugins.Edits{"/topic": name}, name, nil
}
