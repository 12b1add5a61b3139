package formfield

import "github.com/weft-hadoop/weft/plugins"

// Optional returns a part of the URL.
func Optional(name, label, example string) plugins.FormField {
	return plugins.FormField{Name: name, Label: label, Example: example}
}

// Needed returns a field that must not stay empty.
func Needed(f plugins.FormField) plugins.FormField {
	f.IsNeeded = true
	return f
}

// Folded returns fields that are closed at first.
func Folded(fields ...plugins.FormField) []plugins.FormField {
	for i := range fields {
		fields[i].IsFolded = true
	}
	return fields
}

// Setting returns the field of a top-level setting.
func Setting(key, label, example string) plugins.FormField {
	return plugins.FormField{Name: key, Label: label, Example: example, Setting: []string{key}}
}

// The fields that most systems have.
var (
	Host      = Needed(Optional("host", "Host", "server.example.com"))
	Metastore = Optional("host", "Metastore (empty for that of the cluster)", "")
	Database  = Needed(Optional("database", "Database", ""))
	Folder    = Needed(Optional("folder", "Folder", "/data/shop"))
	User      = Optional("user", "User", "")
	Password  = plugins.FormField{Name: "password", Label: "Password", IsSecret: true}
	TLS       = plugins.FormField{Name: "tls", Label: "Encrypt with TLS", IsCheckBox: true}
)

// Port returns the field of the port.
func Port(usual string) plugins.FormField { return Optional("port", "Port", usual) }

// OfObjectStore returns the endpoint and the keys of an object store.
func OfObjectStore() []plugins.FormField {
	return []plugins.FormField{
		{Name: "endpoint", Label: "Endpoint (empty for Amazon)", Example: "https://s3.example.com", Setting: []string{"hadoopConfig", "fs.s3a.endpoint"}},
		{Name: "accessKey", Label: "Access key", Setting: []string{"hadoopConfig", "fs.s3a.access.key"}},
		{Name: "secretKey", Label: "Secret key", Setting: []string{"hadoopConfig", "fs.s3a.secret.key"}, IsSecret: true},
		{Name: "pathStyle", Label: "Put the bucket into the path, as most private stores need",
			Setting: []string{"hadoopConfig", "fs.s3a.path.style.access"}, IsCheckBox: true},
	}
}

// HostKeyLabel is that of the key of an SSH server.
const HostKeyLabel = "Host key (empty for that in known_hosts)"

// SQLForm returns the form of an SQL server, with its settings for TLS and the jump host.
func SQLForm(mark, color, port string, database plugins.FormField) *plugins.Form {
	field := func(group, key, label, example string) plugins.FormField {
		return plugins.FormField{Name: group + "-" + key, Label: label, Example: example, Setting: []string{group, key}, IsFolded: true,
			IsSecret: key == "password" || key == "privateKey"}
	}
	return &plugins.Form{Mark: mark, Color: color, FoldedLabel: "TLS and SSH jump host (optional)", Fields: []plugins.FormField{
		Host, Port(port), database, Needed(User), Password,
		field("tls", "mode", "TLS: off, preferred, required, verify-ca or verify-full", "preferred"),
		field("tls", "ca", "File with the CA certificate", "/etc/ssl/ca.pem"),
		field("ssh", "host", "Jump host", "jump.example.com:22"),
		field("ssh", "username", "User on the jump host", ""),
		field("ssh", "password", "Password on the jump host", ""),
		field("ssh", "privateKey", "Or a private key, as file:/path", "file:/home/etl/.ssh/id_ed25519"),
		field("ssh", "hostKey", HostKeyLabel, "SHA256:…"),
	}}
}
