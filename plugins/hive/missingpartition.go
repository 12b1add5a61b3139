package hive

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/hadoop/hiveserver"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

var _ filesource.PartitionedReader = (*reader)(nil)

// Partitions implements filesource.PartitionedReader. A partition whose folder is gone counts as missing.
func (r *reader) Partitions(ctx context.Context, columns []plugins.Column) (filesource.Partitions, error) {
	if r.exported != nil {
		return r.exportedPartitions(ctx, columns)
	}
	var names []string
	for _, p := range r.listed.partitions {
		if !p.isMissing {
			names = append(names, p.name)
		}
	}
	found := partitionsWithValues(columns, r.listed.keys, names)
	found.Last = r.listed.last
	switch {
	case names != nil || r.config.PartitionFilter == "":
	case len(r.listed.partitions) > 0:
		first := r.listed.partitions[0]
		found.Missing, found.Last = fmt.Sprintf("the folder %s of a partition of %s does not exist", first.location, r.fullName()), ""
	default:
		found.Missing = fmt.Sprintf("%s has no partition with %s", r.fullName(), r.config.PartitionFilter)
	}
	return found, nil
}

// refuseLostFolders refuses a partition whose folder is gone although the metastore counts rows in it. The jobs of FlinkX and
// DataX read no rows there, as Hive does. A partition that the filter of the job leaves out does not matter.
func (r *reader) refuseLostFolders(l *listing) error {
	if plugins.RulesOf(r.setup.Dialect, "") != "" {
		return nil
	}
	steps, _ := r.setup.Transform.(transform.Steps)
	env := transform.Env{Zone: r.setup.Zone, Now: time.Now(), MaxRowBytes: r.setup.MaxRowBytes}
	for _, p := range l.partitions {
		if !p.isMissing || p.countedRows <= 0 {
			continue
		}
		if own := partitionsWithValues(r.columns, l.keys, []string{p.name}); len(own.Keys) > 0 && steps.ExcludesAll(own.Keys, own.Values, env) {
			continue
		}
		return r.fatal(plugins.ReasonGone, "restore the folder. If its rows are gone for good, drop the partition in Hive, or create the empty folder",
			"the folder %s does not exist, although the metastore counts %d rows in it", p.location, p.countedRows)
	}
	return nil
}

// partitionsWithValues returns the values that the named partitions give to the delivered columns.
func partitionsWithValues(columns []plugins.Column, keys, names []string) (p filesource.Partitions) {
	placeOf := func(c plugins.Column) int { return slices.Index(keys, strings.ToLower(c.Name)) }
	p.Keys = slices.DeleteFunc(slices.Clone(columns), func(c plugins.Column) bool { return placeOf(c) < 0 })
	p.Values = plugins.NewBatch(p.Keys)
	for _, name := range names {
		values := metastore.ValuesOf(name)
		for i, key := range p.Keys {
			if placeOf(key) >= len(values) {
				return filesource.Partitions{}
			}
			value, err := parseValue(key, values[placeOf(key)])
			if err != nil { // the run reports it
				return filesource.Partitions{}
			}
			p.Values.Columns[i].Append(value, 0)
		}
		p.Values.EndRow(0)
		p.Last = max(p.Last, name)
	}
	return p
}

// dependencies is the answer to EXPLAIN DEPENDENCY. Its names are DATABASE@TABLE and DATABASE@TABLE@PARTITION.
type dependencies struct {
	Tables []struct {
		Name string `json:"tablename"`
	} `json:"input_tables"`
	Partitions []struct {
		Name string `json:"partitionName"`
	} `json:"input_partitions"`
}

// exportedPartitions asks HiveServer2 which partitions the export reads. That also covers views and queries. The
// partitions are unknown if the server refuses the question.
func (r *reader) exportedPartitions(ctx context.Context, columns []plugins.Column) (filesource.Partitions, error) {
	s, err := r.readingSession(ctx, r.exported.Why)
	if err != nil {
		return filesource.Partitions{}, err
	}
	defer s.Close()
	found, err := r.explainPartitions(ctx, s, columns)
	if errors.As(err, new(*hiveserver.Error)) && plugins.ClassOf(err) != plugins.Transient {
		r.setup.Log.Info("HiveServer2 does not tell which partitions are read", "err", err)
		return filesource.Partitions{}, nil
	}
	return found, err
}

func (r *reader) explainPartitions(ctx context.Context, s *hiveserver.Session, columns []plugins.Column) (found filesource.Partitions, _ error) {
	answer, err := s.Query(ctx, "EXPLAIN DEPENDENCY "+r.exported.With+r.exported.Select)
	if err != nil {
		return found, err
	}
	var read dependencies
	if len(answer.Rows) == 0 || answer.Rows[0][0] == nil || json.Unmarshal([]byte(*answer.Rows[0][0]), &read) != nil {
		return found, nil
	}
	for _, table := range read.Tables {
		database, name, _ := strings.Cut(table.Name, "@")
		var names []string
		for _, p := range read.Partitions {
			if partition, ok := strings.CutPrefix(p.Name, table.Name+"@"); ok {
				names = append(names, partition)
			}
		}
		isOwn := r.config.Query == "" && strings.EqualFold(database+"."+name, r.fullName())
		if names != nil && !isOwn {
			continue
		}
		rel, err := describeTable(ctx, s, quoteName(database)+"."+quoteName(name))
		switch {
		case err != nil:
			return found, err
		case isOwn && (names != nil || r.config.PartitionFilter == ""):
			found = partitionsWithValues(columns, rel.keys, names)
		case rel.keys != nil:
			return filesource.Partitions{Missing: fmt.Sprintf("%s.%s has no partition that the job selects", database, name)}, nil
		}
	}
	return found, nil
}
