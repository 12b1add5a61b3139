package main

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig/proxy"
)

var _ = register("diff", diffCases)

const (
	// diffRows is the size of the table at the default of -rows.
	diffRows    = 2_000_000
	changedRows = 10
	// lineBytesPerSecond is 100 Mbit/s.
	lineBytesPerSecond = 100_000_000 / 8
)

// diffSide is a database with the table t.
type diffSide struct {
	scheme, address, database string
	pid                       int // of the server
}

func (s diffSide) title() string {
	return map[string]string{"postgresql": "PostgreSQL", "mysql": "MariaDB"}[s.scheme]
}

func (s diffSide) weftURL() string {
	noTLS := map[string]string{"postgresql": "sslmode=disable", "mysql": "useSSL=false"}[s.scheme]
	return fmt.Sprintf("%s://%s@%s/%s/t?%s", s.scheme, cluster.DatabaseUser, s.address, s.database, noTLS)
}

func (s diffSide) reladiffURL() string {
	return fmt.Sprintf("%s://%s:%s@%s/%s", s.scheme, cluster.DatabaseUser, cluster.DatabasePassword, s.address, s.database)
}

// diffCases compare a table with a copy in PostgreSQL that has ten changed rows. Both servers are behind one slow line, or
// on plain loopback.
func diffCases(ctx context.Context, p *place) (cases []testCase, _ error) {
	python, err := cluster.Python(ctx, "test/bench/reladiff.txt")
	if err != nil {
		return nil, err
	}
	postgres, sources, err := p.startDiffSources(ctx)
	if err != nil {
		return nil, err
	}
	copied := diffSide{"postgresql", postgres.Addr(), target, postgres.Pid()}
	change := fmt.Sprintf("UPDATE t SET user_id = -1 WHERE id IN (SELECT n * %d - 7 FROM generate_series(1, %d) n)", p.scaled(diffRows)/changedRows, changedRows)
	if err := errors.Join(postgres.Exec(ctx, "", "CREATE DATABASE "+target+" TEMPLATE shop"), postgres.Exec(ctx, target, change, "CHECKPOINT")); err != nil {
		return nil, err
	}
	line := &proxy.Line{BytesPerSecond: lineBytesPerSecond}
	farTarget, err := p.behindLine(copied, line)
	if err != nil {
		return nil, err
	}
	for _, source := range sources {
		farSource, err := p.behindLine(source, line)
		if err != nil {
			return nil, err
		}
		name, title := source.scheme, source.title()+" to PostgreSQL: "
		// reladiff prints both versions of a changed row, and wraps lines at COLUMNS.
		peer := p.diffCase(name+"-reladiff", title+"reladiff, 100 Mbit/s", line, 0, 2*changedRows,
			python, "-m", "reladiff", farSource.reladiffURL(), "t", farTarget.reladiffURL(), "t", "-k", "id", "-c", "%", "-j", "2")
		far := p.weftDiffCase(name, title+"`weft diff`, 100 Mbit/s", line, farSource, farTarget)
		reading := p.weftDiffCase(name+"-reading", title+"`weft diff` without checksums, loopback", nil, source, copied, "--reader=serverChecksums=never")
		near := p.weftDiffCase(name+"-loopback", title+"`weft diff`, loopback", nil, source, copied)
		far.against, near.against = []string{peer.name}, []string{reading.name}
		peer.server, far.server = source.pid, source.pid
		cases = append(cases, peer, far, reading, near)
	}
	return cases, nil
}

func (p *place) weftDiffCase(name, title string, line *proxy.Line, source, target diffSide, flags ...string) testCase {
	const exitDifferent = 4
	args := []string{p.weft, "diff", source.weftURL(), target.weftURL(), "--all"}
	return p.diffCase(name, title, line, exitDifferent, changedRows, append(args, flags...)...)
}

