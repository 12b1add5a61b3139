// Package sqlmigrate creates a target table, and lets it follow the schema of its source. Package sqlddl designs the table
// and spells the statements. This package decides when they run, on the session of a sqldb.Database.
//
// A Migrator takes these steps. Each looks into the catalog first, so the next master can repeat it:
//
//	PlanTable       compares source and target, and makes the Plan. It changes nothing (plantable.go, planchanges.go)
//	Prepare         creates the table, or alters it so that it takes the new rows (create.go, alter.go)
//	Relax           widens a type or drops a constraint of weft's that has refused a valid row (blame.go, relax.go)
//	Rebuild         builds the table anew, if no ALTER TABLE can change it (rebuild*.go)
//	ApplyOp         adds indexes, checks and attributes after the rows (create.go, rules.go, exact.go)
//	AddForeignKeys  adds the foreign keys when all tables of the run have their rows (foreignkeys.go)
//
// The Plan is stored with the plan of the run, so every process of that run sees the same one.
package sqlmigrate
