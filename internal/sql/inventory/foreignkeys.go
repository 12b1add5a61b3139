package inventory

import "github.com/weft-hadoop/weft/internal/sql/sqlcatalog"

// ContentsOf returns the objects that foreign keys add to Contents. The keys need their columns.
func ContentsOf(keys sqlcatalog.ForeignKeys) (list []Object) {
	for _, k := range keys {
		for _, column := range k.Columns {
			list = append(list, Object{Kind: ForeignKeys, Table: k.Child.Name, Name: k.Name, Detail: column})
		}
	}
	return list
}

// DerivationsOf returns the objects that foreign keys add to Derivations. The keys need their references.
func DerivationsOf(keys sqlcatalog.ForeignKeys) (list []Object) {
	for _, k := range keys {
		if k.HasHiddenParent() {
			continue
		}
		for i, column := range k.Columns {
			list = append(list, Object{Kind: ForeignKeys, Schema: k.Child.Schema, Table: k.Child.Name, Name: column, Other: k.Parent, Detail: k.References[i]})
		}
	}
	return list
}

// RulesOf returns the objects that the actions of foreign keys add to Rules.
func RulesOf(keys sqlcatalog.ForeignKeys) (list []Object) {
	for _, k := range keys {
		if k.OnDelete.ChangesChildren() {
			list = append(list, Object{Kind: KeyRules, Table: k.Child.Name, Name: k.Name, Detail: OnDelete + string(k.OnDelete)})
		}
		if k.OnUpdate.ChangesChildren() {
			list = append(list, Object{Kind: KeyRules, Table: k.Child.Name, Name: k.Name, Detail: OnUpdate + string(k.OnUpdate)})
		}
	}
	return list
}
