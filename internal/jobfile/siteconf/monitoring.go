package siteconf

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
)

// IsMonitored reports whether the site asks for metrics or events.
func (s *Site) IsMonitored() bool {
	m := s.Metrics
	return m.Listen+m.MasterPorts+m.Pushgateway+m.TextfileDir+s.Lineage.URL != ""
}

// checkMonitoring refuses wrong settings of metrics, lineage and notices. It quotes no value, which may be a secret.
func (l *loader) checkMonitoring() {
	check := func(key, value string, parse func(string) error) {
		if value == "" {
			return
		}
		if err := parse(value); err != nil {
			l.fail(diag.CodeSiteValue, fmt.Sprintf("%s: %s: %s", l.site.origin[key], key, err), "")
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
	ports := func(text string) error { _, _, err := job.ParsePorts(text); return err }
	run := func(text string) error { _, err := job.ParseLineageRun(text); return err }
	reference := want("${env:NAME}, file:/path or ${secret:alias}, because others can read this setting", func(text string) bool {
		return secrettext.IsReference(text) && !secrettext.EncryptedExpr().MatchString(text)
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
	for _, r := range job.ReceiversOf(l.site.Notices, nil) {
		check("notices."+r.Name, "set", func(string) error { return r.Check() })
	}
}
