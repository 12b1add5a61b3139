package sqlserver

import (
	"fmt"
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl/sqlddltest"
)

// catalog returns what the catalog says about the tables parent and child.
func (s *schema) catalog() (rows []string) {
	const ofTables = " JOIN sys.objects o ON o.object_id = %s WHERE o.schema_id = '~'::regnamespace AND o.name IN ('parent', 'child') ORDER BY 1, 2, 3"
	for _, query := range [][2]string{
		{"c.column_id, c.name, c.user_type_id, c.max_length, c.precision, c.scale, c.collation_name, c.is_nullable, c.is_identity, c.note->>'default' FROM sys.columns c", "c.object_id"},
		{"e.minor_id, e.value FROM sys.extended_properties e", "e.major_id"},
		{"i.name, k.key_ordinal, k.column_id, k.is_descending_key, i.is_unique, i.is_primary_key FROM sys.indexes i JOIN sys.index_columns k USING (index_id)", "i.object_id"},
		{"f.name, f.delete_referential_action_desc, f.update_referential_action_desc FROM sys.foreign_keys f", "f.parent_object_id"},
		{"i.increment_value, coalesce(i.last_value + i.increment_value, i.seed_value) FROM sys.identity_columns i", "i.object_id"},
	} {
		rows = append(rows, s.stored("SELECT o.name, "+query[0]+fmt.Sprintf(ofTables, query[1]))...)
	}
	return rows
}

func TestHolds(t *testing.T) {
	for _, tt := range []struct {
		wide, narrow string
		want         bool
	}{
		{"int", "tinyint", true}, {"tinyint", "smallint", false}, {"decimal(20,0)", "bigint", true}, {"decimal(10,2)", "int", false}, {"float", "real", true},
		{"nvarchar(max)", "varchar(9)", true}, {"varchar(max)", "nvarchar(9)", false}, {"nvarchar(8)", "nvarchar(9)", false}, {"nvarchar(max)", "uniqueidentifier", false},
		{"datetime2(6)", "datetime2", false}, {"datetime2", "datetime2(3)", true}, {"varbinary(max)", "varbinary(9)", true},
	} {
		if got := newDDL(nil).Covers(tt.wide, tt.narrow); got != tt.want {
			t.Errorf("%s holds %s: %t", tt.wide, tt.narrow, got)
		}
	}
}

func TestCreatedTypesAreThoseOfTheManual(t *testing.T) {
	sqlddltest.CheckManual(t, "SQL Server", newDDL(nil))
}
