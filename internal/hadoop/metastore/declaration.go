package metastore

import (
	"cmp"
	"context"
	"crypto/rand"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/hadoop/metastore/thrift"
)

// Declarations are the primary key and the NOT NULL columns of a table, whether Hive enforces them or not. Hive has keys
// since 2.1, and NOT NULL since 3.
type Declarations struct {
	Key     []string `json:"key,omitempty"`
	NotNull []string `json:"notNull,omitempty"`
	// IsKeyReliable says that the owner of the table promises that the key is unique (RELY).
	IsKeyReliable bool `json:"-"`

	own []string // the names of the constraints that Declare has added
}

// ownPrefix begins the names of the constraints that Declare adds.
const ownPrefix = "weft_"

// newName returns a name for a constraint. Hive 3 wants it unique in the metastore.
func newName() string { return ownPrefix + strings.ToLower(rand.Text()) }

func (d *Declarations) noteName(name string) {
	if strings.HasPrefix(name, ownPrefix) && !slices.Contains(d.own, name) {
		d.own = append(d.own, name)
	}
}

// The fields of SQLPrimaryKey and SQLNotNullConstraint.
const (
	keyDatabase, keyTable, keyColumn, keyPlace, keyName, keyEnabled, keyValidated, keyReliable, keyCatalog = 1, 2, 3, 4, 5, 6, 7, 8, 9
	ruleCatalog, ruleDatabase, ruleTable, ruleColumn, ruleName, ruleEnabled, ruleValidated, ruleReliable   = 1, 2, 3, 4, 5, 6, 7, 8
)

// Declarations returns what the table declares.
func (c *Client) Declarations(ctx context.Context, t *Table) (d Declarations, _ error) {
	op, exceptions := "get the constraints of "+t.String(), []string{metaException, noSuchObject}
	r, err := c.call(ctx, op, method{"get_primary_keys", exceptions}, thrift.Struct{{ID: 1, Value: thrift.Struct{{ID: 1, Value: t.Database}, {ID: 2, Value: t.Name}}}})
	if err != nil {
		return d, unlessLacking(err)
	}
	parts := r.Struct(0).Structs(1)
	slices.SortFunc(parts, func(a, b thrift.Struct) int { return cmp.Compare(a.Int(keyPlace), b.Int(keyPlace)) })
	for _, s := range parts {
		d.Key, d.IsKeyReliable = append(d.Key, strings.ToLower(s.String(keyColumn))), s.Get(keyReliable) == true
		d.noteName(s.String(keyName))
	}
	if r, err = c.call(ctx, op, method{"get_not_null_constraints", exceptions}, t.constraintRequest()); err != nil {
		return d, unlessLacking(err)
	}
	for _, s := range r.Struct(0).Structs(1) {
		d.NotNull = append(d.NotNull, strings.ToLower(s.String(ruleColumn)))
		d.noteName(s.String(ruleName))
	}
	return d, nil
}

func unlessLacking(err error) error {
	if lacksMethod(err) {
		return nil
	}
	return err
}

// Declare adds what the table does not declare yet, as DISABLE NOVALIDATE NORELY: Hive neither tests nor trusts it.
// It adds the key first. So a table that has got its NOT NULL has got its key too.
func (c *Client) Declare(ctx context.Context, t *Table, want Declarations) error {
	have, err := c.Declarations(ctx, t)
	if err != nil {
		return err
	}
	catalog, name, key, rules := t.raw.String(tableCatalog), newName(), thrift.Structs(), thrift.Structs()
	for i, column := range want.Key {
		s := thrift.Struct{{ID: keyDatabase, Value: t.Database}, {ID: keyTable, Value: t.Name}, {ID: keyColumn, Value: column}, {ID: keyPlace, Value: int32(i + 1)},
			{ID: keyName, Value: name}, {ID: keyEnabled, Value: false}, {ID: keyValidated, Value: false}, {ID: keyReliable, Value: false}, {ID: keyCatalog, Value: catalog}}
		if have.Key == nil {
			key.Items = append(key.Items, s)
		}
	}
	for _, column := range want.NotNull {
		s := thrift.Struct{{ID: ruleCatalog, Value: catalog}, {ID: ruleDatabase, Value: t.Database}, {ID: ruleTable, Value: t.Name}, {ID: ruleColumn, Value: column},
			{ID: ruleName, Value: newName()}, {ID: ruleEnabled, Value: false}, {ID: ruleValidated, Value: false}, {ID: ruleReliable, Value: false}}
		if !slices.Contains(have.NotNull, column) {
			rules.Items = append(rules.Items, s)
		}
	}
	if err := c.addConstraints(ctx, t, "add_primary_key", key); err != nil {
		return err
	}
	return c.addConstraints(ctx, t, "add_not_null_constraint", rules)
}

func (c *Client) addConstraints(ctx context.Context, t *Table, methodName string, list *thrift.List) error {
	if len(list.Items) == 0 {
		return nil
	}
	m := method{methodName, []string{noSuchObject, metaException}}
	_, err := c.call(ctx, "add constraints to "+t.String(), m, thrift.Struct{{ID: 1, Value: thrift.Struct{{ID: 1, Value: list}}}})
	return unlessLacking(err)
}

// Undeclare drops the constraints that Declare has added. When the columns of a table change, Hive 3 loses its
// constraints or moves them to partition keys, and Hive 4 takes a changed column out of the key.
func (c *Client) Undeclare(ctx context.Context, t *Table) error {
	have, err := c.Declarations(ctx, t)
	if err != nil {
		return err
	}
	for _, name := range have.own {
		if err := c.dropConstraint(ctx, t, name); err != nil {
			return err
		}
	}
	return nil
}

func (c *Client) dropConstraint(ctx context.Context, t *Table, name string) error {
	request := thrift.Struct{{ID: 1, Value: t.Database}, {ID: 2, Value: t.Name}, {ID: 3, Value: name}}
	_, err := c.call(ctx, "drop a constraint of "+t.String(), method{"drop_constraint", []string{noSuchObject, metaException}}, thrift.Struct{{ID: 1, Value: request}})
	return err
}
