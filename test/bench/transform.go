package main

import "context"

var _ = register("transform", transformCases)

// fiveExpressions replace columns, so that the output keeps about its size.
const fiveExpressions = `,"transform":{"columns":{
	"amount":"round(amount * 1.19, 2)", "city":"upper(city)", "name":"concat(substr(name, 1, 4), '-', city)",
	"status":"CASE WHEN status > 2 THEN 1 ELSE 0 END", "user_id":"coalesce(user_id, 0) % 1000"}}`

// transformCases compare five ordinary expressions with none.
func transformCases(ctx context.Context, p *place) ([]testCase, error) {
	if err := p.startMySQL(ctx); err != nil {
		return nil, err
	}
	five := p.toText("five", "MySQL to text, five expressions", p.rows, p.mysql("bench"), "none")
	five.content = fiveExpressions
	return []testCase{p.toText("none", "MySQL to text", p.rows, p.mysql("bench")), five}, nil
}
