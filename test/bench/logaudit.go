package main

import (
	"context"
	"fmt"
	"time"
)

var _ = register("logaudit", forEachLog(auditCases))

// auditedRows is the size of the audited table at the default of -rows.
const auditedRows = 1_000_000

// auditCases measure a follower that always has audit work, so that it uses its whole default budget. The first two cases
// report the 99th percentile of the delay as their time. The third has no writer, and reports the CPU of the source alone.
func auditCases(ctx context.Context, p *place, s *logServers) ([]testCase, error) {
	load := newSpreadLoad(s.source)
	once := s.syncCase(p, "", "--by", "log")
	following := func(name, title, period string, measure func(context.Context) (sample, error)) testCase {
		c := s.syncCase(p, title, "--by", "log", "--compare-every", period)
		c.name, c.byTime, c.server = s.system+"-"+name, true, 0
		c.observe = func(ctx context.Context) (sample, error) {
			f, err := p.startFollower(c)
			if err != nil {
				return sample{}, err
			}
			return f.stop(measure(ctx))
		}
		return c
	}
	delay := func(ctx context.Context) (sample, error) { return load.measure(ctx, p, s.target, s.source.pid) }
	rest := func(ctx context.Context) (sample, error) {
		if _, err := load.delays(ctx, s.target, followedCommits/4); err != nil { // the stream has begun then
			return sample{}, err
		}
		return withCPU(func() (time.Duration, error) {
			<-time.After(idleTime)
			return idleTime, nil
		}, s.source.pid)
	}
	quiet, audited := following("quiet", "delay without an audit", "never", delay), following("audited", "delay during an audit", "1s", delay)
	audited.against = []string{quiet.name}

	whole := s.syncCase(p, fmt.Sprint("a whole pass of ", p.scaled(auditedRows), " rows without a pause"), "--by", "log", "--compare-every", "1ms")
	whole.name, whole.rows = s.system+"-pass", p.scaled(auditedRows)
	return []testCase{quiet, audited, following("budget", "the source during an audit", "1s", rest), whole}, inOrder(ctx,
		func(ctx context.Context) error { return s.source.exec(ctx, spreadTables()) },
		func(ctx context.Context) error { return s.source.load(ctx, "large", p.scaled(auditedRows)) },
		load.marker.commit,
		func(ctx context.Context) error { return p.prepare(ctx, once) })
}
