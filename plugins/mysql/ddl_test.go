package mysql

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl/sqlddltest"
)

func TestCreatedTypesAreThoseOfTheManual(t *testing.T) {
	sqlddltest.CheckManual(t, "MySQL", ddlOf("8.4.2"))
}
