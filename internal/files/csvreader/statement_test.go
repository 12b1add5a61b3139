package csvreader

import "testing"

func TestStatementsOfBanksAndPaymentServices(t *testing.T) {
	const (
		guarded = "2026-03-11 10:00:00\t,Shop,A771\t,9000123456789011\t,\n"
		days    = "id,day\n1,"
	)
	inferAll(t, "a.csv", []tableCase{
		{"tabs after values", "Statement\ntime,shop,order,ref\n" + guarded + guarded, "",
			"time datetime(6)|shop string|order string|ref bigint\n2026-03-11 10:00:00|Shop|A771|9000123456789011\n2026-03-11 10:00:00|Shop|A771|9000123456789011"},
		{"kept tabs", "id,order\n1,A\t\n2,B\t\n", `,"csvReaderConfig":{"trimWhitespace":false}`, "id bigint|order string\n1|A\t\n2|B\t"},
		{"a tab after a quote", "id,order,note\n1,\"3001\"\t,\"x\"\n2,\"3002\",y\n", "", "id bigint|order bigint|note string\n1|3001|x\n2|3002|y"},
		{"a tab before a quote", "id,order,note\n1,\"A1  \t\",\" x \"\n2,\"B2\t\",y\n", "", "id bigint|order string|note string\n1|A1| x \n2|B2|y"},
		{"a title that is longer than the table", "a\nb\nc\nd\ne\nf\ng\nday,shop,sum\n2026-03-11,x,1.50\n", "", "day date|shop string|sum decimal(38,2)\n2026-03-11|x|1.50"},
		{"a space after the sign", "id,sum\n1,- $220.00\n2,+ $1.50\n", "", "id bigint|sum decimal(38,2)\n1|-220.00\n2|1.50"},
		{"a thousand euros or one", "id,sum\n1,€1.500\n2,€12\n", "", "id bigint|sum string\n1|€1.500\n2|€12"},
		{"a thousand euros", "id,sum\n1,€1.500\n2,€12\n", `,"currency":"€","thousandsSeparator":"."`, "id bigint|sum bigint\n1|1500\n2|12"},
		{"no space before a quote", "id, sum, street\n1, 1.50,\"Main, 1\"\n2, 2.50,\"Main, 2\"\n", "", "id bigint|sum decimal(38,2)|street string\n1|1.50|Main, 1\n2|2.50|Main, 2"},
		{"commas in a TSV", "id\tname\n1\ta,b\n2\tc,d\n", "", "id bigint|name string\n1|a,b\n2|c,d"},
		{"dollars", "id,sum\n1,\"$1,103.00\"\n2,-$7.50\n3,($2.00)\n4,\n", "", "id bigint|sum decimal(38,2)\n1|1103.00\n2|-7.50\n3|-2.00\n4|\\N"},
		{"euros", "id;sum\n1;1.103,00 €\n2;-7,50 €\n", "", "id bigint|sum decimal(38,2)\n1|1103.00\n2|-7.50"},
		{"two currencies", "id,sum\n1,$1.00\n2,€7.50\n", "", "id bigint|sum string\n1|$1.00\n2|€7.50"},
		{"two currencies in two columns", "a,b\n$1.00,€7.50\n", "", "a string|b string\n$1.00|€7.50"},
		{"a thousand or one", "id;sum\n1;$1,103\n", "", "id bigint|sum string\n1|$1,103"},
		{"a code", "id,sum\n1,EUR 1.50\n", `,"currency":"EUR"`, "id bigint|sum decimal(38,2)\n1|1.50"},
		{"a later currency", "id,sum\n1,$1.00\n2,€7.50\n", `,"inferRows":1`, "id bigint|sum decimal(38,2)\n1|1.00\n! *€7.50"},
		{"short years", days + "2/20/19\n2,3/1/19\n", "", "id bigint|day date\n1|2019-02-20\n2|2019-03-01"},
		{"day or month", days + "2/1/19\n", "", "id bigint|day string\n1|2/1/19"},
		{"day or year", days + "19/02/20\n", "", "id bigint|day string\n1|19/02/20"},
		{"an order", days + "19/02/20\n", `,"dateOrder":"DMY"`, "id bigint|day date\n1|2020-02-19"},
		{"a birth", days + "2/20/95\n", "", "id bigint|day string\n1|2/20/95"},
		{"a century", days + "2/20/95\n", `,"dateOrder":"MDY","century":1900`, "id bigint|day date\n1|1995-02-20"},
	})
}
