package hiveserver

import (
	"fmt"
	"strings"
	"testing"
)

func TestParseURL(t *testing.T) {
	for text, want := range map[string]string{
		"jdbc:hive2://h":                                                         "[h] default map[] map[] map[]",
		" JDBC:HIVE2://a:1, [::1]:2/sales;":                                      "[a:1 [::1]:2] sales map[] map[] map[]",
		"jdbc:hive2://h:1;auth=noSasl;fetchSize=9;twoWay=false":                  "[h:1] default map[auth:nosasl] map[] map[]",
		"jdbc:hive2://h/d;password=a=b%3B@c/d;ssl=TRUE?q=1;r=a=b#v=2;w=100%":     "[h] d map[password:a=b;@c/d ssl:true] map[q:1 r:a=b] map[v:2 w:100%]",
		"jdbc:hive2://h?hive.server2.transport.mode=http":                        "[h] default map[transportMode:http] map[] map[]",
		"jdbc:hive2://h/;http.header.X-A=1;hiveconf:a.B=2;hivevar:c=3":           "[h] default map[http.header.X-A:1] map[a.B:2] map[c:3]",
		"jdbc:hive2://zk=a,b/ns;AuthMech=3;UID=u;SSP_q=1;UseNativeQuery=1;SSL=0": "[a b] default map[auth:plain serviceDiscoveryMode:zookeeper ssl:false user:u zooKeeperNamespace:ns] map[q:1] map[]",
	} {
		u, err := ParseURL(text)
		if err != nil {
			t.Errorf("%s: %v", text, err)
		} else if got := fmt.Sprint(u.hosts, " ", u.Database, " ", u.settings, u.conf, u.variables); got != want {
			t.Errorf("%s:\n got %s\nwant %s", text, got, want)
		}
	}
}

func TestParseURLRefuses(t *testing.T) {
	for text, want := range map[string]string{
		"jdbc:mysql://h;password=hush":                    "must begin with jdbc:hive2://",
		"jdbc:hive2:///d":                                 "no host",
		"jdbc:hive2://u:hush@h/d":                         "login before the host",
		"jdbc:hive2://u:hush;x@h/d":                       "host 1",
		"jdbc:hive2://h/password=hush":                    "needs a ;",
		"jdbc:hive2://h/;tez.queue.name=etl":              "settings of Hive follow a ?",
		"jdbc:hive2://h/;pricipal=hive/h":                 `"pricipal" is unknown`,
		"jdbc:hive2://h/;principal=alice@R":               "that of the server",
		"jdbc:hive2://h/;auth=browser":                    `"auth" must be one of`,
		"jdbc:hive2://h/;ssl=true;SSL=0":                  "given twice",
		"jdbc:hive2://h/;PWD=hush;initFile=/a":            `"initFile" is not supported`,
		"jdbc:hive2://h/;user.principal=a;user.keytab=/a": "give --principal and --keytab",
		"jdbc:hive2://h/;AllowSelfSignedCerts=1":          "always checks",
		"jdbc:hive2://h/;password=a;hush":                 "setting 2 does not have the form",
		"jdbc:hive2://h/;password=a#hush":                 "%23 for #",
		"jdbc:hive2://h/;trustStorePassword=a;hush=hush":  "setting 2, after a password, is unknown",
	} {
		if _, err := ParseURL(text); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hush") {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestWithoutLogin(t *testing.T) {
	got := WithoutLogin("jdbc:hive2://h/d;user=u;PWD=p;ssl=true;trustStorePassword=t?a=1;b=2")
	if want := "jdbc:hive2://h/d;ssl=true?a=1;b=2"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func FuzzParseURL(f *testing.F) {
	f.Add("zk=a,b:1/ns;ssl=true;http.cookie.a=%41;SSP_x=1?a=b#c=d")
	f.Fuzz(func(t *testing.T, text string) {
		if u, err := ParseURL(urlScheme + text); err == nil && (len(u.hosts) == 0 || u.Database == "") {
			t.Errorf("no host or database: %v", u)
		}
	})
}

func TestNoTokenWithoutKerberos(t *testing.T) {
	u, err := ParseURL("jdbc:hive2://127.0.0.1:1,127.0.0.1:2/;auth=noSasl")
	if err != nil {
		t.Fatal(err)
	}
	if given, err := DelegationToken(t.Context(), Options{URL: u}); err != nil || !given.IsZero() {
		t.Errorf("got %v, %v", given, err)
	}
}
