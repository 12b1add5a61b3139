// Package route says where a job reads and writes, without its logins. That tells two jobs of the same name apart.
package route

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
)

// Endpoint says where a job reads or writes, for people. It has no login. Unknown parts are empty.
type Endpoint struct {
	Plugin, Host string
	// Database may also be a bucket or a database file. Object is a table, an index or a path; the first, if there are several.
	Database, Object string
}

// ShownObject returns Object with a star for the name of each table; "" if nothing else is left.
func (e Endpoint) ShownObject() string {
	if e.Object == "{table}" {
		return ""
	}
	return strings.NewReplacer("{table}", "*", "{schema}", "*").Replace(e.Object)
}

// Address returns the host with the database, or else with the object.
func (e Endpoint) Address() string {
	below := cmp.Or(e.Database, e.Object)
	if e.Host == "" || below == "" {
		return e.Host + below
	}
	return e.Host + "/" + strings.TrimPrefix(below, "/")
}

// Endpoints returns the source and the target of a job.
func Endpoints(spec *job.Spec) (source, target Endpoint) {
	masked := spec.Masked()
	return endpointOf(masked.Reader), endpointOf(masked.Writer)
}

func endpointOf(side job.Side) Endpoint {
	settings, _ := jsontree.Parse(side.Config, jsontree.Standard) // the loader has written it
	e := Endpoint{Plugin: side.Plugin, Object: jobtext.FirstText(settings, "table", "connection[0].table", "index", "path", "object")}
	e.Host, e.Database = splitAddress(jobtext.FirstText(settings, "url", "jdbcUrl", "connection[0].jdbcUrl",
		"metastore", "defaultFS", "endpoint", "address", "hosts", "host"))
	if port := jobtext.FirstText(settings, "port"); port != "" && e.Host != "" && !strings.Contains(e.Host, ":") {
		e.Host += ":" + port
	}
	e.Database = cmp.Or(jobtext.FirstText(settings, "database", "bucket"), e.Database)
	if strings.Contains(e.Object, "://") {
		e.Host, e.Object = splitAddress(e.Object)
	}
	return e
}

// splitAddress returns the host and the database of a URL with masked secrets.
func splitAddress(address string) (host, database string) {
	address, _, _ = strings.Cut(strings.TrimPrefix(address, "jdbc:"), "?")
	if scheme, file, _ := strings.Cut(address, ":"); scheme == "sqlite" || scheme == "file" {
		return "", strings.TrimPrefix(file, "//")
	}
	address, properties, _ := strings.Cut(address, ";")
	address = address[strings.LastIndex(address, "@")+1:]
	if _, rest, hasScheme := strings.Cut(address, "//"); hasScheme {
		address = rest
	}
	host, database, _ = strings.Cut(address, "/")
	for property := range strings.SplitSeq(properties, ";") {
		if key, value, _ := strings.Cut(property, "="); strings.EqualFold(key, "databaseName") || strings.EqualFold(key, "database") {
			database = value
		}
	}
	return host, database
}

// withAbsolutePath makes the path of a local file absolute. That tells files of one name in different folders apart.
func (e Endpoint) withAbsolutePath() Endpoint {
	path := &e.Object
	switch {
	case e.Host != "":
		return e
	case e.Plugin == "sqlite":
		path = &e.Database
	case e.Plugin != "csv" && e.Plugin != "txtfile":
		return e
	}
	if absolute, err := filepath.Abs(*path); err == nil && *path != "" {
		*path = absolute
	}
	return e
}

// NightlyNumbers are the dates in a path or a name.
var NightlyNumbers = lazyregexp.New(`(19|20)\d\d([-_/]?\d\d){1,2}([-_/T:]?\d\d)*`)

// IsSame compares a stored job with another one of its name. A name such as to-hive may be stored without its route,
// and then matches any.
func IsSame(stored, other *job.Spec) bool {
	return stored.Route == other.Route || stored.Route == "" && stored.Name == "to-"+stored.Writer.Plugin
}

// Of returns the route of a job that a command has named, for job.Spec.Route. It stays the same from night to night.
func Of(spec *job.Spec) string {
	if spec.Writer.Plugin == "" || !strings.HasSuffix("-"+spec.Name, "-to-"+spec.Writer.Plugin) {
		return ""
	}
	return Between(spec)
}

// Between names the tables, the source and the target of any job, with a star for each date.
func Between(spec *job.Spec) string {
	source, target := Endpoints(spec)
	place := func(e Endpoint) string {
		e = e.withAbsolutePath()
		return strings.Join(slices.DeleteFunc([]string{e.Host, e.Database, e.ShownObject()}, func(part string) bool { return part == "" }), "/")
	}
	var tables []string
	for _, rule := range spec.Rules {
		if !rule.Skip {
			tables = append(tables, rule.Match...)
		}
	}
	route := "from " + place(source) + " to " + place(target)
	if len(tables) > 0 && !slices.Contains(tables, job.MatchAll) {
		route = strings.Join(tables, ", ") + " " + route
	}
	return NightlyNumbers().ReplaceAllString(route, "*")
}
