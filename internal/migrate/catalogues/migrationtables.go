package catalogues

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/sql/inventory"
)

// migrationTables lists the tables in which migration tools record the state of a schema. A table counts only if it also has
// the listed columns, because an application may use a name such as migrations for its own data. A name that ends with *
// stands for each name with that beginning. All names are in lower case.
var migrationTables = []struct{ tool, name, columns string }{
	{"Alembic", "alembic_version*", "version_num"},
	{"Django", "django_migrations", "app name applied"},
	{"Rails or a similar tool", "schema_migrations", "version"},
	{"Rails", "ar_internal_metadata", "key value"},
	{"Flyway", "flyway_schema_history", "installed_rank"},
	{"Flyway", "schema_version", "installed_rank"},
	{"Liquibase", "databasechangelog", "md5sum"},
	{"Liquibase", "databasechangeloglock", "lockedby"},
	{"Prisma", "_prisma_migrations", "migration_name"},
	{"Knex", "knex_migrations", "batch migration_time"},
	{"Knex", "knex_migrations_lock", "is_locked"},
	{"Sequelize", "sequelizemeta", "name"},
	{"TypeORM", "migrations", "id timestamp name"},
	{"TypeORM", "typeorm_metadata", "type value"},
	{"Drizzle", "__drizzle_migrations", "hash"},
	{"Laravel", "migrations", "migration batch"},
	{"Doctrine", "doctrine_migration_versions", "version"},
	{"Entity Framework", "__efmigrationshistory", "migrationid"},
	{"goose", "goose_db_version", "version_id"},
	{"Diesel", "__diesel_schema_migrations", "version"},
	{"SQLx", "_sqlx_migrations", "version"},
}

// migrationToolOf returns the tool that owns a table; "" if the table is not known as that of a migration tool.
func migrationToolOf(name string, table contents) string {
	name = strings.ToLower(name)
	for _, known := range migrationTables {
		prefix, isPrefix := strings.CutSuffix(known.name, "*")
		if name != known.name && !(isPrefix && strings.HasPrefix(name, prefix)) {
			continue
		}
		columns := table.names(inventory.Columns)
		if !slices.ContainsFunc(strings.Fields(known.columns), func(column string) bool { return !columns[column] }) {
			return known.tool
		}
	}
	return ""
}
