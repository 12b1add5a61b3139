//go:build long

package schema

import (
	"encoding/json"
	"net"
	"os/exec"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// django runs a step of testdata/application.py on a database.
func django(d *dbrig.Database, python, step string) {
	t := d.T
	t.Helper()
	config := dbrig.Settings{"ENGINE": "django.db.backends.sqlite3", "NAME": d.Name}
	if host, port, err := net.SplitHostPort(d.Address); err == nil {
		config = dbrig.Settings{"ENGINE": "django.db.backends.postgresql", "NAME": d.Name, "HOST": host, "PORT": port, "USER": "test", "PASSWORD": "test"}
	}
	cmd := exec.CommandContext(t.Context(), python, "-B", "testdata/application.py", step, string(dbrig.Must(json.Marshal(config))(t)))
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", step, err, out)
	}
}

func TestDjangoWorksOnItsCopy(t *testing.T) {
	python := dbrig.Must(cluster.Python(t.Context(), "testdata/requirements.txt"))(t)
	for _, pair := range [][2]string{{"postgresql", "postgresql"}, {"sqlite", "sqlite"}, {"sqlite", "postgresql"}} {
		t.Run(pair[0]+" to "+pair[1], func(t *testing.T) {
			source, target := dbrig.Systems[pair[0]](t), dbrig.Systems[pair[1]](t).AsOwner()
			django(source, python, "fill")
			for _, mode := range []string{"--append", "--upsert", "--replace"} {
				source.CopyTo(target, 0, mode, "--with", "all")
			}
			django(target, python, "work")
		})
	}
}
