package postgresql

import (
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/internal/sql/sqlcatalog"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/support/pick"
)

const linkedTables = `CREATE SCHEMA other;
	CREATE TABLE other."P" (a int, b text, PRIMARY KEY (b, a));
	CREATE TABLE parted (id int PRIMARY KEY) PARTITION BY RANGE (id);
	CREATE TABLE part PARTITION OF parted FOR VALUES FROM (0) TO (10);
	CREATE TABLE t (id int PRIMARY KEY, code int UNIQUE, boss int, x int, y text, n int,
		CONSTRAINT self FOREIGN KEY (boss) REFERENCES t (code) ON UPDATE CASCADE,
		CONSTRAINT pair FOREIGN KEY (y, x) REFERENCES other."P" ON DELETE SET NULL DEFERRABLE,
		CONSTRAINT to_parted FOREIGN KEY (n) REFERENCES parted);
	CREATE TABLE child (t int);
	CREATE TABLE heir () INHERITS (child);
	ALTER TABLE child ADD CONSTRAINT lax FOREIGN KEY (t) REFERENCES t NOT VALID,
		ADD CONSTRAINT noted FOREIGN KEY (t) REFERENCES t ON DELETE CASCADE NOT VALID;
	COMMENT ON CONSTRAINT noted ON child IS '` + uncheckedNote + `mine'`

func (s *schema) connectToLinkedTables() sqldb.Session {
	s.exec(linkedTables)
	session, err := s.newWriter("run", `{"table": "t"}`).DB.Connect(s.t.Context())
	if err != nil {
		s.t.Fatal(err)
	}
	return session
}

func TestForeignKeysOfEachScope(t *testing.T) {
	session, table := newSchema(t).connectToLinkedTables(), sqlconn.Table{Name: "t"}
	const (
		details  = sqlcatalog.WithReferences | sqlcatalog.WithActions | sqlcatalog.WithSession | sqlcatalog.WithEnforcement
		lax      = "lax: public.child[t] to public.t[id] / opaque"
		noted    = "noted: public.child[t] to public.t[id] CASCADE/ enforced unvalidated opaque"
		pair     = "pair: public.t[y x] to other.P[b a] SET NULL/ enforced"
		self     = "self: public.t[boss] to public.t[code] /CASCADE enforced"
		toParted = "to_parted: public.t[n] to public.parted[id] / enforced partitions"
		derived  = "t_n_fkey: public.t[n] to public.part[id] / enforced partitions"
	)
	for scope, want := range map[sqlcatalog.KeyScope][]string{
		sqlcatalog.AllKeys(details):                                   {lax, noted, pair, self, toParted},
		sqlcatalog.KeysFrom(table, details):                           {pair, self, derived, toParted},
		sqlcatalog.KeysTo(table, details):                             {lax, noted, self},
		sqlcatalog.KeysTouching(sqlconn.Table{Name: "part"}, details): {derived},
		sqlcatalog.KeysFrom(sqlconn.Table{Name: "missing"}, details):  nil,
		sqlcatalog.KeysInSchema("", "", details):                      {lax, noted, pair, self, derived, toParted},
		sqlcatalog.KeysInSchema("other", "", details):                 nil,
	} {
		keys, err := targetForeignKeys(t.Context(), session, scope)
		var got []string
		for _, k := range keys.Checked() {
			got = append(got, fmt.Sprintf("%s: %s%v to %s%v %s/%s", k.Name, k.Child, k.Columns, k.Parent, k.References, k.OnDelete, k.OnUpdate)+
				pick.If(k.IsEnforced, " enforced", "")+pick.If(k.MayBeViolated, " unvalidated", "")+
				pick.If(k.IsOpaque, " opaque", "")+pick.If(k.HasPartitions, " partitions", ""))
		}
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%+v: %v\n%s", scope, err, diff)
		}
	}
}

// _weft_suspended stores the name, the parent's oid, the definition and the comment. A later release must read the same.
func TestSuspendableKeysKeepTheirStoredForm(t *testing.T) {
	s := newSchema(t)
	session := s.connectToLinkedTables()
	oid := s.column("SELECT 't'::regclass::oid")[0]
	got, err := suspendableKeys(t.Context(), session, sqlconn.Table{Name: "child"})
	want := []sqldb.SuspendedKey{
		{Name: "lax", Parent: oid, Definition: "FOREIGN KEY (t) REFERENCES public.t(id)", IsNotValid: true},
		{Name: "noted", Parent: oid, Definition: "FOREIGN KEY (t) REFERENCES public.t(id) ON DELETE CASCADE", Comment: uncheckedNote + "mine", IsNotValid: true},
	}
	if diff := cmp.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}

	got, err = suspendableKeys(t.Context(), session, sqlconn.Table{Name: "t"})
	obstacles := map[string]string{}
	for _, k := range got {
		obstacles[k.Name] = k.Obstacle
	}
	wantObstacles := map[string]string{"pair": "", "self": "has an ON UPDATE action for columns outside the primary key",
		"to_parted": "belongs to a partitioned table", "t_n_fkey": "belongs to a partitioned table"}
	if diff := cmp.Diff(wantObstacles, obstacles); err != nil || diff != "" {
		t.Errorf("%v\n%s", err, diff)
	}
}
