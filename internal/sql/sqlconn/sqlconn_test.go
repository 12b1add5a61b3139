package sqlconn

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/tlsconfig"
	"github.com/weft-hadoop/weft/plugins"
)

var testSystem = System{
	Name: "mysql", Port: 3306, Example: "jdbc:mysql://host/database", Quotes: '`', TableForm: "table, in backticks",
	ParseURL: func(text string) (Target, error) {
		return ParseURL(text, 3306, []string{"jdbc:mysql://", "mysql://", "jdbc:mariadb://", "jdbc:mysql:loadbalance://"})
	},
}

func TestParseURL(t *testing.T) {
	for text, want := range map[string]string{
		"jdbc:mysql://h/db":                                  "h:3306 db  ",
		"jdbc:mysql://h:13306/db?useSSL=false&a=b%20c":       "h:13306 db  a=b c usessl=false",
		"JDBC:MySQL://h:1/db?useUnicode=true&amp;x=1":        "h:1 db  useunicode=true x=1",
		"jdbc:mariadb://a,b:3307,[::1]:3308/d":               "a:3306 b:3307 [::1]:3308 d  ",
		"jdbc:mysql:loadbalance://a:1,b:2/d":                 "a:1 b:2 d  ",
		"mysql://root:p%40ss@h/db":                           "h:3306 db root/p@ss ",
		"jdbc:mysql://h/db?user=u&password=s%26t&x":          "h:3306 db u/s&t x=",
		"jdbc:mysql://h":                                     "h:3306   ",
		"jdbc:mysql://[fe80::1]/d":                           "[fe80::1]:3306 d  ",
		"jdbc:mysql://h:3306/%E8%AE%A2%E5%8D%95?k=%E4%B8%AD": "h:3306 订单  k=中",
	} {
		got, err := testSystem.ParseURL(text)
		if err != nil {
			t.Errorf("%s: %v", text, err)
			continue
		}
		user := got.User
		if !got.Password.Empty() {
			user += "/" + got.Password.Reveal()
		}
		var parameters []string
		for _, name := range slices.Sorted(maps.Keys(got.Parameters)) {
			parameters = append(parameters, name+"="+got.Parameters[name])
		}
		if line := fmt.Sprintf("%s %s %s %s", strings.Join(got.Addresses, " "), got.Database, user, strings.Join(parameters, " ")); line != want {
			t.Errorf("%s: %q, want %q", text, line, want)
		}
	}
	for _, text := range []string{"", "h:3306/db", "jdbc:oracle://h/db", "jdbc:mysql:///db", "jdbc:mysql://h:99999/db", "jdbc:mysql://h:x/d",
		"jdbc:mysql://address=(host=h)(port=1)/d", "jdbc:mysql://h/db?a=%zz", "mysql://u:topsecret%zz@h/d"} {
		if _, err := testSystem.ParseURL(text); err == nil || strings.Contains(err.Error(), "topsecret") {
			t.Errorf("%s: %v", text, err)
		}
	}
}

func FuzzParseURL(f *testing.F) {
	f.Add("jdbc:mysql://a,b:3307,[::1]:3308/d?x=1&y=%20")
	f.Add("mysql://root:p%40ss@h/db")
	f.Fuzz(func(t *testing.T, text string) {
		got, err := testSystem.ParseURL(text)
		if err == nil && len(got.Addresses) == 0 {
			t.Errorf("%q: no address and no error", text)
		}
	})
}

func TestParseTables(t *testing.T) {
	for text, want := range map[string]string{
		"t":               "`t`",
		"db.t":            "`db`.`t`",
		"`a.b`.`c``d`":    "`a.b`.`c``d`",
		"t_[0-2]":         "`t_0` `t_1` `t_2`",
		"t_[08-10]":       "`t_08` `t_09` `t_10`",
		"s.t_[0-1]_[7-8]": "`s`.`t_0_7` `s`.`t_0_8` `s`.`t_1_7` `s`.`t_1_8`",
		"t[x]":            "`t[x]`",
	} {
		names, err := testSystem.ParseTables(text, "")
		var got []string
		for _, n := range names {
			got = append(got, n.Quoted('`'))
		}
		if line := strings.Join(got, " "); line != want || err != nil {
			t.Errorf("%s: %s, %v; want %s", text, line, err, want)
		}
	}
	if _, err := testSystem.ParseTables("t a join u b on a.id = b.id", ""); err == nil || !strings.Contains(err.Error(), "querySql") {
		t.Errorf("a join: %v", err)
	}
	for _, text := range []string{"a.b.c", "`a", ".t", "t_[0-999999]", "t_[0-9223372036854775807]"} {
		if names, err := testSystem.ParseTables(text, ""); err == nil {
			t.Errorf("%s: %v, want an error", text, names)
		}
	}
}

