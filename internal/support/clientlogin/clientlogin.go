// Package clientlogin finds the passwords that psql and mysql would use, and what those clients demand of TLS.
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
	entries, skipped := entriesOf(a.System, home, getenv)
	for _, e := range entries {
		if e.Password != "" && e.fits(a) {
			return e.Found, ""
		}
	}
	return Found{}, skipped
}

// entriesOf returns the entries of a system's client. The first one has the client's default server, even without a password.
func entriesOf(system, home string, getenv func(string) string) (entries []entry, skipped string) {
	switch system {
	case PostgreSQL:
		return postgresEntries(home, getenv)
	case MySQL:
		return mysqlEntries(home, getenv)
	}
	return nil, ""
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
	o, isOpen := clientOptions(file)
	if isOpen {
		skipped = file
	}
	return []entry{
		{Found: Found{o["password"], file}, host: o["host"], port: o["port"], user: o["user"]},
		{Found: Found{getenv("MYSQL_PWD"), "MYSQL_PWD"}, host: getenv("MYSQL_HOST"), port: getenv("MYSQL_TCP_PORT")},
	}, skipped
}
