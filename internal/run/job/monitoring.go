package job

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Metrics says where the metrics of runs go.
type Metrics struct {
	Listen      string              `json:"listen" doc:"The address at which a local run serves /metrics: host:port, or host:first-last for the first free port. Default: none."`
	MasterPorts string              `json:"masterPorts" doc:"The port at which an ApplicationMaster serves /metrics on its node, or first-last for the first free one. Default: none."`
	Pushgateway string              `json:"pushgateway" doc:"The URL of a Pushgateway, such as http://host:9091. Default: none."`
	Username    string              `json:"username" doc:"The user at the Pushgateway, for basic authentication."`
	Password    string              `json:"password" doc:"The password of that user, as a reference: ${env:NAME}, file:/path or ${secret:alias}."`
	TextfileDir string              `json:"textfileDir" doc:"The folder of node_exporter's textfile collector on the machine of the client. Default: none."`
	MaxTables   int                 `json:"maxTables" range:"0,20000" doc:"The number of tables of a run that get series of their own."`
	Wait        jsonconfig.Duration `json:"wait" doc:"How long a command waits for the Pushgateway after the run has ended."`
}

// Lineage says where the OpenLineage events of runs go.
type Lineage struct {
	URL        string              `json:"url" doc:"The URL of the receiver. Without a path it is /api/v1/lineage on that server. Default: none."`
	APIKey     string              `json:"apiKey" doc:"The bearer token for the receiver, as a reference: ${env:NAME}, file:/path or ${secret:alias}."`
	Namespace  string              `json:"namespace" doc:"The namespace of the jobs."`
	Parent     string              `json:"parent" doc:"The run that has started weft, as namespace/job/UUID. Default: $OPENLINEAGE_PARENT_ID."`
	RootParent string              `json:"rootParent" doc:"The first ancestor of that run, in the same form. Default: $OPENLINEAGE_ROOT_PARENT_ID."`
	Wait       jsonconfig.Duration `json:"wait" doc:"How long a command waits for the receiver after the run has ended."`
}

// Monitoring is how one execution of a run is reported. The client takes it from its site.
type Monitoring struct {
	Metrics Metrics `json:"metrics"`
	Lineage Lineage `json:"lineage"`
	// Notices are the receivers of the site and of the job. One whose secret is missing has no URL.
	Notices []NamedReceiver `json:"notices,omitempty"`
	// Route and Key are the NoticeRoute and the NoticeKey of the job's spec. Without a Key, Route takes its place.
	Route string `json:"route,omitempty"`
	Key   string `json:"key,omitempty"`
	// UUID is the id of the execution in OpenLineage.
	UUID string `json:"uuid"`
	// Launched is when the client began it.
	Launched time.Time `json:"launched"`
}

// Resolve replaces the references to secrets, and returns their values. A receiver whose secret is missing is left
// out with a warning, because monitoring never stops a run.
func (m *Monitoring) Resolve(w Environment) (values []string, found []diag.Diagnostic) {
	for _, s := range m.secrets() {
		if *s.receiver == "" || *s.value == "" {
			*s.value = ""
			continue
		}
		value, diagnostics := w.resolve(s.key, *s.value)
		if diag.Failed(diagnostics) {
			value, *s.receiver = "", ""
		} else if value != *s.value { // a plain URL is no secret
			values = append(values, value)
		}
		for _, d := range diagnostics {
			if d.Severity == plugins.Fail {
				d.Severity, d.Text = plugins.Warn, d.Text+"; the run is not reported there"
			}
			found = append(found, d)
		}
		*s.value = value
	}
	return values, found
}

// Encrypt returns a copy of a resolved Monitoring whose secrets are encrypted like those of a spec.
func (m Monitoring) Encrypt(key []byte) (*Monitoring, error) {
	m.Notices = slices.Clone(m.Notices)
	box, err := newCipher(key)
	if err != nil {
		return nil, fmt.Errorf("encrypt secrets: %w", err)
	}
	for _, s := range m.secrets() {
		if *s.value != "" {
			*s.value = encryptValue(box, s.key, *s.value)
		}
	}
	return &m, nil
}

// Decrypt reverses Encrypt, and returns the values of the secrets.
func (m Monitoring) Decrypt(key []byte) (_ *Monitoring, values []string, err error) {
	m.Notices = slices.Clone(m.Notices)
	box, err := newCipher(key)
	if err != nil {
		return nil, nil, fmt.Errorf("decrypt secrets: %w", err)
	}
	for _, s := range m.secrets() {
		if *s.value == "" {
			continue
		}
		if *s.value, err = decryptValue(box, s.key, *s.value); err != nil {
			return nil, values, err
		}
		values = append(values, *s.value)
	}
	return &m, values, nil
}

// monitoringSecret is a secret, and the URL that gets it.
type monitoringSecret struct {
	key             string
	value, receiver *string
}

func (m *Monitoring) secrets() []monitoringSecret {
	list := []monitoringSecret{{"metrics.password", &m.Metrics.Password, &m.Metrics.Pushgateway}, {"lineage.apiKey", &m.Lineage.APIKey, &m.Lineage.URL}}
	for i := range m.Notices {
		r := &m.Notices[i]
		key := "notices." + r.Name
		list = append(list, monitoringSecret{key + ".url", &r.URL, &r.URL}, monitoringSecret{key + ".secret", &r.Secret, &r.URL})
	}
	return list
}

// maxPorts limits a range of ports.
const maxPorts = 1000

// ParsePorts reads "9464" or "9464-9479".
func ParsePorts(text string) (first, last int, err error) {
	from, to, isRange := strings.Cut(text, "-")
	if !isRange {
		to = from
	}
	first, firstErr := strconv.Atoi(from)
	last, lastErr := strconv.Atoi(to)
	if firstErr != nil || lastErr != nil || first < 1 || last < first || last > 65535 || last-first >= maxPorts {
		return 0, 0, fmt.Errorf("want a port, or a range of at most %d such as 9464-9479", maxPorts)
	}
	return first, last, nil
}

// LineageRun identifies a run in OpenLineage.
type LineageRun struct{ Namespace, Job, UUID string }

var lineageRunExpr = lazyregexp.New(`^(.+)/([^/]+)/([0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})$`)

// ParseLineageRun reads namespace/job/UUID, as Airflow's macro lineage_parent_id writes it.
func ParseLineageRun(text string) (LineageRun, error) {
	m := lineageRunExpr().FindStringSubmatch(text)
	if m == nil {
		return LineageRun{}, errors.New("want namespace/job/UUID")
	}
	return LineageRun{m[1], m[2], m[3]}, nil
}
