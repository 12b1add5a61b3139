package main

import (
	"context"
	_ "embed"

	"github.com/weft-hadoop/weft/test/cluster"
)

var _ = register("paimon", paimonCases)

var (
	//go:embed paimon.xml
	paimonPom string
	//go:embed PaimonPeer.java
	paimonPeer string
)

// The sizes at the default of -rows.
const (
	paimonRows    = 2_000_000
	paimonChanges = 500_000
)

// paimonCases load a table of MySQL into a local warehouse, and then catch up with its binlog. Both programs have two threads,
// and write 4 buckets of Parquet with zstd. weft diff checks each table afterwards.
func paimonCases(ctx context.Context, p *place) ([]testCase, error) {
	argv, err := cluster.Java17Program(ctx, paimonPom, "PaimonPeer", paimonPeer)
	if err != nil {
		return nil, err
	}
	s, err := p.startLoggedMySQL(ctx)
	if err != nil {
		return nil, err
	}
	rows, changes, tool := p.scaled(paimonRows), p.scaled(paimonChanges), javaToolOf(argv)
	load, err := newChangeLoad(ctx, s.source, rows)

	// Each program has the warehouse of its case that loads, so each round begins with an empty one.
	weftCase := func(name, title, warehouse string, rows int64, needs ...string) testCase {
		url := "paimon+file://" + p.out(warehouse) + "/shop/"
		c := s.mirrorCase(p, name, title, url, append(byLog, "--slots=2")...)
		diff := testCase{env: c.env, args: []string{p.weft, "diff", s.source.url, url, "--table=t"}}
		c.rows, c.needs, c.after = rows, needs, func(ctx context.Context) error { return p.prepare(ctx, diff) }
		return c
	}
	peerCase := func(verb, title string, rows int64, needs ...string) testCase {
		c := weftCase("java"+verb, title, "javaload", rows, needs...)
		c.args = []string{tool.java, "-Xmx2g", "-Djava.io.tmpdir=" + p.dir, "-cp", tool.classes + ":" + tool.jars, "PaimonPeer",
			verb, s.source.url, p.out("javaload") + "/shop.db/t"}
		return c
	}
	initial := weftCase("load", "initial load, `weft sync --by log`", "load", rows)
	backlog := weftCase("log", "backlog, `weft sync --by log`", "load", changes, "load", "write")
	initial.against, backlog.against, initial.byTime, backlog.byTime = []string{"javaload"}, []string{"javalog"}, true, true
	return []testCase{
		peerCase("load", "initial load, Paimon's Java writer", rows), initial,
		{name: "write", title: "writing the changes", rows: changes, request: load.commitChanges(changes)},
		peerCase("log", "backlog, Paimon's Java writer", changes, "javaload", "write"), backlog,
	}, err
}
