package settings

import (
	"testing"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/repo/reference"
)

func TestReferenceOfTargets(t *testing.T) {
	page := reference.NewPage("targets.md", "Sources and targets", "what the plugins declare")
	page.Add("## URLs of each system", introOfURLs, tableOfURLs(), otherLocations)
	page.Add("## Targets of a sync", introOfSyncs, tableOfSyncs(t), legendOfSyncs)
	page.Add("## Guarantees", introOfGuarantees, reference.Table("target | modes | new rows appear | old rows | a row that another run has written | level",
		reference.Read(t, "test/targets/testdata/guarantees.txt")), exceptionsToGuarantees)
	page.Add("## Ledgers", introOfLedgers, reference.Table("target | place", reference.Read(t, "test/targets/testdata/ledgers.txt")))
	page.WantCurrent(t)
}

func tableOfURLs() string {
	var rows []string
	for _, p := range builtIns() {
		if shown := p.Presentation; shown.Title != "" {
			rows = append(rows, reference.Row(shown.Title, reference.Code(shown.ManyTables...), reference.Code(shown.OneTable...)))
		}
	}
	return reference.Table("system | many tables | one table", rows...)
}

func tableOfSyncs(t *testing.T) string {
	groups, err := job.SyncGroups(builtIns())
	if err != nil {
		t.Fatal(err)
	}
	words := map[plugins.SyncMethod]string{plugins.SyncDifferences: "compared", plugins.SyncReplace: "replaced", "": "refused"}
	answers := map[bool]string{true: "yes", false: "no"}
	var rows []string
	for _, g := range groups {
		transaction := ""
		if g.LinksTables {
			transaction = "all linked tables"
		} else if g.IsAtomic {
			transaction = "each table"
		}
		rows = append(rows, reference.Row(reference.Code(g.Schemes...), words[g.WithKey], words[g.WithoutKey],
			answers[g.FollowsLog()], answers[g.FollowsColumn()], answers[g.ChangesRows()], transaction))
	}
	return reference.Table("target | with a key | without a key | `--by log` | `--by COLUMN` | `--deletes` | one transaction for", rows...)
}

const introOfURLs = "A location that ends with a database, a schema or a folder stands for all tables in it. Add the name of a table to select only that table."

const otherLocations = "| other locations | many tables | one table |\n|---|---|---|\n" +
	"| local files | `./shop/` | `orders.csv`, `./in/orders_*.csv` |\n" +
	"| Excel | `book.xlsx` | `book.xlsx/March` |\n" +
	"| pipes | | `-`, a named pipe, `<(command)` |\n" +
	"| a named connection | `shop`, `dwh/sales/` | `shop/orders` |"

const introOfSyncs = "`weft sync` can write only to the systems in this table. The row `file` also stands for HDFS and object stores. " +
	"`weft sync --dry-run` shows the method for each of your tables."

const legendOfSyncs = `| the table says | meaning |
|---|---|
| compared, with a key | weft writes only the rows that differ. Columns that only the target has keep their values |
| compared, without a key | weft counts a changed row as one delete and one insert. If equal rows occur several times and their number changes, weft writes all of them again. In an SQL database this takes longer than ` + "`weft copy --replace`" + ` |
| replaced | weft writes all rows, and counts the old rows as deleted. With ` + "`--by`" + `, ClickHouse gets only the changes. A Hive table is still written whole, but weft reads only the changes from the source |
| ` + "`--deletes`" + ` | The target can keep a row that the source has deleted, as a soft delete |
| one transaction for | Readers of the target see these changes at once. Linked tables are tables that foreign keys connect |`

const introOfGuarantees = `What does a reader of the target see during a run, and what is left if the run fails? Find your target and your mode in the second table. [Guarantees](../guide/16-guarantees.md) explains the levels in its last column.

| the table says | meaning |
|---|---|
| as they are sent | Each row appears at once. It stays if the run fails |
| unit by unit | The rows appear in batches. They stay if the run fails, and ` + "`weft resume`" + ` continues after them |
| at the commit, in steps | Nothing appears before the last step of the run. Then one file or part appears after the other |
| at the commit, all at once | Nothing appears before the last step of the run. Then all rows appear together |
| old rows go first | weft empties the target before it loads. The old rows are lost if the run fails |

The table holds for the default settings. A folder may be local, in HDFS or on an object store. The mode "increment" is an incremental load, and "CDC" is a sync with ` + "`--by log`" + `.`

const exceptionsToGuarantees = `Some cases differ from the table:

| case | difference |
|---|---|
| You load files into an SQL database, with ` + "`--new-files`" + ` or as the first copy into an empty table | All rows appear at once, if weft can put them into a staging table first |
| The run creates a folder, but not on FTP or an object store | All files appear at once |
| The run replaces files | The old files go after the new ones have appeared, so a reader can see both for a moment |
| A job for Hive has ` + "`\"commit\": \"switch\"`" + ` | A query sees either the old rows or the new ones |
| The run creates a large table in PostgreSQL | All rows appear at once, unless weft must load the table a second time |
| The job inserts with ` + "`\"exactlyOnce\": false`" + `, or writes to a data stream of Elasticsearch or to ` + "`print`" + ` | Rows appear as they are sent, at least once |
| The table in ClickHouse is not a local MergeTree | The lines for ` + "`atLeastOnce`" + ` apply |
| The job has a ` + "`preSql`" + ` | The statement runs before the first row, and its effect is visible at once |`

const introOfLedgers = "A ledger is the list of the loads that a target has received. It keeps a retry from loading the same rows twice. " +
	"You need to know its place when you grant privileges, or when you back up or move a target. The state folder is `~/.weft` by default."
