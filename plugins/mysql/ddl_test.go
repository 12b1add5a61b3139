package mysql

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/sql/sqlddl/sqlddltest"
	"github.com/weft-hadoop/weft/plugins/mysql/serverfacts"
)

func TestCreatedTypesAreThoseOfTheManual(t *testing.T) {
	sqlddltest.CheckManual(t, "MySQL", ddl{Flavor: serverfacts.FlavorOf("8.4.2")})
}
