package dataxweb

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/client/internal/connections"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/team"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/fsys/local"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/support/secrettext"
)

// login is an account on an SQL server, decrypted.
type login struct{ url, user, password string }

// key identifies a login without its password. DataX-Web copies a password into each job, so old jobs may have old ones.
func (l login) key() string { return team.NameFor(l.url + "\n" + l.user) }

// sqlSystems are the schemes of the JDBC URLs that become named connections.
var sqlSystems = []string{"jdbc:mysql", "jdbc:mariadb", "jdbc:postgresql", "jdbc:oracle", "jdbc:sqlserver"}

// addDataSources makes a connection of each data source that is an SQL database, also if no job uses it.
func (im *importer) addDataSources(sources []row) {
	for _, source := range sources {
		l := login{source["jdbc_url"], im.decrypter.decrypt(source["jdbc_username"]), im.decrypter.decrypt(source["jdbc_password"])}
		im.connectionOf(l, source["datasource_name"])
	}
}

// connectionOf returns the name of the connection of a login, and adds that if it is new. A connection of an earlier import
// stays as it is, because somebody may have changed it. It returns "" for a login that cannot be a connection.
func (im *importer) connectionOf(l login, title string) string {
	scheme, _ := siteconf.SchemeOf(l.url)
	if !slices.Contains(sqlSystems, scheme) || l.user == "" || siteconf.HasPassword(l.url) || secrettext.IsReference(l.password) ||
		strings.Contains(l.url+l.user, "$") {
		return ""
	}
	name := im.state.Connections[l.key()]
	if _, isKnown := im.passwords[l.key()]; isKnown {
		return name
	}
	outcome := Kept
	if !im.hasConnection(name) {
		name, outcome = im.freeConnectionName(cmp.Or(title, l.user+"-"+databaseOf(l.url))), Written
		if err := connections.Save(im.Client, connectionEdit(name, l)); err != nil { // the job keeps its URL, and its check explains it
			return ""
		}
	}
	im.state.Connections[l.key()] = name
	im.passwords[l.key()] = l.password
	im.report.Connections = append(im.report.Connections, Connection{Name: name, Outcome: outcome})
	return name
}

func connectionEdit(name string, l login) connections.Edit {
	edit := connections.Edit{Name: name, URL: l.url, Description: "from DataX-Web", IsNew: true,
		Values: []connections.Value{{Path: jobtext.Path{"password"}, Text: l.password, IsSecret: true}}}
	scheme, rest, hasHost := strings.Cut(l.url, "://")
	if hasHost && !strings.ContainsAny(rest, ";@") && !strings.Contains(scheme, "sqlserver") {
		edit.URL = scheme + "://" + url.User(l.user).String() + "@" + rest
	} else {
		edit.Values = append(edit.Values, connections.Value{Path: jobtext.Path{"parameter", "username"}, Text: l.user})
	}
	return edit
}

// databaseOf returns the last name of a JDBC URL before its parameters.
func databaseOf(jdbcURL string) string {
	address := jdbcURL[:strings.IndexAny(jdbcURL+"?", "?;")]
	return address[strings.LastIndexAny(address, "/:")+1:]
}

func (im *importer) hasConnection(name string) bool {
	return slices.ContainsFunc(connections.List(im.Client), func(c connections.Connection) bool { return c.Name == name })
}

func (im *importer) freeConnectionName(title string) string {
	base := plainName(title, "db")
	if !unicode.IsLetter([]rune(base)[0]) {
		base = "db-" + base
	}
	name := base
	for n := 2; im.hasConnection(name); n++ {
		name = base + "-" + strconv.Itoa(n)
	}
	return name
}

// plainName keeps the letters, digits and underscores of a title, so that it suits a file and a connection.
func plainName(title, fallback string) string {
	const longest = 40
	words := strings.FieldsFunc(title, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '_' })
	return cmp.Or(strings.TrimSuffix(fmt.Sprintf("%.*s", longest, strings.Join(words, "-")), "-"), fallback)
}

// moveLogins takes all passwords out of a job.
func (im *importer) moveLogins(t *translation) {
	for _, side := range sidesOf(t.root) {
		parameter := side.Get("parameter")
		for _, key := range encryptedKeys {
			text := textOf(parameter.Get(key))
			if plain := im.decrypter.decrypt(text); plain != text {
				set(parameter, key, plain)
			} else if cipherBytes(text) != nil {
				t.advise("its %s looks encrypted, but the key does not fit, so weft takes it as it is", key)
			}
		}
		im.useConnection(t, side)
	}
	jsontree.Visit(t.root, jsontree.Number, "", "", func(n *jsontree.Node, _, key string) {
		if strings.Contains(strings.ToLower(key), "password") {
			n.Kind = jsontree.String
		}
	})
	jsontree.Visit(t.root, jsontree.String, "", "", func(n *jsontree.Node, pointer, key string) {
		if secrettext.IsClearSecret(key, n.Text) {
			n.Text = im.addSecret(t, pointer, n.Text)
		}
	})
}

// addSecret returns the reference to the file of a secret. The file is written together with its job.
func (im *importer) addSecret(t *translation, place, secret string) string {
	file := im.folder.Path("secrets", "datax-web-"+team.NameFor(t.key()+place))
	t.secrets[file] = secret
	return "${file:" + file + "}"
}

// writeSecrets writes the missing secret files of a job. Somebody may have put a newer password into an existing one.
func writeSecrets(ctx context.Context, secrets map[string]string) error {
	for file, secret := range secrets {
		_, exists, err := readIfExists(file)
		if err == nil && !exists {
			err = cmp.Or(fsys.MkdirAll(ctx, local.FS{}, filepath.Dir(file), 0o700), fsys.ReplaceFile(ctx, local.FS{}, file, []byte(secret+"\n"), 0o600))
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// useConnection lets a reader or a writer name a connection, if it has one server and its own plugin.
func (im *importer) useConnection(t *translation, side *jsontree.Node) {
	parameter := side.Get("parameter")
	servers := itemsOf(parameter.Get("connection"))
	if len(servers) != 1 || strings.HasPrefix(textOf(side.Get("name")), "rdbms") {
		return
	}
	urls := itemsOf(servers[0].Get("jdbcUrl"))
	isOther := func(m jsontree.Member) bool { return m.Key != "jdbcUrl" && m.Key != "table" && m.Key != "querySql" }
	if len(urls) != 1 || slices.ContainsFunc(servers[0].Members, isOther) {
		return
	}
	l := login{strings.TrimSpace(urls[0].Text), textOf(parameter.Get("username")), textOf(parameter.Get("password"))}
	name := im.connectionOf(l, "")
	if name == "" {
		return
	}
	if im.passwords[l.key()] != l.password {
		t.advise("it had another password than the connection %s, which it uses now: call weft connections test %[1]s", name)
	}
	remove(servers[0], "jdbcUrl")
	remove(parameter, "username", "password")
	set(side, "connection", name)
	moveBefore(side, "parameter")
}
