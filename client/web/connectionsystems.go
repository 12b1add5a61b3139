package web

import (
	"cmp"
	"net"
	"net/url"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
)

// system is a tile, and the form of its connections.
type system struct {
	// ID is the scheme of its URLs. Mark is the monogram on its tile.
	ID, Mark string
	fields   []systemField
}

// systemField is a part of the URL, or the setting at a path in the connection.
type systemField struct {
	// Name is that of the control. Label is a text of the catalogue after "connection.field.".
	Name, Label, Example         string
	IsNeeded, IsSecret, IsFolded bool
	path                         client.JobPath

	Value string
	IsSet bool
}

// otherSystem takes any URL.
const otherSystem = "other"

func systems() []system {
	optional := func(name, label, example string) systemField {
		return systemField{Name: name, Label: label, Example: example}
	}
	needed := func(name, label, example string) systemField {
		return systemField{Name: name, Label: label, Example: example, IsNeeded: true}
	}
	setting := func(name, example string, steps ...any) systemField {
		return systemField{Name: name, Label: name, Example: example, path: client.JobPath{"parameter"}.To(steps...)}
	}
	port := func(usual string) systemField { return optional("port", "port", usual) }
	host, user, folder := needed("host", "host", "server.example.com"), needed("user", "user", ""), needed("folder", "folder", "/data/shop")
	password := systemField{Name: "password", Label: "password", IsSecret: true, path: client.JobPath{"password"}}
	database := func(usualPort, label string) []systemField {
		return append([]systemField{host, port(usualPort), needed("database", label, ""), user, password}, securityFields()...)
	}
	secretKey := setting("secretKey", "", "hadoopConfig", "fs.s3a.secret.key")
	secretKey.IsSecret = true
	return []system{
		{"mysql", "My", database("3306", "database")},
		{"postgresql", "Pg", database("5432", "database")},
		{"oracle", "Or", database("1521", "service")},
		{"sqlserver", "MS", database("1433", "database")},
		{"sqlite", "Lt", []systemField{needed("path", "file", "/data/shop.db")}},
		{"clickhouse", "CH", []systemField{host, port("8123"), needed("database", "database", ""), optional("user", "user", ""), password,
			optional("tls", "tls", "")}},
		{"mongodb", "Mg", []systemField{host, port("27017"), needed("database", "database", ""), optional("user", "user", ""), password}},
		{"hive", "Hv", []systemField{optional("host", "metastore", ""), port("9083"), needed("database", "database", "")}},
		{"iceberg", "Ic", []systemField{needed("host", "restCatalog", "catalog.example.com"), port(""), needed("database", "database", ""),
			optional("user", "oauthClient", ""), password, optional("tls", "tls", ""), setting("warehouse", "", "warehouse")}},
		{"hbase", "HB", []systemField{optional("host", "zookeeper", ""), port("2181")}},
		{"elasticsearch", "Es", []systemField{host, port("9200"), optional("user", "user", ""), password, optional("tls", "tls", "")}},
		{"kafka", "Ka", []systemField{host, port("9092"), optional("user", "user", ""), password, optional("tls", "tls", ""),
			setting("mechanism", "SCRAM-SHA-512", "mechanism")}},
		{"hdfs", "HD", []systemField{optional("host", "nameNode", ""), port(""), folder}},
		{"s3", "S3", []systemField{needed("bucket", "bucket", ""), optional("folder", "folder", "/shop"),
			setting("endpoint", "https://s3.example.com", "hadoopConfig", "fs.s3a.endpoint"),
			setting("accessKey", "", "hadoopConfig", "fs.s3a.access.key"), secretKey,
			setting("pathStyle", "", "hadoopConfig", "fs.s3a.path.style.access")}},
		{"sftp", "SF", []systemField{host, port("22"), folder, user, password, setting("hostKey", "SHA256:…", "hostKey")}},
		{"ftp", "FT", []systemField{host, port("21"), folder, optional("user", "user", ""), password, optional("tls", "tls", "")}},
		{"file", "/", []systemField{needed("path", "folder", "/data/shop")}},
		{otherSystem, "://", []systemField{needed("url", "url", "postgresql://etl@dwh:5432/reports?sslmode=verify-full"), password}},
	}
}

