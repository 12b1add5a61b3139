//go:build long

package migrate

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// publicSchema is that of an application, as its package in testdata/requirements.txt has it.
type publicSchema struct {
	name, from, to string
	before, folder string
	files          []string
}

// musicBrainz has hundreds of tables. Its kinds of objects are also in testdata/objects.sql.
var musicBrainz = publicSchema{"MusicBrainz", "15", "18", "CREATE SCHEMA musicbrainz; SET search_path = musicbrainz, public; SET check_function_bodies = off;", "mbdata/sql",
	[]string{"Extensions", "CreateCollations", "CreateTypes", "CreateTables", "CreatePrimaryKeys", "CreateFunctions", "CreateFKConstraints", "CreateViews", "CreateTriggers"}}

var publicSchemas = []publicSchema{
	{"Procrastinate", "18", "18", "", "procrastinate/sql", []string{"schema"}},
	{"Software Heritage", "15", "15", "", "swh/scheduler/sql", []string{"10-superuser-init", "30-schema", "40-func", "60-indexes"}},
}

func TestPublicSchemasOfPostgreSQL(t *testing.T) {
	python := dbrig.Must(cluster.Python(t.Context(), "testdata/requirements.txt"))(t)
	packages := dbrig.Must(filepath.Glob(filepath.Join(python, "..", "..", "lib", "*", "site-packages")))(t)[0]
	for _, schema := range rig.Sample(publicSchemas, musicBrainz) {
		t.Run(schema.name, func(t *testing.T) {
			source, target := newPostgres(t, schema.from), newPostgres(t, schema.to)
			script := []string{schema.before}
			for _, file := range schema.files {
				script = append(script, string(dbrig.Must(os.ReadFile(filepath.Join(packages, schema.folder, file+".sql")))(t)))
			}
			source.script(strings.Join(script, "\n"))
			wantNoErrors := target.watchLog()
			source.syncTo(target)
			source.finish(target)
			wantNoErrors()
		})
	}
}
