//go:build long

package accounts

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/go-ldap/ldap/v3"

	"github.com/weft-hadoop/weft/test/cluster"
)

func loadDirectory(t *testing.T, url, caFile string) *Directory {
	dir := t.TempDir()
	settings := fmt.Sprintf(`{"url": %q, "caFile": %q, "bindDN": %q, "bindPasswordFile": %q, "userBase": %q,
		"groups": {"viewer": ["cn=staff,%[5]s"], "editor": ["cn=etl,%[5]s"]}}`, url, caFile, cluster.SlapdAdmin, dir+"/password", cluster.SlapdSuffix)
	must(t, os.WriteFile(filepath.Join(dir, "password"), []byte(cluster.SlapdPassword+"\n"), 0o600))
	must(t, os.WriteFile(filepath.Join(dir, "ldap.json"), []byte(settings), 0o600))
	d, err := LoadDirectory(filepath.Join(dir, "ldap.json"))
	must(t, err)
	return d
}

func TestGroupsOfSlapdGiveTheRoles(t *testing.T) {
	const suffix, theirs = "," + cluster.SlapdSuffix, "their own password"
	server, err := cluster.StartSlapd(t.Context())
	must(t, err)
	defer server.Close()
	d := loadDirectory(t, server.URL, server.CAFile)
	add := func(dn string, attributes ...string) {
		entry := ldap.NewAddRequest(dn, nil)
		for pair := range slices.Chunk(attributes, 2) {
			entry.Attribute(pair[0], pair[1:])
		}
		if slices.Contains(attributes, "person") {
			entry.Attributes[0].Vals = []string{"person", "uidObject"}
		}
		must(t, d.with(func(conn *ldap.Conn) error { return conn.Add(entry) }))
	}
	dnOf := func(name string) string { return "cn=" + name + " (data)" + suffix } // a filter must escape the parentheses
	add(cluster.SlapdSuffix, "objectClass", "domain")
	for _, name := range []string{"ada", "writes", "looks", "stranger", "Jürgen", "John O'Brien", "PosixCap"} {
		add(dnOf(name), "objectClass", "person", "sn", name, "uid", name, "userPassword", theirs)
	}
	if d.Check() == nil {
		t.Error("the check misses that the groups are missing")
	}
	add("cn=staff"+suffix, "objectClass", "posixGroup", "gidNumber", "1", "memberUid", "looks")
	add("cn=etl"+suffix, "objectClass", "groupOfNames", "member", dnOf("writes"))
	must(t, loadDirectory(t, server.SecureURL, server.CAFile).Check())
	if loadDirectory(t, server.URL, "").Check() == nil {
		t.Error("an unknown certificate is accepted")
	}

	s, now := newSessions(t, d)
	for _, wrong := range [][2]string{{"writes", ""}, {"writes", "wrong"}, {"wri*", theirs}, {"stranger", theirs}, {"nobody", theirs}, {"ada", theirs}} {
		if _, _, err := s.Login(t.Context(), wrong[0], wrong[1], "here"); !errors.Is(err, ErrDenied) {
			t.Errorf("the login %q: %v", wrong, err)
		}
	}
	join := func(group, attribute string, members ...string) {
		change := ldap.NewModifyRequest(group+suffix, nil)
		change.Add(attribute, members)
		must(t, d.with(func(conn *ldap.Conn) error { return conn.Modify(change) }))
	}
	join("cn=etl", "member", dnOf("Jürgen"), dnOf("John O'Brien"))
	join("cn=staff", "memberUid", "PosixCap")
	for typed, want := range map[string]User{
		"JÜRGEN":         {"jürgen", Editor},
		"ju\u0308rgen":   {"jürgen", Editor},
		" john  o'brien": {"john o'brien", Editor},
		"posixcap":       {"posixcap", Viewer},
	} {
		if _, user, err := s.Login(t.Context(), typed, theirs, "here"); user != want || err != nil {
			t.Errorf("the login %q gives %+v, %v; want %+v", typed, user, err, want)
		}
	}
	for name, role := range map[string]Role{"writes": Editor, "looks": Viewer} {
		secret, _, err := s.Login(t.Context(), name, theirs, "here")
		must(t, err)
		*now = now.Add(directoryAnswerLife)
		if user, err := s.UserOf(secret); user.Role != role {
			t.Errorf("%s has the role %q: %v", name, user.Role, err)
		}
		must(t, d.with(func(conn *ldap.Conn) error { return conn.Del(ldap.NewDelRequest(dnOf(name), nil)) }))
		*now = now.Add(directoryAnswerLife)
		if _, err := s.UserOf(secret); !errors.Is(err, ErrDenied) {
			t.Errorf("the session outlasts the user %s: %v", name, err)
		}
	}
}
