package clientlogin

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPasswordGoesOnlyWhereItIsMeantToGo(t *testing.T) {
	const (
		pgpass = "db1:5432:shop:etl:a\\:b\nlocalhost:*:*:etl:local\n*:*:*:any:star\n"
		myCnf  = "[mysqld]\npassword=server\n[client]\nhost = db1\nuser=etl\npassword='a#b\\s' # note\n"
	)
	home := t.TempDir()
	for name, text := range map[string]string{".pgpass": pgpass, ".my.cnf": myCnf} {
		if err := os.WriteFile(filepath.Join(home, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		account Account
		environ map[string]string
		want    string
	}{
		{Account{PostgreSQL, "DB1", "5432", "shop", "etl", false}, nil, "a:b"},
		{Account{PostgreSQL, "db1", "5433", "shop", "etl", true}, nil, ""},
		{Account{PostgreSQL, "/run/postgresql", "5432", "shop", "etl", false}, nil, "local"},
		{Account{PostgreSQL, "db2", "5432", "shop", "any", true}, nil, "star"},
		{Account{PostgreSQL, "db2", "5432", "shop", "any", false}, nil, ""},
		{Account{PostgreSQL, "db2", "5432", "shop", "etl", false}, map[string]string{"PGPASSWORD": "env"}, ""},
		{Account{PostgreSQL, "db2", "5432", "shop", "etl", false}, map[string]string{"PGPASSWORD": "env", "PGHOST": "db2"}, "env"},
		{Account{PostgreSQL, "db2", "5432", "shop", "etl", true}, map[string]string{"PGPASSWORD": "env", "PGHOST": "db3"}, ""},
		{Account{MySQL, "db1", "3306", "shop", "etl", false}, map[string]string{"MYSQL_PWD": "env"}, "a#b "},
		{Account{MySQL, "db1", "3306", "shop", "root", true}, nil, ""},
		{Account{MySQL, "db2", "3306", "shop", "etl", true}, map[string]string{"MYSQL_PWD": "env"}, "env"},
		{Account{}, map[string]string{"MYSQL_PWD": "env", "PGPASSWORD": "env"}, ""},
	} {
		if got, _ := Find(c.account, home, func(name string) string { return c.environ[name] }); got.Password != c.want {
			t.Errorf("%v with %v gets %q, want %q", c.account, c.environ, got.Password, c.want)
		}
	}
}
