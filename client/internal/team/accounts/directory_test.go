//go:build long

package accounts

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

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

// addEntry takes pairs of attribute and value. The first is the objectClass.
func addEntry(t *testing.T, d *Directory, dn string, attributes ...string) {
	t.Helper()
	entry := ldap.NewAddRequest(dn, nil)
	for pair := range slices.Chunk(attributes, 2) {
		entry.Attribute(pair[0], pair[1:])
	}
	if classes, needsMore := map[string][]string{"person": {"person", "uidObject"}, "pwdPolicy": {"device", "pwdPolicy"}}[attributes[1]]; needsMore {
		entry.Attributes[0].Vals = classes
	}
	must(t, d.with(func(conn *ldap.Conn) error { return conn.Add(entry) }))
}

func TestGroupsOfSlapdGiveTheRoles(t *testing.T) {
	const suffix, theirs = "," + cluster.SlapdSuffix, "their own password"
	server, err := cluster.StartSlapd(t.Context())
	must(t, err)
	defer server.Close()
	d := loadDirectory(t, server.URL, server.CAFile)
	add := func(dn string, attributes ...string) { addEntry(t, d, dn, attributes...) }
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
	add(dnOf("one"), "objectClass", "person", "sn", "twice", "uid", "twice")
	add(dnOf("two"), "objectClass", "person", "sn", "twice", "uid", "twice")
	for name, want := range map[string]string{"twice": "2 entries", "stranger": "no group", "my secret": "no entry", "looks": "is wrong"} {
		_, _, err := s.Login(t.Context(), name, "wrong", "here")
		if text := fmt.Sprint(err); !errors.Is(err, ErrDenied) || !strings.Contains(text, want) || strings.Contains(text, "secret") {
			t.Errorf("the login of %s gives %q, want %q", name, text, want)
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
		if s.IsLocal(secret) {
			t.Errorf("%s could change a password here", name)
		}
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

func TestServiceAccountIsNeverLocked(t *testing.T) {
	const service, right = "cn=weft," + cluster.SlapdSuffix, "the right password"
	server, err := cluster.StartSlapd(t.Context())
	must(t, err)
	defer server.Close()
	admin, d := loadDirectory(t, server.URL, server.CAFile), loadDirectory(t, server.URL, server.CAFile)
	addEntry(t, admin, cluster.SlapdSuffix, "objectClass", "domain")
	addEntry(t, admin, cluster.SlapdPolicy, "objectClass", "pwdPolicy", "pwdAttribute", "userPassword", "pwdLockout", "TRUE", "pwdMaxFailure", "4")
	addEntry(t, admin, service, "objectClass", "person", "sn", "weft", "uid", "weft", "userPassword", right)
	addEntry(t, admin, "cn=etl,"+cluster.SlapdSuffix, "objectClass", "groupOfNames", "member", service)
	s, now := newSessions(t, d)
	d.BindDN, d.service.now = service, func() time.Time { return *now }
	write := func(password string) { must(t, os.WriteFile(d.BindPasswordFile, []byte(password), 0o600)) }
	works := func() bool {
		_, err := d.roleOf("weft")
		return err == nil
	}

	write("wrong")
	for range 5 {
		var requests sync.WaitGroup
		for range 8 {
			requests.Go(func() { works() })
		}
		requests.Wait()
		*now = now.Add(24 * time.Hour)
	}
	if write(right); !works() {
		t.Fatal("a wrong file has locked the account")
	}

	for range freeFailuresOfName {
		if _, _, err := s.Login(t.Context(), "weft", "wrong", "here"); !errors.Is(err, ErrDenied) {
			t.Errorf("a wrong login: %v", err)
		}
	}
	*now = now.Add(firstPause)
	if _, _, err := s.Login(t.Context(), "weft", right, "here"); err != nil {
		t.Fatalf("wrong logins on the page have locked the account: %v", err)
	}

	if write("the next password"); works() {
		t.Fatal("the directory takes any password")
	}
	change := ldap.NewModifyRequest(service, nil)
	change.Replace("userPassword", []string{"the next password"})
	must(t, admin.with(func(conn *ldap.Conn) error { return conn.Modify(change) }))
	if *now = now.Add(servicePauses[0]); !works() {
		t.Error("the password is not tried again after the directory has got it")
	}
}
