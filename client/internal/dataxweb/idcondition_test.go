package dataxweb

import (
	"strings"
	"testing"
)

func TestRangeIsCutFromAQuery(t *testing.T) {
	for query, want := range map[string]idRange{
		"select * from t where id>= ${a} and id< ${b};":                        {"id", true, false, "select * from t", false, "t", ""},
		"SELECT `id`, n FROM t WHERE `id` > '$a' AND `id` <= '$b' ORDER BY id": {"`id`", false, true, "SELECT `id`, n FROM t", false, "t", ""},
		"select id from t where n = 'x or y' and id between ${a} and ${b} and (p or q)": {"id", true, true, "select id from t WHERE n = 'x or y' AND (p or q)",
			false, "t", ""},
		"select t.id, u.n from t join u on t.u = u.id\nwhere t.id <= ${b} and t.id > ${a}": {"t.id", false, true,
			"select t.id, u.n from t join u on t.u = u.id", false, "", ""},
		"select id from `t` where id > ${a} and id <= ${b} and n between 1 and 2": {"id", false, true, "select id from `t` WHERE n between 1 AND 2",
			false, "`t`", ""},

		"select id from s.t x where id > ${a} and n = 1":                 {"id", false, true, "select id from s.t x WHERE n = 1", true, "s.t", ""},
		"select o.id as k, n from t o where o.id >= ${a}":                {"o.id", true, true, "select o.id as k, n from t o", true, "t", "k"},
		"select t.id `k`, u.id from t, u where t.id > $a and t.id <= $b": {"t.id", false, true, "select t.id `k`, u.id from t, u", false, "", "`k`"},
	} {
		if got, err := cutRangeOfQuery(query, "a", "b"); err != nil || got != want {
			t.Errorf("%s: %+v, %v", query, got, err)
		}
	}
}

func TestOtherConditionsOfIDsAreRefused(t *testing.T) {
	const inRange = " id > ${a} and id <= ${b}"
	for query, want := range map[string]string{
		"select id from t where" + inRange + " or n = 1":            "only further ANDs",
		"select id from t where not" + inRange:                      "only further ANDs",
		"select id from t where id > ${a} or n = 1":                 "only further ANDs",
		"select id k, n k from t where" + inRange:                   "does not select",
		"select id + 1 as k from t where" + inRange:                 "does not select",
		"select id isnull from t where" + inRange:                   "does not select",
		"select u.id k from t, u where t.id > ${a}":                 "does not select",
		"select id from t where id > ${a} and n <= ${b}":            "only further ANDs",
		"select id from t where id > ${a} - 5 and id <= ${b}":       "only further ANDs",
		"select id from t where id > ${a} and id < ${b}":            "left out the last row",
		"select id from t where" + inRange + " order by id limit 9": "more than SELECT",
		"select id, sum(n) over () from t where" + inRange:          "more than SELECT",
		"select * from (select id from t where" + inRange + ") s":   "more than SELECT",
		"select n as id from t where" + inRange:                     "does not select",
		"select count(*) from t where" + inRange:                    "does not select",
		"select u.id from t, u where t.id > ${a} and t.id <= ${b}":  "does not select",
		"select id from t where n = 1 -- and\n and" + inRange:       "a comment",
	} {
		if _, err := cutRangeOfQuery(query, "a", "b"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v", query, err)
		}
	}
}
