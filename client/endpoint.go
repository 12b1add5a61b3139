package client

import (
	"github.com/weft-hadoop/weft/client/internal/route"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// Endpoint says where a job reads or writes, for people. It has no login. Unknown parts are empty.
type Endpoint struct {
	Plugin, Host string
	// Database may also be a bucket or a database file. Object is a table, an index or a path; the first, if there are several.
	Database, Object string
}

// ShownObject returns Object with a star for the name of each table; "" if nothing else is left.
func (e Endpoint) ShownObject() string { return route.Endpoint(e).ShownObject() }

// Address returns the host with the database, or else with the object.
func (e Endpoint) Address() string { return route.Endpoint(e).Address() }

// Spec is a job with its variables expanded, its defaults filled in and its secrets masked.
type Spec job.Spec

// Endpoints returns the source and the target.
func (s *Spec) Endpoints() (source, target Endpoint) {
	from, to := route.Endpoints((*job.Spec)(s))
	return Endpoint(from), Endpoint(to)
}
