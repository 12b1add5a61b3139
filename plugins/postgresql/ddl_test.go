package postgresql

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl/sqlddltest"
)

func TestCreatedTypesAreThoseOfTheManual(t *testing.T) {
	sqlddltest.CheckManual(t, "PostgreSQL", newDDL(nil))
}
