package siteconf

import (
	"encoding/json"

	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

// ReloadConnections makes the connections of a newer Site those that s finds. Others may use s meanwhile.
func (s *Site) ReloadConnections(newer *Site) { s.reloaded.Store(newer) }

// Latest returns the Site that has the current connections.
func (s *Site) Latest() *Site {
	if s.reloaded == nil || s.reloaded.Load() == nil {
		return s
	}
	return s.reloaded.Load()
}

// WithConnections returns a copy that has only the connections of a list. origin names the list in errors.
func (s *Site) WithConnections(list *jsontree.Node, origin string) (*Site, error) {
	if found := checkConnections(list); len(found) > 0 {
		return nil, ConfigError(found[0].Hint, "%s", found[0].Text)
	}
	other := *s
	other.Connections, other.reloaded, other.origin = nil, nil, map[string]string{}
	for _, m := range list.Members {
		other.origin["connections."+m.Key] = origin
	}
	return &other, json.Unmarshal(list.JSON(), &other.Connections)
}
