package sqlread

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/plugins/cdc"
)

// LoggedTable implements cdc.Source.
func (r *Reader) LoggedTable() (_ cdc.Table, why string) {
	return OnlyShard(r.LoggedShards())
}

// OnlyShard returns the only one of some tables, or else says why the log cannot tell the changes of one table.
func OnlyShard(shards []cdc.Table, why string) (cdc.Table, string) {
	if len(shards) != 1 {
		return cdc.Table{}, cmp.Or(why, "the reader merges several tables")
	}
	return shards[0], ""
}

// LoggedShards implements changelog.Sharded.
func (r *Reader) LoggedShards() (shards []cdc.Table, why string) {
	j, e := r.Job, r.Job.Endpoints[0]
	switch {
	case j.HasQueries() || j.CustomSQL != "" || j.SelectedExpressions() != "" || j.IncrementName() != "":
		return nil, "the reader has a query, an expression or increColumn"
	case len(j.Endpoints) != 1:
		return nil, "the reader merges several tables, which are on different servers"
	case !dependsOnRow(j.Where):
		return nil, "the condition may depend on the time or on other rows"
	}
	server := fmt.Sprint(e.Addresses(), e.Targets[0].Database, e.Targets[0].Schema, e.Scope(j.Session))
	for _, t := range e.Tables {
		shards = append(shards, cdc.Table{Server: server, Schema: t.Schema, Name: t.Name})
	}
	return shards, ""
}

// ReadShard implements changelog.Sharded.
func (r *Reader) ReadShard(i int) {
	r.Job.Endpoints = slices.Clone(r.Job.Endpoints)
	r.Job.Endpoints[0].Tables = r.Job.Endpoints[0].Tables[i : i+1]
}

var (
	outsideOfRow = lazyregexp.New(`(?i)\b(select|table|current_\w+|localtime\w*|utc_\w+|now|today|tomorrow|yesterday)\b|(^|[^\w'%])@+\w`)
	call         = lazyregexp.New("([\\pL\\w$\"`]+)\\s*\\(")
	// pureCalls are the words before a parenthesis whose results depend on their arguments alone.
	pureCalls = strings.Fields("in and or not any all like between abs cast coalesce ifnull nullif length char_length lower upper left right " +
		"substr substring trim concat mod round floor date year month day extract")
)

// dependsOnRow reports whether a row can enter or leave a condition only by a change of its own. In doubt it is false.
func dependsOnRow(condition string) bool {
	isImpure := func(match []string) bool { return !slices.Contains(pureCalls, strings.ToLower(match[1])) }
	return condition == "" || !outsideOfRow().MatchString(condition) && !slices.ContainsFunc(call().FindAllStringSubmatch(condition, -1), isImpure)
}

// SelectsInSQL implements changelog.RowFinder.
func (r *Reader) SelectsInSQL() bool { return r.Job.Where != "" }

// Selection implements cdc.Source.
func (r *Reader) Selection() string {
	return fmt.Sprintf("%q %q %q", r.SelectedRows(), r.Job.Where, r.Job.Session)
}

// OpenKeys implements changelog.RowFinder.
func (r *Reader) OpenKeys(ctx context.Context, key []plugins.Column, keys []string) error {
	columns := make([]KeyColumn, len(key))
	for i, c := range key {
		columns[i] = KeyColumn{Name: c.Name, Kind: c.Kind}
	}
	columns, err := r.markLossy(ctx, columns)
	if err != nil {
		return err
	}
	own := r.Job.Where
	defer func() { r.Job.Where = own }() // a split without an order is one query, which Open sends
	r.Job.Where = both(r.Job.OneOf(columns, keys), own)
	return r.Open(ctx, plugins.Split{Label: "the changed rows", Data: []byte("{}")}, "")
}

// LoggedColumns divides some columns of the plan into constants and others. It returns the indexes of the others, and
// their names in the table.
func (r *Reader) LoggedColumns(columns []plugins.Column) (selected []int, names []string, constants []Constant, err error) {
	origins := r.Job.Origins(Split{}, r.Setup.Columns)
	for i, c := range columns {
		if c.Constant != nil {
			continue
		}
		name := c.Name
		if at := slices.IndexFunc(r.Setup.Columns, func(c plugins.Column) bool { return c.Name == name }); at >= 0 {
			name = cmp.Or(origins[at], name)
		}
		selected, names = append(selected, i), append(names, name)
	}
	constants, err = Split{}.constants(columns)
	return selected, names, constants, err
}
