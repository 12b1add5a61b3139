package dataxweb

import (
	"strings"
	"testing"
)

func TestRangeIsCutFromAQuery(t *testing.T) {
	for query, want := range map[string]idRange{
		"select * from t where id>= ${a} and id< ${b};":                                 {"id", true, false, "select * from t"},
		"SELECT `id`, n FROM t WHERE `id` > '$a' AND `id` <= '$b' ORDER BY id":          {"`id`", false, true, "SELECT `id`, n FROM t"},
		"select id from t where n = 'x or y' and id between ${a} and ${b} and (p or q)": {"id", true, true, "select id from t WHERE n = 'x or y' AND (p or q)"},
		"select t.id, u.n from t join u on t.u = u.id\nwhere t.id <= ${b} and t.id > ${a}": {"t.id", false, true,
			"select t.id, u.n from t join u on t.u = u.id"},
		"select id from `t` where id > ${a} and id <= ${b} and n between 1 and 2": {"id", false, true, "select id from `t` WHERE n between 1 AND 2"},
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
		"select id from t where id > ${a}":                          "only further ANDs",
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
