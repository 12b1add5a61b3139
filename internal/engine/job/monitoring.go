package job

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
)

// Metrics says where the metrics of runs go.
type Metrics struct {
	Listen      string   `json:"listen" doc:"The address at which a local run serves /metrics: host:port, or host:first-last for the first free port. Default: none."`
	MasterPorts string   `json:"masterPorts" doc:"The port at which an ApplicationMaster serves /metrics on its node, or first-last for the first free one. Default: none."`
	Pushgateway string   `json:"pushgateway" doc:"The URL of a Pushgateway, such as http://host:9091. Default: none."`
	Username    string   `json:"username" doc:"The user at the Pushgateway, for basic authentication."`
	Password    string   `json:"password" doc:"The password of that user, as a reference: ${env:NAME}, file:/path or ${secret:alias}."`
	TextfileDir string   `json:"textfileDir" doc:"The folder of node_exporter's textfile collector on the machine of the client. Default: none."`
	MaxTables   int      `json:"maxTables" range:"0,20000" doc:"The number of tables of a run that get series of their own."`
	Wait        Duration `json:"wait" doc:"How long a command waits for the Pushgateway after the run has ended."`
}

// Lineage says where the OpenLineage events of runs go.
type Lineage struct {
	URL        string   `json:"url" doc:"The URL of the receiver. Without a path it is /api/v1/lineage on that server. Default: none."`
	APIKey     string   `json:"apiKey" doc:"The bearer token for the receiver, as a reference: ${env:NAME}, file:/path or ${secret:alias}."`
	Namespace  string   `json:"namespace" doc:"The namespace of the jobs."`
	Parent     string   `json:"parent" doc:"The run that has started weft, as namespace/job/UUID. Default: $OPENLINEAGE_PARENT_ID."`
	RootParent string   `json:"rootParent" doc:"The first ancestor of that run, in the same form. Default: $OPENLINEAGE_ROOT_PARENT_ID."`
	Wait       Duration `json:"wait" doc:"How long a command waits for the receiver after the run has ended."`
}

// Monitoring is how one execution of a run is reported. The client takes it from its site.
type Monitoring struct {
	Metrics Metrics `json:"metrics"`
	Lineage Lineage `json:"lineage"`
	// UUID is the id of the execution in OpenLineage.
	UUID string `json:"uuid"`
	// Launched is when the client began it.
	Launched time.Time `json:"launched"`
}

// IsMonitored reports whether the site asks for metrics or events.
func (s *Site) IsMonitored() bool {
	m := s.Metrics
	return m.Listen+m.MasterPorts+m.Pushgateway+m.TextfileDir+s.Lineage.URL != ""
}

// Resolve replaces the references to secrets, and returns their values. A receiver whose secret is missing is left
// out with a warning, because monitoring never stops a run.
func (m *Monitoring) Resolve(w Environment) (values []string, found []Diagnostic) {
	for _, s := range m.secrets() {
		if *s.receiver == "" || *s.value == "" {
			*s.value = ""
			continue
		}
		value, diagnostics := w.resolve(s.key, *s.value)
		if Failed(diagnostics) {
			value, *s.receiver = "", ""
		} else {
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

// Seal returns a copy of a resolved Monitoring whose secrets are sealed like those of a spec.
func (m Monitoring) Seal(key []byte) (*Monitoring, error) {
	box, err := newCipher(key)
	if err != nil {
		return nil, fmt.Errorf("seal secrets: %w", err)
	}
	for _, s := range m.secrets() {
		if *s.value != "" {
			*s.value = sealValue(box, s.key, *s.value)
		}
	}
	return &m, nil
}

// Unseal reverses Seal, and returns the values of the secrets.
func (m Monitoring) Unseal(key []byte) (_ *Monitoring, values []string, err error) {
	box, err := newCipher(key)
	if err != nil {
		return nil, nil, fmt.Errorf("open sealed secrets: %w", err)
	}
	for _, s := range m.secrets() {
		if *s.value == "" {
			continue
		}
		if *s.value, err = openValue(box, s.key, *s.value); err != nil {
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
	return []monitoringSecret{{"metrics.password", &m.Metrics.Password, &m.Metrics.Pushgateway}, {"lineage.apiKey", &m.Lineage.APIKey, &m.Lineage.URL}}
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

// checkMonitoring refuses wrong settings of metrics and lineage. It quotes no value, which may be a secret.
func (l *siteLoader) checkMonitoring() {
	check := func(key, value string, parse func(string) error) {
		if value == "" {
			return
		}
		if err := parse(value); err != nil {
			l.fail(CodeSiteValue, fmt.Sprintf("%s: %s: %s", l.site.origin[key], key, err), "")
		}
	}
	want := func(what string, ok func(string) bool) func(string) error {
		return func(text string) error {
			if ok(text) {
				return nil
			}
			return errors.New("want " + what)
		}
	}
	ports := func(text string) error { _, _, err := ParsePorts(text); return err }
	run := func(text string) error { _, err := ParseLineageRun(text); return err }
	reference := want("${env:NAME}, file:/path or ${secret:alias}, because others can read this setting", func(text string) bool {
		return isReference(text) && !sealedExpr().MatchString(text)
	})
	receiver := want("http://host:port/path or https://..., without a login and without a query", func(text string) bool {
		u, err := url.Parse(text)
		return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != "" && u.User == nil && !strings.ContainsAny(text, "?#")
	})
	m, n := l.site.Metrics, l.site.Lineage
	check("metrics.listen", m.Listen, want("host:port or host:first-last, such as localhost:9464-9479", func(text string) bool {
		_, port, err := net.SplitHostPort(text)
		return err == nil && ports(port) == nil
	}))
	check("metrics.masterPorts", m.MasterPorts, ports)
	check("metrics.pushgateway", m.Pushgateway, receiver)
	check("metrics.password", m.Password, reference)
	check("metrics.password", m.Password, want("metrics.username beside it", func(string) bool { return m.Username != "" }))
	check("metrics.textfileDir", m.TextfileDir, want("an absolute path", filepath.IsAbs))
	check("metrics.maxTables", "set", want("0 to 20000", func(string) bool { return m.MaxTables >= 0 && m.MaxTables <= 20000 }))
	check("metrics.wait", "set", want("a time above 0", func(string) bool { return m.Wait > 0 }))
	check("lineage.url", n.URL, receiver)
	check("lineage.apiKey", n.APIKey, reference)
	check("lineage.namespace", "set", want("a name", func(string) bool { return n.Namespace != "" }))
	check("lineage.parent", n.Parent, run)
	check("lineage.rootParent", n.RootParent, run)
	check("lineage.wait", "set", want("a time above 0", func(string) bool { return n.Wait > 0 }))
}
