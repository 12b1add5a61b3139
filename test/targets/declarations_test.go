//go:build long

package targets

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
	"github.com/weft-hadoop/weft/test/repo/reference"
)

func TestDeclarations(t *testing.T) {
	for _, target := range targets {
		t.Run(target.name, func(t *testing.T) { checkDeclarations(t, target) })
	}
}

// checkDeclarations compares what a target declares in each mode with its guarantee, and with the manual.
func checkDeclarations(t *testing.T, target *target) {
	s := onOneMachine(t)
	var deliveries, ledgers []string
	modesOf := map[string][]string{}
	for _, m := range modes {
		p := newPlay(t, cell{target: target, mode: m}, s)
		p.nextNight()
		if target.takes(m) {
			d, level := p.dryRun(p.presentProgram())
			p.checkLevel(d, level)
			text := describe(d, level)
			deliveries = appendNew(deliveries, text)
			modesOf[text] = append(modesOf[text], m.Name)
			ledgers = appendNew(ledgers, describeLedger(d))
		} else if !target.isVariant {
			p.attempt(lackingMode, p.home, p.command(p.night))
		}
		if p.problem != nil {
			t.Errorf("%s: %v\n%s", m.Name, p.problem, &p.transcript)
		}
	}
	if target.days == "" && !target.isVariant && target.name != "hive-partition" { // it always loads one partition
		checkDayIsRefused(t, target, s)
	}
	for i, text := range deliveries {
		deliveries[i] = strings.Join(modesOf[text], ", ") + " | " + text
	}
	if target.kind != "" {
		checkTable(t, "guarantees.txt", target.kind, deliveries)
		checkTable(t, "ledgers.txt", target.kind, ledgers)
	}
}

func appendNew(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}

// checkLevel fails for a declaration that cannot keep its guarantee, and for a guarantee below that of the flag -weft.
func (p *play) checkLevel(d plugins.Delivery, level plugins.Guarantee) {
	if level == plugins.ExactlyOnce && d.Visible == plugins.VisibleAtWrite || level == plugins.EffectivelyOnce && !d.WritesByKey() {
		p.fail("the guarantee is %s, but the target declares %+v", level, d)
	}
	if *released == "" {
		return
	}
	levels := []plugins.Guarantee{plugins.AtLeastOnce, plugins.EffectivelyOnce, plugins.ExactlyOnce}
	if _, before := p.dryRun(p.site.Rig); slices.Index(levels, level) < slices.Index(levels, before) {
		p.fail("the guarantee is %s, and has been %s", level, before)
	}
}

func describe(d plugins.Delivery, level plugins.Guarantee) string {
	visible := map[plugins.Visibility]string{plugins.VisibleAtWrite: "as they are sent", plugins.VisibleAtSeal: "unit by unit",
		plugins.VisibleAtCommit: "at the commit, in steps"}[d.Visible]
	if d.IsAtomic {
		visible = "at the commit, all at once"
	}
	empties := map[plugins.Emptying]string{"": "stay", plugins.EmptiesInPrepare: "go first", plugins.EmptiesAtCommit: "go at the commit"}
	repeat := map[plugins.Repetition]string{plugins.RepeatDoubles: "is added", plugins.RepeatMerges: "is merged by key", plugins.RepeatSkips: "is not written"}
	if d.Empties != "" && d.Repeat == plugins.RepeatDoubles {
		repeat[d.Repeat] = "is replaced"
	}
	return strings.Join([]string{visible, empties[d.Empties], repeat[d.Repeat], string(level)}, " | ")
}

// ownName matches the names of weft's tables and folders, which the manual sets as code.
var ownName = regexp.MustCompile(`\S*weft\S*|stagingPath`)

func describeLedger(d plugins.Delivery) string {
	if d.Ledger == "" {
		return "`ledgers/` in the state folder"
	}
	return ownName.ReplaceAllString(d.Ledger, "`$0`")
}

// checkTable compares the rows of one kind of target with those in a file of testdata. With WEFT_REWRITE it changes the file.
// make generate puts these files into docs/reference/targets.md, so that it needs no server.
func checkTable(t *testing.T, name, kind string, want []string) {
	path := "test/targets/testdata/" + name
	old := reference.Read(t, path)
	var kinds []string
	var table string
	for _, x := range targets {
		kinds = appendNew(kinds, x.kind)
	}
	for _, k := range kinds {
		for line := range strings.Lines(old) {
			if k != kind && strings.HasPrefix(line, "| "+k+" |") {
				table += line
			}
		}
		for i := 0; k == kind && i < len(want); i++ {
			table += reference.Row(kind, want[i])
		}
	}
	reference.WantCurrent(t, path, table)
}
