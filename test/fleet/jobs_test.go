//go:build long

package fleet

import (
	"encoding/json"
	"strings"

	"github.com/weft-hadoop/weft/test/rig"
	"github.com/weft-hadoop/weft/test/rig/dbrig"
)

// job is a command that runs each night.
type job struct {
	name string
	// sources and targets list the systems from which the seed chooses.
	sources, targets string
	rule             rule
	// command has the words SOURCE and TARGET for the databases, and TODAY and TOMORROW for dates. A + stands for a space.
	command string

	// by is the column of an increment.
	by string
	// isOfDay says that the job names its day, and its run after that day.
	isOfDay bool
	// hasOwnTable says that the target's owner has made its table, and that the job lists the columns.
	hasOwnTable bool
	// neverUpdates says that the source is a journal.
	neverUpdates bool
	// masks says that the job hides customers.name.
	masks bool
	// hasAllTables says that the job moves the whole database.
	hasAllTables bool
}

const (
	servers   = "mariadb postgresql"
	databases = "mariadb postgresql sqlite"
	folder    = "folder"

	today = "created_at+>=+'TODAY'+AND+created_at+<+'TOMORROW'"
)

var jobs = []job{
	{name: "replace", sources: "mariadb", targets: "postgresql", rule: mirrors, command: "copy SOURCE/orders TARGET/orders --replace"},
	{name: "replace-own-table", sources: "mariadb", targets: databases, rule: mirrors, hasOwnTable: true,
		command: "copy SOURCE/orders TARGET/orders --replace --columns id,customer,amount,created_at"},
	{name: "replace-folder", sources: servers, targets: folder, rule: mirrors, command: "copy SOURCE/orders TARGET --format jsonl --replace"},
	{name: "append-day", sources: servers, targets: databases, rule: takesInserted, isOfDay: true,
		command: "copy SOURCE/orders TARGET/orders --append --where " + today + " --run-id orders-TODAY --logical-date TODAY"},
	{name: "by-id", sources: "mariadb", targets: "postgresql", rule: takesInserted, by: "id", command: "copy SOURCE/orders TARGET/orders --incremental id"},
	{name: "by-id-database", sources: servers, targets: databases, rule: takesInserted, by: "id", hasAllTables: true,
		command: "copy SOURCE TARGET --incremental id"},
	{name: "by-id-folder", sources: servers, targets: folder, rule: takesInserted, by: "id", command: "copy SOURCE/orders TARGET --format jsonl --incremental id"},
	{name: "by-id-upsert", sources: servers, targets: databases, rule: takesInserted, by: "id", neverUpdates: true,
		command: "copy SOURCE/orders TARGET/orders --incremental id --upsert"},
	{name: "by-time", sources: servers, targets: databases, rule: takesInserted, by: "updated_at", neverUpdates: true,
		command: "copy SOURCE/orders TARGET/orders --incremental updated_at"},
	{name: "by-time-upsert", sources: servers, targets: databases, rule: takesChanged, by: "updated_at",
		command: "copy SOURCE/orders TARGET/orders --incremental updated_at --upsert"},
	{name: "upsert-own-table", sources: "postgresql", targets: "mariadb", rule: takesAll, hasOwnTable: true,
		command: "copy SOURCE/orders TARGET/orders --upsert --columns id,customer,amount,created_at"},
	{name: "sync", sources: "mariadb", targets: "postgresql", rule: mirrors, hasAllTables: true, command: "sync SOURCE TARGET"},
	{name: "replace-database", sources: "postgresql", targets: databases, rule: mirrors, hasAllTables: true, command: "copy SOURCE TARGET --replace"},
	{name: "sync-masked", sources: servers, targets: databases, rule: mirrors, hasAllTables: true, masks: true,
		command: "sync SOURCE TARGET --mask customers.name"},
	{name: "datax-day", sources: "postgresql", targets: "mariadb", rule: takesInserted, isOfDay: true, hasOwnTable: true,
		command: "run DATAX --dialect datax -p today=TODAY -p tomorrow=TOMORROW"},
}

// ownTable returns the table of a target's owner. It is stricter than the source, but all rows fit.
func ownTable(db *dbrig.Database) string {
	return "CREATE TABLE orders (id bigint PRIMARY KEY, customer varchar(20) NOT NULL, amount smallint NOT NULL, created_at " + timeType(db) +
		" NOT NULL, UNIQUE (created_at))"
}

// arguments returns tonight's command.
func (p *play) arguments() []string {
	target := p.folder
	if p.target != nil {
		target = p.viaTarget.URL()
	}
	words := strings.Fields(p.command)
	fill := strings.NewReplacer("SOURCE", p.viaSource.URL(), "TARGET", target, "TODAY", p.shop.day(0), "TOMORROW", p.shop.day(1), "+", " ")
	for i, word := range words {
		words[i] = fill.Replace(word)
		if word == "DATAX" {
			words[i] = p.dataXJob()
		}
	}
	return words
}

// dataXJob writes a job that deletes the rows of its day, and loads them.
func (p *play) dataXJob() string {
	const isOfDay = "created_at >= '${today}' AND created_at < '${tomorrow}'"
	side := func(db *dbrig.Database, role, key string, value any) dbrig.Settings {
		url := "jdbc:" + db.Plugin + "://" + db.Address + "/" + db.Name
		return dbrig.Settings{"name": db.Plugin + role, "parameter": dbrig.Settings{"username": "test", "password": "test", key: value,
			"column":     []string{"id", "customer", "amount", "created_at"},
			"connection": []dbrig.Settings{{"jdbcUrl": url, "table": []string{"orders"}}}}}
	}
	content := dbrig.Settings{"reader": side(p.viaSource, "reader", "where", isOfDay),
		"writer": side(p.viaTarget, "writer", "preSql", []string{"DELETE FROM orders WHERE " + isOfDay})}
	text := dbrig.Must(json.Marshal(dbrig.Settings{"job": dbrig.Settings{"content": []dbrig.Settings{content},
		"setting": dbrig.Settings{"speed": dbrig.Settings{"channel": 2}, "errorLimit": dbrig.Settings{"record": 0}}}}))(p.t)
	return rig.File(p.t, "orders.json", string(text))
}
