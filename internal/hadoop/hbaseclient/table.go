package hbaseclient

import (
	"fmt"
	"strings"
	"unicode"

	"github.com/tsuna/gohbase/pb"
)

// Table is the name of a table.
type Table struct{ namespace, name string }

const defaultNamespace = "default"

var metaTable = Table{"hbase", "meta"}

// ParseTable reads "table" or "namespace:table".
func ParseTable(text string) (Table, error) {
	t := Table{defaultNamespace, text}
	if namespace, name, ok := strings.Cut(text, ":"); ok {
		t = Table{namespace, name}
	}
	illegal := func(r rune) bool {
		return !unicode.IsLetter(r) && !unicode.IsDigit(r) && !strings.ContainsRune("_-.", r)
	}
	if t.namespace == "" || t.name == "" || len(text) > 511 || strings.ContainsFunc(t.namespace+t.name, illegal) {
		return Table{}, fmt.Errorf("%.80q is not the name of a table: write table or namespace:table, with letters, digits, _, . and -", text)
	}
	if t == metaTable {
		return Table{}, fmt.Errorf("%s is HBase's own catalog and cannot be copied", text)
	}
	return t, nil
}

// String returns the name as hbase:meta spells it.
func (t Table) String() string {
	if t.namespace == defaultNamespace {
		return t.name
	}
	return t.namespace + ":" + t.name
}

// Sibling returns another table of t's namespace.
func (t Table) Sibling(name string) Table { return Table{t.namespace, name} }

func (t Table) proto() *pb.TableName {
	return &pb.TableName{Namespace: []byte(t.namespace), Qualifier: []byte(t.name)}
}

// encoded returns the message TableName.
func (t Table) encoded() []byte {
	return appendField(appendField(nil, 1, []byte(t.namespace)), 2, []byte(t.name))
}
