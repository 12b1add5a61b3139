package sqlconn

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

// Parameters describes how weft treats the URL parameters of a JDBC driver. All names are in lower
// case.
type Parameters struct {
	// TLSMode returns the TLS mode that the parameters set, or "". It returns an unknown value
	// unchanged, so that it is refused and cannot weaken the connection.
	TLSMode func(parameters map[string]string) string
	// Applied have an effect.
	Applied []string
	// Silent are ignored without a note.
	Silent []string
	// Noted have a fixed behaviour in weft, which the note describes. All other parameters get a note
	// that they have no effect.
	Noted map[string]string
	// CheckValue describes a value that the driver would also reject, or returns "". It may be nil.
	CheckValue func(name, value string) string
}

// ApplyParameters sets tls.mode from the first URL that has one, or to the default. It notes
// parameters without effect. modeKey is the setting that holds the mode.
func (s *Servers) ApplyParameters(p Parameters, endpoints []Endpoint) (modeKey string, found []plugins.Finding) {
	modeKey = "tls.mode"
	for _, e := range endpoints {
		for _, t := range e.Targets {
			if s.TLS.Mode == "" {
				s.TLS.Mode, modeKey = p.TLSMode(t.Parameters), e.urlKey()
			}
			found = append(found, p.notes(e.urlKey(), t)...)
		}
	}
	s.TLS.Mode = cmp.Or(s.TLS.Mode, tlsconfig.Preferred)
	return modeKey, found
}

func (p Parameters) notes(key string, t Target) []plugins.Finding {
	var found []plugins.Finding
	for _, name := range slices.Sorted(maps.Keys(t.Parameters)) {
		if p.CheckValue != nil {
			if doubt := p.CheckValue(name, t.Parameters[name]); doubt != "" {
				found = append(found, plugins.Finding{Severity: plugins.Warn, Key: key, Text: fmt.Sprintf("parameter %s of the URL: %s", name, doubt)})
				continue
			}
		}
		if slices.Contains(p.Applied, name) || slices.Contains(p.Silent, name) {
			continue
		}
		text := cmp.Or(p.Noted[name], "it has no effect here")
		found = append(found, plugins.Finding{Severity: plugins.Note, Key: key, Text: fmt.Sprintf("parameter %s of the URL: %s", name, text)})
	}
	return found
}
