package targets

import (
	"fmt"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"

	"github.com/weft-hadoop/weft/test/rig"
)

// ownerTable is a target that somebody else has made, with what such people declare. Each mode plays it as the history
// "made by its owner: NAME".
//
// To add one, put it into the list of its system. The source has the columns id and night, and then those of the table.
// Its key is id. The target must have these columns too, and may have others.
type ownerTable struct {
	name string
	// target is a name from the list of targets.
	target string
	// modes is nil if the table takes each mode of its target.
	modes []*mode
	// columns, isOfPostgres and flags are those of a history.
	columns      []column
	isOfPostgres bool
	flags        []string
	// create makes the table at p.place with the system's own client. It returns a function that prints the definition
	// with that client, one line for each declaration.
	create func(p *play) (definition func() []string)
	// refuses has the modes that cannot honour a declaration. Only the exit code, the error code and the words count.
	// The words must name the declaration.
	refuses map[*mode]refusal
	// keepsColumns says that a sync does not add a new column of the source to this table.
	keepsColumns bool
}

// addedColumn is the column that the source of a sync gets in the last night.
const addedColumn = "grade"

func ownerHistories() (list []history) {
	for _, o := range slices.Concat(ownersOfDatabases, ownersOfClickHouse, ownersOfDocuments, ownersOfLakes, ownersOfPaimon) {
		list = append(list, history{name: "made by its owner: " + o.name, play: o.play, columns: o.columns, isOfPostgres: o.isOfPostgres, flags: o.flags,
			applies: func(c cell, _ *site) bool {
				return c.target.name == o.target && (o.modes == nil || slices.Contains(o.modes, c.mode))
			}})
	}
	return append(list, history{name: "made by its owner: file without a header", play: playFileWithoutHeader, applies: func(c cell, s *site) bool {
		return c.mode == appending && s.readsLocalFiles && slices.Contains([]string{"sqlite", "hive", "iceberg", "paimon", "clickhouse"}, c.target.name)
	}})
}

// playFileWithoutHeader adds a file to a table that has as many columns. The fields go in by position.
func playFileWithoutHeader(p *play) {
	p.loadNextNight()
	file := rig.File(p.t, "t.csv", "7,2,Lee\n8,2,Miller\n")
	p.want = append(p.want, row{"id": "7", "night": "2", "note": "Lee"}, row{"id": "8", "night": "2", "note": "Miller"})
	command := slices.DeleteFunc(p.commandFrom(file, 2, "--no-header"), func(word string) bool { return strings.HasPrefix(word, "--where=") })
	p.load(p.home, command)
}

// play loads some nights. The definition must stay as it was, apart from a column that the source has got.
func (o ownerTable) play(p *play) {
	definition := o.create(p)
	declared := definition()
	if len(declared) == 0 {
		p.fail("the client prints no definition")
	}
	requireSame := func(now []string) {
		if diff := cmp.Diff(declared, now); diff != "" {
			p.fail("night %d has changed the definition (-before +after):\n%s", p.night, diff)
		}
	}
	if expected, isRefused := o.refuses[p.mode]; isRefused {
		p.nextNight()
		p.requireCheckNames(expected.words)
		p.attemptWith(&expected, "the table of its owner", p.home, p.command(p.night))
		requireSame(definition())
		return
	}
	p.loadNextNight()
	requireSame(definition())
	if p.mode == firstCopy {
		return
	}
	p.loadNextNight()
	requireSame(definition())
	if p.mode.Command() != "sync" || o.keepsColumns {
		return
	}
	p.source.Exec("ALTER TABLE t ADD " + addedColumn + " integer")
	p.night++
	p.source.trade(p.night)
	p.source.Exec(fmt.Sprint("UPDATE t SET ", addedColumn, " = 7 WHERE night = ", p.night))
	p.expectSource()
	p.load(p.home, p.command(p.night))
	requireSame(slices.DeleteFunc(definition(), func(line string) bool { return strings.Contains(strings.ToLower(line), addedColumn) }))
}

// requireCheckNames saves the job of this night. weft check --connect must fail for it, with some words.
func (p *play) requireCheckNames(words string) {
	file := p.t.TempDir() + "/job.json"
	command := slices.DeleteFunc(p.command(p.night, "--save="+file), func(word string) bool {
		return strings.HasPrefix(word, "--run-id=") || strings.HasPrefix(word, "--logical-date=")
	})
	if saved := p.run(machine{env: p.home.env}, command); saved.Code != 0 {
		p.fail("the job was not saved")
	}
	if got := p.run(machine{env: p.home.env}, []string{"check", file, "--connect"}); got.Code == 0 || !strings.Contains(got.Stderr, words) {
		p.fail("weft check --connect does not fail with %q", words)
	}
}

// table returns the name of the table, collection or index.
func (p *place) table() string { return p.url[strings.LastIndexAny(p.url, "/.")+1:] }

// container returns the name of the database, the schema or the namespace that has the table.
func (p *place) container() string {
	parent := strings.TrimSuffix(p.parentURL(), "/")
	return parent[strings.LastIndex(parent, "/")+1:]
}