// The long and the short form name the same things.
func TestEndpoints(t *testing.T) {
	for text, want := range map[string]string{
		`{"host": "h", "database": "d", "table": "t", "username": "u"}`:                                      "u@[h:3306]/d [s.t] []",
		`{"url": "mysql://v:w@h:1/d", "table": ["t", "x.y"]}`:                                                "v@[h:1]/d [s.t x.y] []",
		`{"username": "u", "connection": [{"jdbcUrl": "mysql://a,b/d", "schema": "z", "table": "t_[1-2]"}]}`: "u@[a:3306 b:3306]/d [z.t_1 z.t_2] []",
		`{"username": "u", "connection": [{"jdbcUrl": "mysql://a/d", "querySql": "SELECT 1"}]}`:              "u@[a:3306]/d [] [SELECT 1]",
	} {
		s := NewServers()
		if err := json.Unmarshal([]byte(text), &s); err != nil {
			t.Fatal(err)
		}
		ends, found := s.Endpoints(testSystem, "s", "")
		if len(ends) != 1 || len(found) != 0 {
			t.Errorf("%s: %v %v", text, ends, found)
			continue
		}
		e := ends[0]
		if got := fmt.Sprint(e.User, "@", e.Targets[0].Addresses, "/", e.Targets[0].Database, " ", e.Tables, " ", e.Queries); got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

// DataX takes the names of several tables in one text.
func TestTablesInOneText(t *testing.T) {
	for dialect, want := range map[plugins.Dialect]string{plugins.DialectDataX: "[a b]", plugins.DialectFlinkX: "[a, b]", plugins.DialectNative: "[a, b]"} {
		s := NewServers()
		s.DefaultsOf(dialect)
		if err := json.Unmarshal([]byte(`{"username": "u", "connection": [{"jdbcUrl": "mysql://a/d", "table": ["a, b"]}]}`), &s); err != nil {
			t.Fatal(err)
		}
		if ends, _ := s.Endpoints(testSystem, "", ""); fmt.Sprint(ends[0].Tables) != want {
			t.Errorf("%s: %v, want %s", dialect, ends[0].Tables, want)
		}
	}
}

// What stands beside connection is no second source. A connection without tables takes
// those of the short form.
func TestShortFormBesideConnection(t *testing.T) {
	for text, want := range map[string]string{
		`{"table": "t", "connection": [{"jdbcUrl": "mysql://a/d", "table": ["x", "y"]}]}`:                "[x y] table",
		`{"table": "t", "connection": [{"jdbcUrl": "mysql://a/d"}]}`:                                     "[t] ",
		`{"table": "t", "connection": [{"jdbcUrl": "mysql://a/d", "querySql": "SELECT 1"}]}`:             "[] table",
		`{"jdbcUrl": "mysql://b/d", "connection": [{"jdbcUrl": "mysql://a/d", "table": "x"}]}`:           "[x] url",
		`{"url": "mysql://b/d", "table": "t", "connection": [{"jdbcUrl": "mysql://a/d", "table": "x"}]}`: "[x] [t] url",
		`{"url": "mysql://b/d", "table": "t", "connection": [{"jdbcUrl": "mysql://a/d"}]}`:               "[] [t] connection[0].tableurl",
	} {
		s := NewServers()
		s.Username = "u"
		var keys struct {
			JdbcURL jobsetting.Strings `json:"jdbcUrl"`
		}
		if err := errors.Join(json.Unmarshal([]byte(text), &s), json.Unmarshal([]byte(text), &keys)); err != nil {
			t.Fatal(err)
		}
		s.URL = append(s.URL, keys.JdbcURL...)
		ends, found := s.Endpoints(testSystem, "", "")
		got := ""
		for _, e := range ends {
			got += fmt.Sprint(e.Tables, " ")
		}
		for _, f := range found {
			got += f.Key
		}
		if got != want {
			t.Errorf("%s: %s, want %s", text, got, want)
		}
	}
}

func TestTablePatterns(t *testing.T) {
	for text, want := range map[string]string{
		"user_[0-9]+":      "user_[0-9]+ true",
		"db.user_[0-9]{2}": "db.user_[0-9]{2} true",
		"user_.*":          "user_.* true",
		"db.u_.+":          "db.u_.+ true",
		`t\d`:              `t\d true`,
		"(a|b)?c":          "(a|b)?c true",
		"`user_[0-9]+`":    "user_0+ false",
		"user_[0-9]":       "user_0 false",
		"a+b":              "a+b false",
	} {
		tables, err := testSystem.ParseTables(text, "")
		if err != nil || fmt.Sprint(tables[0], " ", tables[0].Pattern) != want {
			t.Errorf("%s: %v, %v", text, tables, err)
		}
	}
	if _, err := testSystem.ParseTables("user_([0-9]+", ""); err == nil {
		t.Error("a pattern without its end")
	}
	p := Table{Name: "user_[0-9]+", Pattern: true}
	for name, want := range map[string]bool{"user_0": true, "user_12": true, "user_": false, "old_user_1": false, "user_1_old": false} {
		if p.Matches(name) != want {
			t.Errorf("%s: %t", name, !want)
		}
	}
}

// The first address that lets us in is taken; the error is that of the first.
func TestConnect(t *testing.T) {
	e := Endpoint{Targets: []Target{{Addresses: []string{"a", "b"}}, {Addresses: []string{"c"}}}}
	for open, want := range map[string]string{"a": "a", "c": "c", "": ""} {
		got, err := Connect(t.Context(), e, func(_ Target, address string) (string, error) {
			if address != open {
				return "", errors.New(address)
			}
			return address, nil
		})
		if got != want || (err != nil) != (want == "") || err != nil && err.Error() != "a" {
			t.Errorf("%s answers: %s, %v", open, got, err)
		}
	}
}

// An address that is none is left out if there are others.
func TestAddressesThatAreNone(t *testing.T) {
	s := NewServers()
	const text = `{"username": "u", "connection": [{"jdbcUrl": ["mysql://a:port/d", "mysql://b/d"], "table": "t"}]}`
	if err := json.Unmarshal([]byte(text), &s); err != nil {
		t.Fatal(err)
	}
	ends, found := s.Endpoints(testSystem, "", "")
	if len(found) != 1 || found[0].Severity != plugins.Warn || len(ends[0].Targets) != 1 {
		t.Errorf("%+v, found %+v", ends, found)
	}
	s.Connection[0].JdbcURL = s.Connection[0].JdbcURL[:1]
	if _, found := s.Endpoints(testSystem, "", ""); len(found) != 1 || found[0].Severity != plugins.Fail {
		t.Errorf("the only one: found %+v", found)
	}
}

// A connection with a user of its own has the job's password unless it has another.
func TestPasswordOfAConnection(t *testing.T) {
	for own, want := range map[string]string{`"username": "v"`: "v all", `"username": "v", "password": "mine"`: "v mine", `"schema": "s"`: "u all"} {
		s := NewServers()
		if err := json.Unmarshal([]byte(`{"username": "u", "password": "all", "connection": [{"jdbcUrl": "mysql://h/d", "table": "t", `+own+`}]}`), &s); err != nil {
			t.Fatal(err)
		}
		ends, _ := s.Endpoints(testSystem, "", "")
		if got := ends[0].User + " " + ends[0].Password.Reveal(); got != want {
			t.Errorf("%s: %s, want %s", own, got, want)
		}
	}
}

// TestLocal: the address of a local database is a file, and nobody logs in to it.
func TestLocal(t *testing.T) {
	const path = "/data/a:b.db"
	system := System{Name: "file", Quotes: '"', IsFile: true, ParseURL: func(text string) (Target, error) { return Target{Addresses: []string{text}}, nil }}
	s := NewServers()
	s.URL, s.Table, s.TLS.Mode = jobsetting.Strings{path}, jobsetting.Strings{"t"}, tlsconfig.VerifyFull
	ends, found := s.Endpoints(system, "", "")
	if len(found) > 0 || len(ends) != 1 {
		t.Fatalf("%d servers, findings %v", len(ends), found)
	}
	login, err := s.Login(system, ends[0], ends[0].Targets[0], path)
	if err != nil || login.Address != path || login.TLS != nil {
		t.Errorf("%+v, %v", login, err)
	}
}
