package hbase

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"time"

	"github.com/weft-hadoop/weft/internal/hadoop/hbaseclient"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

//go:embed sample.json
var sample string

// Plugin returns the plugin "hbase". find adds the settings of the site and the login to those of a job.
func Plugin(find hbaseclient.Find) plugins.Plugin {
	return plugins.Plugin{
		Name:            "hbase",
		Aliases:         []string{"hbase11x", "hbase20x", "hbase14", "hbase2"},
		Summary:         "reads and writes tables of HBase",
		Sample:          sample,
		Presentation:    presentation,
		URLs:            urls,
		NewReaderConfig: func() plugins.Config { return &ReaderConfig{Mode: modeNormal} },
		NewWriterConfig: func() plugins.Config { return &WriterConfig{Mode: modeNormal, NullMode: nullSkip, WAL: true} },
		Source:          tableSource{find},
		Target:          targetOf,
		Traits:          plugins.Traits{Services: services},
		NewReader: func(c plugins.Config, s plugins.Setup) (plugins.Reader, error) {
			return newReader(c.(*ReaderConfig), s, find)
		},
		NewWriter: func(c plugins.Config, s plugins.Setup) (plugins.Writer, error) {
			return newWriter(c.(*WriterConfig), s, find), nil
		},
	}
}

// connection makes the client of a reader or writer when it is first needed.
type connection struct {
	find     hbaseclient.Find
	settings map[string]any
	setup    plugins.Setup
	client   *hbaseclient.Client
}

// planRetryFor limits retries before the run has a plan, because a user is waiting.
const planRetryFor = 15 * time.Second

func (c *connection) connect() (*hbaseclient.Client, error) {
	if c.client != nil {
		return c.client, nil
	}
	o, err := c.find(jobsetting.FlattenHadoopConfig(c.settings))
	if err != nil {
		return nil, hbaseclient.SettingsError(err)
	}
	if c.setup.Planned.IsZero() {
		o.RetryFor = min(o.RetryFor, planRetryFor)
	} else {
		o.Log = c.setup.Log
	}
	c.client = hbaseclient.New(o)
	return c.client, nil
}

// storeOf identifies a table by the id of its cluster, because a job can spell the address of one cluster in many ways.
func (c *connection) storeOf(ctx context.Context, table hbaseclient.Table) (string, error) {
	client, err := c.connect()
	if err != nil {
		return "", err
	}
	id, err := client.ClusterID(ctx)
	if err != nil {
		return "", err
	}
	return id + "/" + table.String(), nil
}

// Close implements plugins.Reader and plugins.Writer.
func (c *connection) Close() error {
	if c.client != nil {
		c.client.Close()
	}
	return nil
}

var errNotOpen = &plugins.Error{Class: plugins.Bug, Err: errors.New("the plugin hbase is used before Open")}

// findingOf returns the result of a check: good, or err.
func findingOf(good string, err error) []plugins.Finding {
	switch reason := plugins.ReasonOf(err); {
	case err == nil:
		return []plugins.Finding{{Severity: plugins.OK, Key: "table", Text: good}}
	case reason == plugins.ReasonUnreachable, reason == plugins.ReasonAuth, reason == plugins.ReasonConfig:
		return []plugins.Finding{plugins.FindingOf("hbaseConfig", err)}
	}
	return []plugins.Finding{plugins.FindingOf("table", err)}
}

// services is plugins.Traits.Services.
func services(settings []byte) []plugins.Service {
	var c struct {
		HBaseConfig map[string]any `json:"hbaseConfig"`
	}
	_ = json.Unmarshal(settings, &c) // Validate reports wrong settings
	return []plugins.Service{{Kind: plugins.ServiceHBase, Settings: jobsetting.FlattenHadoopConfig(c.HBaseConfig)}}
}
