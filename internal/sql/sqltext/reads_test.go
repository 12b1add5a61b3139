package sqltext

import (
	"slices"
	"strings"
	"testing"
)

var readsSyntax = Syntax{Quotes: "'\"`["}

func TestReads(t *testing.T) {
	for query, want := range map[string]string{
		"select * from t":               "t copied whole",
		"TABLE s.t":                     "s.t copied whole",
		"select 1":                      "",
		"select * from f(1), \"u\"@far": "",
		"select 'from x', id * 2 from only t -- from y":                                "t computed whole only",
		"select top 5 a, b c from [s].[t] with (nolock)":                               "[s].[t] copied",
		"select a is distinct from b, extract(year from c) from t":                     "t computed whole",
		"select * from s where id > (select coalesce(max(id), 0) from t)":              "s copied; t consulted aggregated",
		"select s.* from s left join t on s.id = t.id where t.id is null":              "s copied; t consulted",
		"select * from t right outer join s using (id)":                                "s copied; t consulted",
		"select s.id, coalesce(t.since, now()) from s left join t on t.id = s.id":      "s computed whole; t consulted",
		"select x.id from d join t as x on left(x.a, 1) = d.a":                         "d consulted; t copied",
		"select id from (select max(id) m from t) w, s where id > m":                   "s copied; t consulted aggregated",
		"with m (a) as (select max(id) from t), n as (table s) select id from m, n":    "s copied; t consulted aggregated",
		"with t as (select * from t where a) select * from t":                          "t copied",
		"with recursive r as (table s union select * from r) select * from r":          "s copied whole",
		"(select * from s) union all select * from t order by 1":                       "s copied whole; t copied whole",
		"select * from s except select * from t":                                       "s copied; t consulted",
		"CREATE VIEW v (a) AS SELECT a FROM ((SELECT a FROM t) x JOIN u ON (x.a = 1))": "t copied; u consulted",
		"select `d`.`t`.`a` AS `a` from (`d`.`u` join `d`.`t` on((`d`.`t`.`a` = 1)))":  "`d`.`t` copied; `d`.`u` consulted",
	} {
		var got []string
		for _, r := range readsSyntax.Reads(query) {
			text := strings.Join(r.Name, ".") + map[Use]string{Consulted: " consulted", Computed: " computed", Copied: " copied"}[r.Use]
			for i, isSet := range []bool{r.IsWhole, r.IsAggregated, r.IsOnly} {
				if isSet {
					text += []string{" whole", " aggregated", " only"}[i]
				}
			}
			got = append(got, text)
		}
		if slices.Sort(got); strings.Join(got, "; ") != want {
			t.Errorf("%s reads %q, want %q", query, got, want)
		}
		for end := range query { // a server reports a broken query, so it must not panic here
			readsSyntax.Reads(query[:end])
			readsSyntax.Reads(query[end:])
		}
	}
}
