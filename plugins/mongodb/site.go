package mongodb

import (
	"context"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/weft-hadoop/weft/plugins"
)

func (s *session) resources() []plugins.Resource {
	return []plugins.Resource{{Dataset: plugins.Dataset{Namespace: "mongodb://" + s.Address[0], Name: s.namespace()},
		Servers: s.Address, Database: s.Database, Table: s.Collection, Identify: s.identify, MayBeView: true}}
}

// identify names the process of the primary, which the driver finds from any member of a replica set. The UUID of the
// collection would not do, because a restored server keeps it.
func (s *session) identify(ctx context.Context) (site plugins.Site, _ error) {
	if err := s.connect(); err != nil {
		return site, err
	}
	database := s.collection.Database()
	hello, err := database.RunCommand(ctx, bson.M{"isMaster": 1}).Raw()
	if err != nil {
		return site, s.failure("connect to", err)
	}
	process, isKnown := hello.Lookup("topologyVersion", "processId").ObjectIDOK()
	if !isKnown {
		return site, nil
	}
	for name := s.Collection; name != ""; { // the server allows no cycle of views
		site.IDs = append(site.IDs, process.Hex()+" "+name)
		list, err := database.ListCollectionSpecifications(ctx, bson.M{"name": name})
		if len(list) == 0 {
			return site, s.failure("describe", err)
		}
		name, _ = list[0].Options.Lookup("viewOn").StringValueOK()
	}
	return site, nil
}
