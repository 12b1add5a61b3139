package metastore

import (
	"context"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// NamedConstraint is a constraint that Declare has not added, whether Hive enforces it or not.
type NamedConstraint struct {
	// Kind is in the words of HiveQL, such as PRIMARY KEY.
	Kind, Name string
	// Columns names the columns that the constraint uses in the table that was asked about.
	Columns []string
}

// String names the constraint in a message.
func (n NamedConstraint) String() string {
	return n.Kind + " " + n.Name + " (" + strings.Join(n.Columns, ", ") + ")"
}

// OwnersConstraints returns the constraints of a table, and the foreign keys of other tables that refer to it. Hive 2
// cannot list those: it fails with a NullPointerException.
func (c *Client) OwnersConstraints(ctx context.Context, t *Table) (found []NamedConstraint, _ error) {
	const parentColumn, childColumn, foreignName, laterName = 3, 6, 10, 6
	const referringKey = "the referring FOREIGN KEY"
	release, err := c.Release(ctx)
	if err != nil {
		return nil, err
	}
	request := func(database, table int16) thrift.Struct {
		return thrift.Struct{{ID: 1, Value: thrift.Struct{{ID: database, Value: t.Database}, {ID: table, Value: t.Name}}}}
	}
	for _, k := range []struct {
		kind, method string
		request      thrift.Struct
		column, name int16
	}{
		{"PRIMARY KEY", "get_primary_keys", request(1, 2), keyColumn, keyName},
		{"FOREIGN KEY", "get_foreign_keys", request(3, 4), childColumn, foreignName},
		{referringKey, "get_foreign_keys", request(1, 2), parentColumn, foreignName},
		{"UNIQUE", "get_unique_constraints", t.constraintRequest(), ruleColumn, laterName},
		{"NOT NULL", "get_not_null_constraints", t.constraintRequest(), ruleColumn, ruleName},
		{"DEFAULT", "get_default_constraints", t.constraintRequest(), ruleColumn, laterName},
		{"CHECK", "get_check_constraints", t.constraintRequest(), ruleColumn, laterName},
	} {
		if k.kind == referringKey && release < 3 {
			continue
		}
		r, err := c.call(ctx, "get the constraints of "+t.String(), method{k.method, []string{metaException, noSuchObject}}, k.request)
		if lacksMethod(err) {
			continue
		}
		if err != nil {
			return nil, err
		}
		for _, s := range r.Struct(0).Structs(1) {
			name := s.String(k.name)
			if strings.HasPrefix(name, ownPrefix) {
				continue
			}
			at := slices.IndexFunc(found, func(n NamedConstraint) bool { return n.Name == name })
			if at < 0 {
				at, found = len(found), append(found, NamedConstraint{Kind: k.kind, Name: name})
			}
			found[at].Columns = append(found[at].Columns, strings.ToLower(s.String(k.column)))
		}
	}
	return found, nil
}

// DropConstraints drops those of some constraints that the table still has.
func (c *Client) DropConstraints(ctx context.Context, t *Table, names []string) error {
	if len(names) == 0 {
		return nil
	}
	have, err := c.OwnersConstraints(ctx, t)
	if err != nil {
		return err
	}
	for _, n := range slices.Backward(have) { // a foreign key goes before its primary key
		if !slices.Contains(names, n.Name) {
			continue
		}
		if err := c.dropConstraint(ctx, t, n.Name); err != nil {
			return err
		}
	}
	return nil
}
