package mongodb

import (
	"context"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/plugins"
)

func (s *session) resources() []plugins.Resource {
	return []plugins.Resource{{Dataset: plugins.Dataset{Namespace: "mongodb://" + s.Address[0], Name: s.namespace()},
		Servers: s.Address, Database: s.Database, Table: s.Collection, Identify: s.identify, MayBeView: true}}
}

// identify names the process of the server. The UUID of the collection alone would not do, because a restored server keeps it.
// A secondary also names its replica set, whose primary may be the target.
func (s *session) identify(ctx context.Context) (site plugins.Site, _ error) {
	if err := s.connect(ctx); err != nil || s.server.Topology.Process.IsZero() {
		return site, err
	}
	var inSet []string
	for name := s.Collection; name != ""; { // the server allows no cycle of views
		site.IDs = append(site.IDs, s.server.Topology.Process.Hex()+" "+name)
		inSet = append(inSet, fmt.Sprint(s.server.SetName, slices.Sorted(slices.Values(s.server.Hosts)), s.Database, " ", name))
		c, err := s.specificationOf(ctx, name)
		if plugins.ReasonOf(err) != plugins.ReasonPermission && err != nil {
			return site, err
		}
		name = ""
		if c != nil {
			name, _ = c.Options.Lookup("viewOn").StringValueOK()
		}
	}
	if s.server.SetName != "" && !s.server.IsPrimary {
		site.Upstreams = inSet
	}
	site.Feeds = func(_ context.Context, upstream string) (bool, error) { return upstream == inSet[0], nil }
	return site, nil
}
