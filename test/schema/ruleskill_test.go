//go:build long

package schema

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// Each sync is killed at one of its steps, and the next one must end with the exact tables.
func TestExactTablesSurviveKills(t *testing.T) {
	newest := dbrig.Shared.NewestPostgres(t)
	source, target := dbrig.PostgresOn(t, newest).Exec(ledger), dbrig.PostgresOn(t, newest)
	source.Exec("ALTER TABLE account ADD n int CONSTRAINT counted NOT NULL DEFAULT 1, ADD next int GENERATED ALWAYS AS (n + 1) VIRTUAL, ADD CHECK (n > 5) NOT ENFORCED")
	source.Exec(`ALTER TABLE entry RENAME CONSTRAINT entry_at_not_null TO dated; CREATE TABLE attached (id bigint NOT NULL DEFAULT nextval('entry_id_seq'),
		at timestamptz NOT NULL, kind text NOT NULL, account int); ALTER TABLE entry ATTACH PARTITION attached FOR VALUES FROM ('2010-01-01') TO ('2011-01-01')`)
	source.SyncSays(target, 0, "6 inserted", "--with", "all")
	random := rand.New(rand.NewPCG(uint64(*migrationSeeds), 2))
	for i := range 4 * *migrationSeeds {
		source.Exec(fmt.Sprintf(`CREATE TABLE entry_%[1]d PARTITION OF entry FOR VALUES FROM ('%[1]d-01-01') TO ('%[2]d-01-01');
			INSERT INTO entry (at, kind) VALUES ('%[1]d-05-05', 'a'); DROP TABLE IF EXISTS entry_%[3]d;
			ALTER TABLE account ALTER next SET EXPRESSION AS (n + %[1]d), DROP CONSTRAINT account_n_check, ADD CHECK (n > %[1]d) NOT ENFORCED;
			ALTER TABLE alias DROP CONSTRAINT IF EXISTS small, ADD CONSTRAINT small CHECK (n = %[1]d OR name = 'a') NOT VALID;
			UPDATE alias SET n = %[1]d WHERE name = 'b'`, 2030+i, 2031+i, 2029+i))
		source.KillSync(target, atStep(1+random.IntN(30)), "--with", "schema", "--run-id", fmt.Sprint("killed", i))
		source.SyncSays(target, 0, "SUCCEEDED", "--with", "schema")
		isExactCopy(source, target)
	}
}
