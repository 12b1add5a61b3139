package catalogues

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
)

func TestColumnsThatAViewComputesFromOne(t *testing.T) {
	for _, c := range []struct{ query, columns, want string }{
		{"SELECT id, ssn, lower(ssn) l FROM u", "id ssn l", "l"},
		{"select `d`.`u`.`id` AS `id`,`d`.`u`.`ssn` AS `ssn`,lcase(`d`.`u`.`ssn`) AS `l` from `d`.`u`", "id ssn l", "l"},
		{"SELECT u.id, u.ssn, c.ssn AS l FROM u JOIN c ON c.ssn = u.ssn", "id ssn l", ""},
		{"SELECT code AS ssn, code, id FROM u", "ssn code id", "code"},
		{"SELECT ssn, substring(ssn FROM 2), 1 FROM u", "ssn part one", "part"},
		{"SELECT ssn, NULL AS l FROM u UNION SELECT NULL, ssn FROM u", "ssn l", "l"},
		{"SELECT *, ssn || 'x' l FROM u", "id ssn l", "l"},
		{"WITH x AS (SELECT id, ssn, upper(ssn) AS big FROM u) SELECT id, ssn, trim(big) AS l FROM x", "id ssn l", "l"},
		{"SELECT * FROM below", "id ssn low", "low"},
		{"SELECT id, ssn FROM below ORDER BY low", "id ssn", ""},
		{"SELECT ssn, count(*) n FROM u GROUP BY ssn", "ssn n", ""},
		{"SELECT *, ssn FROM u", "id ssn ssn_2", "ssn_2"},
		{"SELECT lower(ssn), u.*, id * 2 FROM u", "lower id ssn twice", "lower"},
		{"SELECT ssn, to_jsonb(u), to_jsonb(id) FROM u ORDER BY id", "ssn whole one", "whole"},
		{"SELECT u.ssn, to_json(u.*), to_json(c.*), count(u.*) FROM u JOIN c USING (id)", "ssn own other n", "own"},
		{"", "id ssn", ""},
	} {
		w := newWays()
		w.add([]inventory.Object{{Kind: inventory.Views, Table: "v", Detail: c.query}, {Kind: inventory.Views, Table: "below", Detail: "SELECT id, ssn, lower(ssn) AS low FROM u"}}, true)
		if got := strings.Join(w.computedFrom(keyOf("", "v"), "SSN", strings.Fields(c.columns), true), " "); got != c.want {
			t.Errorf("%s: %q, want %q", c.query, got, c.want)
		}
	}
}
