package binlog

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// rangeExpression matches a column, or a function of one whose ranges are ranges of that column.
var rangeExpression = lazyregexp.New("(?i)^(?:(to_days|year|unix_timestamp)\\()?`?([^`(), ]+)`?\\)?$")

// readPartitioning returns nil unless the table is partitioned by range.
func (in *inspection) readPartitioning(ctx context.Context, t *loggedTable) (*cdc.Partitioning, error) {
	rows, err := in.query(ctx, "SELECT DISTINCT partition_ordinal_position, partition_name, partition_expression, partition_description "+
		"FROM information_schema.partitions WHERE table_schema = ? AND table_name = ? AND partition_method LIKE 'RANGE%' ORDER BY 1", t.name.Schema, t.name.Name)
	if err != nil || len(rows) == 0 || len(rows) > cdc.MaxPartitions {
		return nil, err
	}
	p := &cdc.Partitioning{IsLogged: true}
	for _, row := range rows {
		var name, expression, bound string
		sqlconn.Scan(row[1:], &name, &expression, &bound)
		part := cdc.Partition{Name: strings.ToLower(name), Digest: bound}
		if match := rangeExpression().FindStringSubmatch(strings.TrimSpace(expression)); match != nil {
			p.Column = match[2]
			part.To, part.HasRange = columnBound(strings.ToLower(match[1]), strings.Trim(bound, "'"))
		}
		p.Parts = append(p.Parts, part)
	}
	return p, nil
}

// columnBound returns the first value of a column for which a function reaches a bound.
func columnBound(function, bound string) (value string, ok bool) {
	if function == "" {
		return bound, strings.Trim(bound, "-0123456789:. ") == ""
	}
	const daysOf1970 = 719_528
	number, err := strconv.ParseInt(bound, 10, 64)
	switch function {
	case "to_days":
		return time.Unix((number-daysOf1970)*86_400, 0).UTC().Format(time.DateOnly), err == nil && number > 366
	case "year":
		return bound + "-01-01", err == nil && len(bound) == 4
	}
	return time.Unix(number, 0).UTC().Format(time.DateTime) + "Z", err == nil
}

// addPartitionChange passes the clauses of an ALTER TABLE to a sink that follows partitions. It reports whether they do no more.
func (w *rangeReader) addPartitionChange(t *loggedTable, s sqltext.Tokens) (isAll bool, _ error) {
	needsGap := func(place int) bool { return !w.tables[place].FollowsPartitions }
	if len(w.places[t]) == 0 || slices.ContainsFunc(w.places[t], needsGap) || !s.Has("PARTITION", "PARTITIONING") {
		return false, nil
	}
	c := &w.change
	c.Op, c.Before, c.After, c.Cascades, c.Partitions = cdc.ReshapePartitions, nil, nil, false, nil
	defer func() { c.Partitions = nil }()
	switch verb := s[:1]; {
	case len(s) < 3 || !s[1:].Begins("PARTITION"):
	case verb.Has("ADD", "REBUILD", "OPTIMIZE", "ANALYZE", "CHECK"):
		return false, nil
	case verb.Has("DROP"):
		c.Op, c.Partitions = cdc.DropPartitions, listedPartitions(s[2:])
	case verb.Has("REORGANIZE") && s.Has("INTO") && namesOnlyLoggingEngines(s):
		c.Partitions = listedPartitions(s[2:s.Index("INTO")])
	}
	if c.Op == cdc.DropPartitions && c.Partitions == nil {
		return false, nil
	}
	return c.Partitions != nil, w.add(t)
}

// listedPartitions returns nil unless the statement is a list of names.
func listedPartitions(s sqltext.Tokens) (names []string) {
	s.SkipAll("IF", "EXISTS")
	for _, item := range s.Items() {
		if len(item) != 1 {
			return nil
		}
		names = append(names, strings.ToLower(item.ReadName()))
	}
	return names
}
