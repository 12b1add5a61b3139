package cutover

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math/big"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlschema"
)

// This file sets the sequences that the user or the application has created. schemacopy sets those that it has copied.

// moveSequences lets each sequence of the target go on where the source's of the same name stands, and beyond the columns
// that the user has named. A dry run only reads them.
func (c *cutover) moveSequences(ctx context.Context) error {
	return c.withBoth(func(source sqlschema.Database, target *sqldb.Database) error {
		found, err := c.findSequences(ctx, source, target)
		var failed, reasons []string
		note := func(sequence sqlconn.Table, failure error) {
			if failure != nil {
				failed, reasons = append(failed, sequence.Name), append(reasons, sequence.Name+": "+failure.Error())
			}
		}
		for _, pair := range found.pairs {
			note(pair.to, pair.move(ctx, source, target, c.IsDryRun))
		}
		ids := idRanges{target, map[string]*big.Int{}}
		for _, sequence := range slices.SortedFunc(maps.Keys(found.named), func(a, b sqlconn.Table) int { return strings.Compare(a.String(), b.String()) }) {
			note(sequence, ids.advance(ctx, sequence, found.named[sequence], c.IsDryRun))
		}
		if failed != nil {
			c.refuseCounters(Finding{Kind: "counters",
				Text: "weft cannot set these sequences, so the target may give a number twice: " + job.Lack{Count: len(failed), Names: failed}.Some(),
				Hint: strings.Join(reasons[:min(len(reasons), 3)], "; ") + ". Grant the privilege or alter the sequence, and repeat the command"})
		}
		return errors.Join(err, ctx.Err())
	})
}

// foundSequences sorts the sequences of the target that no sync sets.
type foundSequences struct {
	pairs []sequencePair
	named map[sqlconn.Table][]idColumn
	// unset has those of a data-only move about which weft knows nothing.
	unset []sqlconn.Table
}

// findSequences finds only the named sequences in a job with one table, which moves no other objects. source may be nil.
func (c *cutover) findSequences(ctx context.Context, source sqlschema.Database, target *sqldb.Database) (found foundSequences, err error) {
	system, isDataOnly := target.SchemaSystem(), c.spec.IsDataOnly()
	if system == nil {
		return found, nil
	}
	if c.list != nil && source != nil && (isDataOnly || source.SchemaSystem() != system) {
		if found.pairs, err = c.pairSequences(ctx, source, target); err != nil {
			return found, err
		}
	}
	if c.list != nil && isDataOnly {
		for _, group := range bySchema(c.tables) {
			unset, err := system.Sequences.ListUnset(ctx, target.QuerySchema, group[0].target.Schema)
			if err != nil {
				return found, err
			}
			found.unset = append(found.unset, slices.DeleteFunc(unset, func(sequence sqlconn.Table) bool {
				return slices.ContainsFunc(found.pairs, func(p sequencePair) bool { return p.to == sequence })
			})...)
		}
	}
	found.named, err = c.findNamedSequences(ctx, target, found.unset)
	found.unset = slices.DeleteFunc(found.unset, func(sequence sqlconn.Table) bool { return found.named[sequence] != nil })
	return found, err
}

// sequencePair is a sequence of the source with the one that replaces it.
type sequencePair struct{ from, to sqlconn.Table }

// pairSequences finds the pairs in the schemas of the tables. The list of what is missing has the other sequences.
func (m *mirror) pairSequences(ctx context.Context, source, target sqlschema.Database) (pairs []sequencePair, _ error) {
	for _, both := range m.schemaPairs() {
		have, err := target.SchemaSystem().Sequences.List(ctx, target.QuerySchema, both[1], false)
		if err != nil {
			return nil, err
		}
		if len(have) == 0 {
			continue
		}
		want, err := source.SchemaSystem().Sequences.List(ctx, source.QuerySchema, both[0], false)
		if err != nil {
			return nil, err
		}
		for _, from := range want {
			at := slices.IndexFunc(have, func(to sqlconn.Table) bool { return to.Name == from.Name })
			if at < 0 {
				at = slices.IndexFunc(have, func(to sqlconn.Table) bool { return strings.EqualFold(to.Name, from.Name) })
			}
			if at >= 0 {
				pairs = append(pairs, sequencePair{from, have[at]})
			}
		}
	}
	return pairs, nil
}

// schemaPairs returns each schema of the source with the schema that gets its tables.
func (m *mirror) schemaPairs() (schemas [][2]string) {
	for _, t := range m.tables {
		for _, from := range t.sources {
			if both := [2]string{from.Schema, t.target.Schema}; !slices.Contains(schemas, both) {
				schemas = append(schemas, both)
			}
		}
	}
	return schemas
}

func (p sequencePair) move(ctx context.Context, source sqlschema.Database, target sqlschema.Target, isDryRun bool) error {
	want, err := readSequence(ctx, source, p.from)
	if err != nil {
		return fmt.Errorf("it cannot be read in the source: %w", err)
	}
	return advanceSequence(ctx, target, p.to, want.Counter, isDryRun)
}

// advanceSequence also sets a sequence that seems to be far enough, because the state of MariaDB's includes its cache.
func advanceSequence(ctx context.Context, target sqlschema.Target, sequence sqlconn.Table, want sqlconn.Counter, isDryRun bool) error {
	have, err := readSequence(ctx, target, sequence)
	switch {
	case err != nil:
		return fmt.Errorf("it cannot be read in the target: %w", err)
	case (have.Step < 0) != (want.Step < 0):
		return errors.New("it counts in the other direction in the target")
	case (sqlconn.Counter{Next: have.last, Step: have.Step}).IsBehind(want):
		return fmt.Errorf("it ends at %s in the target, but the source has reached %s", have.last, want.Next)
	case isDryRun:
		return nil
	}
	if err := target.ChangeSchema(ctx, []string{target.SchemaSystem().Sequences.AdvanceSQL(sequence, want.Next)}); err != nil {
		return fmt.Errorf("the target refuses %s: %w", want.Next, err)
	}
	if have, err = readSequence(ctx, target, sequence); err == nil && have.IsBehind(want) {
		return fmt.Errorf("it has not reached %s in the target", want.Next)
	}
	return err
}

// sequenceState is the row of sqlschema.Sequences.StateSQL.
type sequenceState struct {
	sqlconn.Counter
	last string
}

func readSequence(ctx context.Context, database sqlschema.Database, name sqlconn.Table) (state sequenceState, _ error) {
	row, err := sqlconn.FirstRow(database.QuerySchema(ctx, database.SchemaSystem().Sequences.StateSQL(name)))
	if err != nil {
		return state, err
	}
	sqlconn.Scan(row, &state.Next, &state.Step, &state.last)
	if _, isNumber := new(big.Int).SetString(state.Next, 10); !isNumber {
		return state, errors.New("the server shows no number")
	}
	return state, nil
}
