//go:build long

package roworder

import (
	"fmt"
	"log"
	"os"
	"testing"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

var (
	shared  cluster.Shared
	program = rig.Program{Points: true}
)

func TestMain(m *testing.M) {
	code := shared.Run(m)
	if err := program.Close(); err != nil {
		log.Fatal(err)
	}
	os.Exit(code)
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The target is so slow that idle slots would take over the end of the file, and write it before the middle.
func TestSlowUpsertKeepsTheLastRowOfAFile(t *testing.T) {
	const rows = 54_000 // they fit into one split
	server := shared.Postgres(t)
	database, err := server.NewDatabase(t.Context())
	must(t, err)
	must(t, server.Exec(t.Context(), database,
		"CREATE FUNCTION slow() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN PERFORM pg_sleep(0.07); RETURN NEW; END'",
		"CREATE TABLE t (id int PRIMARY KEY, n int)",
		"CREATE TRIGGER slow BEFORE INSERT ON t FOR EACH ROW WHEN (NEW.id % 100 = 0 AND NEW.id < 40000) EXECUTE FUNCTION slow()"))
	var text []byte
	for n := range rows {
		text = fmt.Appendf(text, `{"id":%d,"n":0}`+"\n", n)
	}
	text = append(text, `{"id":39999,"n":-1}`...)
	target := fmt.Sprintf("postgresql://%s@%s/%s/t", cluster.DatabaseUser, server.Addr(), database)
	ran := rig.New(t, nil, nil, &program).Run(t, rig.Call{Env: []string{"WEFT_TARGET_PASSWORD=" + cluster.DatabasePassword},
		Args: []string{"copy", rig.File(t, "t.jsonl", string(text)), target, "--upsert", "--slots=4"}})
	ran.Want(t, 0, "keeps the last row of each key")
	got, err := server.Query(t.Context(), database, "SELECT n FROM t WHERE id = 39999")
	must(t, err)
	if *got[0][0] != "-1" {
		t.Errorf("the earlier row has stayed: %+v", ran)
	}
}
