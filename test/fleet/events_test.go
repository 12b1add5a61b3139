//go:build long

package fleet

import (
	"fmt"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/errcode"
)

// event is something that happens to a job, and needs no person to look at weft.
type event struct {
	name string
	// fits reports whether a job can meet the event. nil stands for all jobs.
	fits func(*play) bool
	// happen plays the days and nights of the event.
	happen func(*play)
}

var events = []event{
	{"new column", nil, newColumn},
	{"dropped and added column", nil, droppedAndAddedColumn},
	{"kill", nil, kill},
	{"bad value", refusesCharacterZero, badValue},
	{"time that comes later", func(p *play) bool { return p.by == "updated_at" }, timeThatComesLater},
	{"erased row", func(p *play) bool { return p.target != nil }, erasedRow},
	{"new table", func(p *play) bool { return p.hasAllTables }, newTable},
	{"sparse ids", nil, sparseIDs},
	{"other port", nil, otherPort},
	{"day without trade", func(p *play) bool { return p.by != "" || p.rule == mirrors }, (*play).night},
	{"second start", nil, secondStart},
	{"schemas of others", func(p *play) bool { return p.hasAllTables && p.shop.db.Plugin == "postgresql" }, schemasOfOthers},
	{"index of the owner", func(p *play) bool { return p.target != nil }, indexOfTheOwner},
	{"lost state folder", nil, lostStateFolder},
}

func newColumn(p *play) {
	p.shop.addColumn("channel")
	p.shop.trade()
	p.night()
}

// droppedAndAddedColumn looks like a rename, because both columns have one type. Only the old rows show that it is none.
func droppedAndAddedColumn(p *play) {
	p.shop.db.Exec("ALTER TABLE orders DROP COLUMN fax")
	p.shop.hasFax = false
	p.shop.addColumn("coupon")
	p.shop.trade()
	p.night()
}

// kill ends weft at a random request to a server. The scheduler then repeats the command.
func kill(p *play) {
	p.shop.trade()
	request := 1 + p.random.Int64N(p.lastRequests)
	if code, out := p.weft(request); code != killed && code != errcode.ExitOK {
		p.fail("false stop with exit code %d", out, code)
	}
	p.night()
}

func refusesCharacterZero(p *play) bool {
	return p.shop.db.Plugin == "mysql" && p.target != nil && p.target.Plugin == "postgresql" && !p.isOfDay
}

// badValue must stop the job. Somebody corrects the source, and the scheduler repeats the command.
func badValue(p *play) {
	p.shop.trade()
	id := p.shop.nextID()
	p.shop.insert(id, order{"customer": `a\0b`})
	p.shop.insert(p.shop.nextID(), nil)
	if code, out := p.weft(never); code != errcode.ExitErrorLimit || !strings.Contains(out, `"a\x00b"`) {
		p.fail("exit code %d, want a stop that shows the value", out, code)
	}
	p.shop.update(id, order{"customer": "corrected"})
	p.night()
}

// timeThatComesLater has a row that may be missing in the target while its time is NULL.
func timeThatComesLater(p *play) {
	id := p.shop.nextID()
	p.shop.insert(id, order{"updated_at": ""})
	p.shop.trade()
	p.undecided = id
	p.night()

	p.shop.beginDay()
	p.shop.update(id, order{"updated_at": p.shop.tick()})
	p.shop.isNew[id], p.undecided = true, 0
	p.shop.trade()
	p.night()
}

// erasedRow lets the target's owner delete a row of yesterday. Only a job that reads the row again may bring it back.
func erasedRow(p *play) {
	id := p.shop.lastID - 3*p.shop.step
	p.target.Exec(fmt.Sprint("DELETE FROM orders WHERE id = ", id))
	delete(p.expected, id)
	p.shop.trade()
	p.night()
}

// newTable has a column with the name of a masked one, but with other values.
func newTable(p *play) {
	p.shop.db.Exec("CREATE TABLE colors (id int PRIMARY KEY, name varchar(20), rgb varchar(6), place int)", "INSERT INTO colors VALUES (1, 'red', 'ff0000', 1)")
	p.shop.trade()
	p.night()
	p.target.Expect("SELECT id, name FROM colors", "1|red")
}

// sparseIDs are far apart from now on. An upsert by id must still find a row whose transaction has ended late.
func sparseIDs(p *play) {
	p.shop.step = 1 << 22
	p.shop.trade()
	p.night()
	if p.by == "id" && strings.Contains(p.command, "--upsert") {
		p.shop.beginDay()
		p.shop.insert(p.shop.lastID-5*p.shop.step+1, nil)
		p.shop.trade()
		p.night()
	}
}

// otherPort gives the same source another address.
func otherPort(p *play) {
	p.viaSource = p.watch(p.shop.db)
	p.shop.trade()
	p.night()
}

// secondStart repeats the command after its success.
func secondStart(p *play) {
	p.shop.trade()
	p.night()
	p.night()
}

// schemasOfOthers lets other applications move into the source's database. Only the first one is worth a warning.
func schemasOfOthers(p *play) {
	p.shop.db.Exec("CREATE SCHEMA billing", "CREATE TABLE billing.invoices (id int)")
	p.shop.trade()
	p.night()
	p.shop.db.Exec("CREATE SCHEMA payroll", "CREATE TABLE payroll.wages (id int)")
}

func indexOfTheOwner(p *play) {
	p.target.Exec("CREATE INDEX of_owner ON orders (amount)")
	p.shop.trade()
	p.night()
}

// lostStateFolder moves the job to a new machine.
func lostStateFolder(p *play) {
	p.home = p.t.TempDir()
	p.shop.trade()
	p.night()
}
