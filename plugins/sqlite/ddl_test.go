package sqlite

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl/sqlddltest"
)

func TestCreatedTypesAreThoseOfTheManual(t *testing.T) {
	sqlddltest.CheckManual(t, "SQLite", newDDL(nil))
}
