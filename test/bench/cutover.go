package main

import (
	"context"
	"fmt"
	"slices"
)

var _ = register("cutover", forEachLog(cutoverCases))

// movedTables is the number of small tables in the mirror, and movedRows the size of one more at the default of -rows.
const movedTables, movedRows = 1000, 1_000_000

// cutoverCases measure the downtime of a move whose tables have fresh proofs, against a sync without changes.
func cutoverCases(ctx context.Context, p *place, s *logServers) ([]testCase, error) {
	flags := []string{"--by", "log", "--with", "schema"}
	idle := s.syncCase(p, "a sync by log without changes", flags...)
	idle.name, idle.byTime = s.system+"-idle", true
	idle.before = func(ctx context.Context) error { // the cut-over of the last round has closed the mirror
		return inOrder(ctx,
			func(ctx context.Context) error {
				return p.prepare(ctx, s.syncCase(p, "", append(slices.Clone(flags), "--take-over")...))
			},
			func(ctx context.Context) error { return p.prepare(ctx, s.syncCase(p, "", flags...)) })
	}

	cutover := s.syncCase(p, fmt.Sprint("`weft cutover` of ", movedTables+1, " tables"))
	cutover.name, cutover.byTime, cutover.args[1] = s.system+"-cutover", true, "cutover"
	cutover.needs, cutover.against = []string{idle.name}, []string{idle.name}
	cutover.before = func(ctx context.Context) error { return s.source.exec(ctx, "INSERT INTO t1 (n) VALUES (1)") }
	cutover.after = s.requireEqual(s.target, "SELECT count(*) FROM t1")

	id := map[string]string{"mysql": "int AUTO_INCREMENT", "postgresql": "serial"}[s.system]
	for i := range movedTables {
		create := fmt.Sprintf("CREATE TABLE t%d (id %s PRIMARY KEY, n int CHECK (n > 0)); INSERT INTO t%[1]d (n) VALUES (1), (2)", i, id)
		if err := s.source.exec(ctx, create); err != nil {
			return nil, err
		}
	}
	return []testCase{idle, cutover}, s.source.load(ctx, "large", p.scaled(movedRows))
}
