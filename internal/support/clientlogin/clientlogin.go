// Package clientlogin finds the passwords that psql and mysql would use.
//
// Those clients talk to one server, but a job has two. So a password that names no host counts only if the job has one
// server of its system.
package clientlogin

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/jackc/pgpassfile"
)

// The systems.
const (
	MySQL      = "mysql"
	PostgreSQL = "postgresql"
)

// Account is a login at one server. The zero value has no password.
type Account struct {
	System string
	// Host may be the path of a socket.
	Host, Port, Database, User string
	// IsOnlyServer says that the job has no other server of this system.
	IsOnlyServer bool
}

// Found is a password, and the variable or the file that has it.
type Found struct{ Password, Origin string }

// entry is a password with what it is meant for. An empty field fits all.
type entry struct {
	Found
	host, port, database, user string
}

// Find returns the first password that fits the account, in the order of its client; zero if there is none. skipped
// names a file that others may use, and that the client would ignore too.
func Find(a Account, home string, getenv func(string) string) (_ Found, skipped string) {
	var entries []entry
	switch a.System {
	case PostgreSQL:
		entries, skipped = postgresEntries(home, getenv)
	case MySQL:
		entries, skipped = mysqlEntries(home, getenv)
	}
	for _, e := range entries {
		if e.Password != "" && e.fits(a) {
			return e.Found, ""
		}
	}
	return Found{}, skipped
}

func (e entry) fits(a Account) bool {
	fits := func(given, wanted string) bool { return given == "" || given == wanted }
	isHost := strings.EqualFold(e.host, a.Host) || e.host == "localhost" && strings.HasPrefix(a.Host, "/") || e.host == "" && a.IsOnlyServer
	return isHost && fits(e.port, a.Port) && fits(e.database, a.Database) && fits(e.user, a.User)
}

// readPrivate returns "" for a file that is missing. isOpen says that it has one of the forbidden permissions.
func readPrivate(file string, forbidden fs.FileMode) (text string, isOpen bool) {
	const maxBytes = 1 << 20
	info, err := os.Stat(file)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxBytes {
		return "", false
	}
	if info.Mode().Perm()&forbidden != 0 {
		return "", true
	}
	data, _ := os.ReadFile(file) // the clients go on without it
	return string(data), false
}

func postgresEntries(home string, getenv func(string) string) (entries []entry, skipped string) {
	entries = []entry{{Found: Found{getenv("PGPASSWORD"), "PGPASSWORD"}, host: getenv("PGHOST"), port: getenv("PGPORT"), user: getenv("PGUSER")}}
	file := cmp.Or(getenv("PGPASSFILE"), filepath.Join(home, ".pgpass"))
	text, isOpen := readPrivate(file, 0o077)
	if isOpen {
		return entries, file
	}
	lines, err := pgpassfile.ParsePassfile(strings.NewReader(text))
	if err != nil {
		return entries, ""
	}
	plain := func(field string) string {
		if field == "*" {
			return ""
		}
		return field
	}
	for _, l := range lines.Entries {
		entries = append(entries, entry{Found{l.Password, file}, plain(l.Hostname), plain(l.Port), plain(l.Database), plain(l.Username)})
	}
	return entries, ""
}

func mysqlEntries(home string, getenv func(string) string) (entries []entry, skipped string) {
	file := filepath.Join(home, ".my.cnf")
	text, isOpen := readPrivate(file, 0o002)
	if isOpen {
		skipped = file
	}
	o := clientOptions(text)
	return []entry{
		{Found: Found{o["password"], file}, host: o["host"], port: o["port"], user: o["user"]},
		{Found: Found{getenv("MYSQL_PWD"), "MYSQL_PWD"}, host: getenv("MYSQL_HOST"), port: getenv("MYSQL_TCP_PORT")},
	}, skipped
}

// clientOptions reads the groups of an option file that the client mysql reads. The last value counts.
func clientOptions(text string) map[string]string {
	options, isOfClient := map[string]string{}, false
	for line := range strings.Lines(text) {
		line = strings.TrimSpace(line)
		if group, isGroup := strings.CutPrefix(line, "["); isGroup {
			group, _, _ = strings.Cut(strings.ToLower(group), "]")
			isOfClient = group == "client" || group == "mysql" || group == "client-mariadb" || group == "mariadb-client"
		} else if name, value, ok := strings.Cut(line, "="); ok && isOfClient {
			options[strings.TrimSpace(name)] = optionValue(value)
		}
	}
	return options
}

var optionEscapes = strings.NewReplacer(`\b`, "\b", `\t`, "\t", `\n`, "\n", `\r`, "\r", `\s`, " ", `\\`, `\`, `\"`, `"`, `\'`, `'`)

// optionValue removes a comment, quotes and escapes.
func optionValue(text string) string {
	var quote byte
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\' && quote != 0:
			i++
		case c == '#' && quote == 0:
			text = text[:i]
		case c == quote:
			quote = 0
		case quote == 0 && (c == '"' || c == '\''):
			quote = c
		}
	}
	text = strings.TrimSpace(text)
	if last := len(text) - 1; last > 0 && text[0] == text[last] && (text[0] == '"' || text[0] == '\'') {
		text = text[1:last]
	}
	return optionEscapes.Replace(text)
}
