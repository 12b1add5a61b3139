package hadoop

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// Hadoop's tool wrote the keystores, see the test of internal/support/credstore.
func TestCredential(t *testing.T) {
	stores, err := filepath.Abs("../support/credstore/testdata")
	if err != nil {
		t.Fatal(err)
	}
	byDefault, protected := "localjceks://file"+stores+"/default.jceks", "jceks://file"+stores+"/protected.jceks"
	missing := "jceks://file" + stores + "/gone.jceks"
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("store-secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, tt := range map[string]struct {
		providers, passwordFile, password string
		alias                             string
		want, problem                     string
	}{
		"default password":            {providers: byDefault, alias: "shop.password", want: "tiger-7"},
		"second provider":             {providers: missing + ", " + byDefault, alias: "SHOP.password", want: "tiger-7"},
		"password of the variable":    {providers: protected, password: "store-secret", passwordFile: "/gone", alias: "shop.password", want: "lion-8"},
		"password of a file":          {providers: protected, passwordFile: secret, alias: "shop.password", want: "lion-8"},
		"password beside the site":    {providers: protected, passwordFile: "beside", alias: "shop.password", want: "lion-8"},
		"file of the password gone":   {providers: protected, passwordFile: "/gone", alias: "shop.password", problem: "/gone: no such file"},
		"wrong password":              {providers: protected, alias: "shop.password", problem: "HADOOP_CREDSTORE_PASSWORD"},
		"unknown alias":               {providers: byDefault, alias: "shop.pasword", problem: `did you mean "shop.password"?`},
		"no keystore":                 {providers: missing, alias: "a", problem: "gone.jceks (no such file)"},
		"no provider":                 {alias: "a", problem: "hadoop.security.credential.provider.path is not set"},
		"provider of another kind":    {providers: "bcfks://file/a", alias: "a", problem: `not "bcfks"`},
		"provider without a keystore": {providers: "jceks://", alias: "a", problem: "not of the form"},
	} {
		t.Run(name, func(t *testing.T) {
			properties := []string{"hadoop.security.credential.provider.path=" + tt.providers}
			if tt.passwordFile != "" {
				properties = append(properties, "hadoop.security.credstore.java-keystore-provider.password-file="+tt.passwordFile)
			}
			vars := map[string]string{"HADOOP_CONF_DIR": site(t, "core-site.xml", properties...), "HADOOP_USER_NAME": "ann"}
			if err := os.WriteFile(filepath.Join(vars["HADOOP_CONF_DIR"], "beside"), []byte("store-secret"), 0o600); err != nil {
				t.Fatal(err)
			}
			if tt.password != "" {
				vars["HADOOP_CREDSTORE_PASSWORD"] = tt.password
			}
			got, err := NewFileSystems(environment(vars), nil).Credential(t.Context(), tt.alias)
			if tt.problem == "" {
				if got != tt.want || err != nil {
					t.Errorf("%q, %v; want %q", got, err, tt.want)
				}
				return
			}
			if err == nil || got != "" || !strings.Contains(err.Error(), tt.problem) {
				t.Fatalf("%q, %v; want an error with %q", got, err, tt.problem)
			}
			for _, value := range []string{"tiger", "lion", "store-secret"} {
				if strings.Contains(err.Error(), value) {
					t.Errorf("the error shows a secret: %v", err)
				}
			}
		})
	}
}

func TestKeystoreLocation(t *testing.T) {
	for provider, want := range map[string]string{
		"jceks://hdfs@nn:8020/user/ann/shop.jceks": "hdfs://nn:8020/user/ann/shop.jceks",
		"jceks://hdfs/shop.jceks":                  "hdfs:///shop.jceks",
		"jceks://file/etc/a%20b.jceks":             "file:///etc/a b.jceks",
		"localjceks://file/etc/shop.jceks":         "file:///etc/shop.jceks",
		"localjceks://hdfs/shop.jceks":             "",
		"user:///":                                 "",
	} {
		if got, err := keystoreLocation(provider); got != want || (err == nil) != (want != "") {
			t.Errorf("%s: %q, %v; want %q", provider, got, err, want)
		}
	}
}