// securityFields are the settings of a database for TLS and the jump host.
func securityFields() []systemField {
	field := func(group, key, example string) systemField {
		name := group + "-" + key
		return systemField{Name: name, Label: name, Example: example, IsFolded: true, IsSecret: key == "password" || key == "privateKey",
			path: client.JobPath{"parameter", group, key}}
	}
	return []systemField{field("tls", "mode", "preferred"), field("tls", "ca", "/etc/ssl/ca.pem"),
		field("ssh", "host", "jump.example.com:22"), field("ssh", "username", ""), field("ssh", "password", ""),
		field("ssh", "privateKey", "file:/home/etl/.ssh/id_ed25519"), field("ssh", "hostKey", "SHA256:…")}
}

// Folded returns the fields that are closed at first.
func (s system) Folded() []systemField {
	return slices.DeleteFunc(slices.Clone(s.fields), func(f systemField) bool { return !f.IsFolded })
}

var (
	tlsSchemes = map[string]string{"clickhouse": "clickhouse+https", "elasticsearch": "elasticsearch+https", "ftp": "ftps", "iceberg": "iceberg+https",
		"kafka": "kafka+tls"}
	// systemAliases has the other schemes and plugins of the systems.
	systemAliases = map[string]string{"mariadb": "mysql", "postgres": "postgresql", "ftps": "ftp", "opensearch": "elasticsearch",
		"hive2": "hive", "s3a": "s3", "csv": "file", "txtfile": "file", "iceberg+http": "iceberg", "kafka+tls": "kafka"}
)

// systemNamed returns the system of a scheme or a plugin, or else the one that takes any URL.
func systemNamed(name string) system {
	name = strings.TrimSuffix(strings.TrimPrefix(name, "jdbc:"), "+https")
	all := systems()
	return all[slices.IndexFunc(all, func(s system) bool { return s.ID == cmp.Or(systemAliases[name], name) || s.ID == otherSystem })]
}

func systemOfURL(address string) system {
	scheme, _ := siteconf.SchemeOf(address)
	return systemNamed(scheme)
}

// isLocal reports whether the system is a file or a folder of this machine.
func (s system) isLocal() bool { return s.ID == "sqlite" || s.ID == "file" }

// join makes a URL of the fields.
func (s system) join(form url.Values) string {
	parts, usualPort := map[string]string{}, ""
	for _, f := range s.fields {
		if parts[f.Name] = strings.TrimSpace(form.Get(f.Name)); f.Name == "port" {
			usualPort = f.Example
		}
	}
	scheme, server := s.ID, parts["host"]+parts["bucket"]
	switch s.ID {
	case otherSystem:
		return parts["url"]
	case "sqlite":
		return "sqlite:" + parts["path"]
	case "file":
		return "file://" + strings.TrimSuffix(parts["path"], "/") + "/"
	case "iceberg": // the bare scheme means a metastore
		scheme = "iceberg+http"
	case "hive", "hbase": // only its port tells a server from a database
		if server == "" {
			return scheme + "://" + url.PathEscape(parts["database"])
		}
		parts["port"] = cmp.Or(parts["port"], usualPort)
	}
	if strings.Contains(server, ":") && net.ParseIP(server) != nil {
		server = "[" + server + "]"
	}
	if parts["port"] != "" {
		server += ":" + parts["port"]
	}
	if parts["user"] != "" {
		server = url.User(parts["user"]).String() + "@" + server
	}
	if parts["tls"] != "" {
		scheme = tlsSchemes[s.ID]
	}
	if parts["database"] != "" {
		server += "/" + url.PathEscape(parts["database"])
	} else if parts["folder"] != "" {
		server += strings.TrimSuffix("/"+strings.Trim(parts["folder"], "/"), "/") + "/"
	}
	return scheme + "://" + server
}

// splitURL undoes join. A URL that the fields of its system cannot hold belongs to the system that takes any.
func splitURL(address string) (system, url.Values) {
	s := systemOfURL(address)
	scheme, rest, _ := strings.Cut(address, ":")
	rest = strings.TrimPrefix(rest, "//")
	parts := url.Values{"path": {rest}, "url": {address}}
	server, path, _ := strings.Cut(rest, "/")
	if path == "" && s.ID == "hive" {
		server, path = "", server
	}
	if u, err := url.Parse("//" + server); err == nil {
		parts.Set("host", u.Hostname())
		parts.Set("bucket", u.Host)
		parts.Set("port", u.Port())
		parts.Set("user", u.User.Username())
	}
	if database, err := url.PathUnescape(path); err == nil {
		parts.Set("database", database)
	}
	if strings.Contains(rest, "/") {
		parts.Set("folder", "/"+path)
	}
	if scheme == tlsSchemes[s.ID] {
		parts.Set("tls", "true")
	}
	if s.join(parts) != address {
		s = systemNamed(otherSystem)
	}
	return s, parts
}