// diffCase expects that a command ends with an exit code, and prints so many lines. line is nil on plain loopback.
func (p *place) diffCase(name, title string, line *proxy.Line, exitCode, lines int, args ...string) testCase {
	c := command{Args: slices.Concat([]string{"sh", "-c", fmt.Sprintf(`"$@"; [ $? = %d ]`, exitCode), "sh"}, args), Output: p.out(name),
		Env: []string{"HOME=" + p.dir, "COLUMNS=1000", "WEFT_SOURCE_PASSWORD=" + cluster.DatabasePassword, "WEFT_TARGET_PASSWORD=" + cluster.DatabasePassword}}
	line = cmp.Or(line, new(proxy.Line))
	observe := func(ctx context.Context) (sample, error) {
		before := line.Bytes()
		s, err := c.run(ctx)
		if err != nil {
			return s, err
		}
		s.LineBytes = line.Bytes() - before
		printed, err := os.ReadFile(c.Output)
		if found := bytes.Count(printed, []byte("\n")); err == nil && found != lines {
			err = fmt.Errorf("it has printed %d lines, want %d", found, lines)
		}
		return s, err
	}
	return testCase{name: name, title: title, rows: p.scaled(diffRows), byTime: true, observe: observe}
}

func (p *place) behindLine(s diffSide, line *proxy.Line) (diffSide, error) {
	relay, err := proxy.Listen(s.address)
	if err != nil {
		return s, err
	}
	p.closeAfterSuite(relay)
	relay.UseLine(line)
	s.address = relay.Addr()
	return s, nil
}

// startDiffSources loads the same rows of six columns into PostgreSQL and MariaDB.
func (p *place) startDiffSources(ctx context.Context) (*cluster.Postgres, []diffSide, error) {
	postgres, err := p.newPostgres(ctx, map[string]string{"shared_buffers": "1GB", "max_wal_size": "4GB"})
	if err != nil {
		return nil, nil, err
	}
	p.closeAfterSuite(postgres)
	mariadb, err := cluster.StartMariaDB(ctx, cluster.DatabaseOptions{Server: map[string]string{"innodb_buffer_pool_size": "1G"}})
	if err != nil {
		return nil, nil, err
	}
	p.closeAfterSuite(mariadb)
	const columns = "(id bigint PRIMARY KEY, user_id int, amount decimal(12,2), created_at %s, name varchar(32), remark varchar(64))"
	const values = "seq, seq * 7 %% 100003, seq %% 99991 * 0.01, timestamp '2024-01-01 00:00:00' + %s, md5(concat(seq)), repeat(md5(concat('r', seq)), 2)"
	rows := p.scaled(diffRows)
	for _, statement := range []string{"CREATE DATABASE shop", fmt.Sprintf("CREATE TABLE shop.t "+columns, "datetime"),
		fmt.Sprintf("SET STATEMENT unique_checks = 0, foreign_key_checks = 0 FOR INSERT INTO shop.t SELECT "+values+" FROM shop.seq_1_to_%d", "INTERVAL seq SECOND", rows),
		"ANALYZE TABLE shop.t"} {
		if _, err := mariadb.Admin().ExecContext(ctx, statement); err != nil {
			return nil, nil, err
		}
	}
	for _, step := range [][]string{
		{"", "CREATE DATABASE shop"},
		{"shop", fmt.Sprintf("CREATE TABLE t "+columns, "timestamp(0)"),
			fmt.Sprintf("INSERT INTO t SELECT "+values+" FROM generate_series(1, %d::bigint) seq", "seq * interval '1 second'", rows), "VACUUM ANALYZE t"},
	} {
		if err := postgres.Exec(ctx, step[0], step[1:]...); err != nil {
			return nil, nil, err
		}
	}
	return postgres, []diffSide{{"postgresql", postgres.Addr(), "shop", postgres.Pid()}, {"mysql", mariadb.Addr(), "shop", mariadb.Pid()}}, nil
}
