package targets

import (
	"regexp"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"
)

// step is a command of a history that some targets refuse.
type step string

const (
	lackingMode      step = "a mode that the target lacks"
	secondCopy       step = "a second plain copy"
	oldDay           step = "an old day after a newer one"
	again            step = "a run that has succeeded, with --again"
	againElsewhere   step = "a run that has succeeded, with --again on another machine"
	afterDrop        step = "the same run id after the target was dropped"
	afterRestore     step = "the same run id after the target was restored"
	afterLostLedger  step = "an append after the ledger was lost"
	afterFullLoad    step = "an increment after a full load"
	olderLoadOfADay  step = "an older load of a day after a newer one"
	emptiedDay       step = "an empty source for a day that has rows"
	rowOfAnotherDay  step = "a row of another day"
	dayOfOtherSource step = "a day that another table has loaded"
	syncOfAllDays    step = "a sync without a day into a table of days"
	droppedInboxDay  step = "the night of an inbox after its day was dropped"
	newColumn        step = "a new column"
	droppedColumn    step = "a dropped column"
	keyOfTwoTexts    step = "keys that are equal if they are joined"
	repeatedKey      step = "different rows with one key"
	newFiles         step = "an inbox"
	codeAmongNumbers step = "a leading zero in a column of guessed integers"
)

// refusal says that weft must refuse a step.
type refusal struct {
	step step
	// cells is a regular expression that matches TARGET/MODE.
	cells string
	exit  int
	// code and words must be in the error.
	code, words string
}

// filesOfARun matches the targets in which a run can find its own files again.
const filesOfARun = `(csv|tsv|jsonl|parquet|orc|avro|parquet-partitions|s3|ftp|sftp|hdfs|hive|hive-partition)`

// needsEmptyAgain matches the targets whose repeated copy is stopped by its own rows, and not by the ledger.
const needsEmptyAgain = `.*-keys|hbase|hive-transactional|csv-file|xlsx`

// refusals has each step that a cell must refuse. All other steps must succeed. The first line that matches counts,
// and one without a code makes an exception.
var refusals = []refusal{
	{lackingMode, `.*/(append|increment)`, 2, "E2001", "cannot append"},
	{lackingMode, `.*/upsert`, 2, "E2001", "cannot upsert"},
	{lackingMode, `.*/replace`, 2, "E2001", "cannot replace"},
	{lackingMode, `(csv|tsv|jsonl|s3|hdfs)/CDC`, 2, "E2106", "they must have types"},
	{lackingMode, `(csv-file|xlsx)/(CDC|one day)`, 2, "E2106", "name a folder as the target"},
	{lackingMode, `.*/(sync|CDC)`, 2, "E2001", "sync"},
	{lackingMode, `.*/one day`, 2, "E2001", "partition"},
	{olderLoadOfADay, `.*`, 1, "E7009", "--allow-older"},
	{emptiedDay, `.*`, 2, "E3030", "--allow-mass-delete"},
	{rowOfAnotherDay, `.*`, 2, "E3006", "--where"},
	{dayOfOtherSource, `.*`, 1, "E3031", "--take-over"},
	{syncOfAllDays, `clickhouse/.*`, 2, "E3007", "would lose the values of `dt`"},
	{syncOfAllDays, `paimon/.*`, 2, "E3007", `lack the partition key "dt"`},
	{syncOfAllDays, `.*`, 1, "E3031", "loaded one by one"},
	{droppedInboxDay, `.*`, 1, "E7011", "loadedFiles=reload"},
	{secondCopy, `.*`, 1, "E3005", "is not empty"},
	{oldDay, `.*`, 1, "E7009", "--allow-older"},
	{step: again, cells: filesOfARun + `/.*`}, // it replaces the files that its run folder lists
	{again, `(` + needsEmptyAgain + `)/copy`, 1, "E3005", "is not empty"},
	{step: again, cells: `.*-keys/append`}, // it merges the rows
	{again, `.*/(copy|append)`, 1, "E7009", "would be duplicated"},
	{step: againElsewhere, cells: filesOfARun + `/append|s?ftp/copy`},
	{againElsewhere, `(` + needsEmptyAgain + `|` + filesOfARun + `)/copy`, 1, "E3005", "is not empty"},
	{step: againElsewhere, cells: `.*-keys/append`},
	{againElsewhere, `.*/(copy|append)`, 1, "E7009", "would be duplicated"},
	{afterDrop, `.*`, 1, "E7011", "--again"},
	{step: afterLostLedger, cells: `.*-keys/.*`}, // it merges the rows
	{afterLostLedger, `.*`, 1, "E7011", "was deleted or restored"},
	{afterRestore, `.*/increment`, 2, "E7013", "weft position"},
	{step: afterFullLoad, cells: `.*-keys/.*`}, // it merges the rows
	{afterFullLoad, `.*`, 2, "E7013", "without moving the position"},
	{newColumn, `clickhouse-direct/(append|replace)`, 2, "E3007", "schemaChange=add"},  // weft keeps no record of a table that it creates for direct inserts
	{droppedColumn, `s?ftp/(append|increment)`, 2, "E3007", "append to the folder of"}, // the times of their files are too coarse to tell the newest
	{droppedColumn, `(csv|tsv|s3|hdfs)/(append|increment)`, 2, "E3007", `has the column "note", and the new rows lack it`},
	{keyOfTwoTexts, `hbase/.*`, 2, "E3033", "one key"},
	{repeatedKey, `.*`, 2, "E3033", "different rows have one key"},
	{newFiles, `sftp/.*`, 2, "E3006", "has no ledger"},
	{codeAmongNumbers, `iceberg/.*`, 2, "E3007", `column "note" needs string`},
	{codeAmongNumbers, `paimon/.*`, 2, "E3007", `column "note" needs STRING`},
	{codeAmongNumbers, `parquet/.*`, 3, "E4001", "conversion in column note"},
}

// attempt plays a step. If the cell expects a refusal, weft must give exactly that, and leave the target as it is.
// Otherwise the command must succeed.
func (p *play) attempt(s step, m machine, command []string) (isLoaded bool) {
	at := slices.IndexFunc(refusals, func(r refusal) bool {
		return r.step == s && regexp.MustCompile("^("+r.cells+")$").MatchString(p.target.name+"/"+p.mode.Name)
	})
	if at < 0 || refusals[at].code == "" {
		return p.attemptWith(nil, s, m, command)
	}
	return p.attemptWith(&refusals[at], s, m, command)
}

// attemptWith plays a step that must end with a certain refusal. If that is nil, the step must succeed.
func (p *play) attemptWith(expected *refusal, s step, m machine, command []string) (isLoaded bool) {
	found := p.visible()
	got := p.run(m, command)
	if p.problem != nil {
		return false
	}
	switch {
	case expected == nil && got.Code != 0:
		p.t.Errorf("%s/%s refuses %s with exit code %d, which is not in the list of refusals:\n%s", p.target.name, p.mode.Name, s, got.Code, got.Stderr)
	case expected == nil:
	case got.Code != expected.exit || !strings.Contains(got.Stderr, "["+expected.code+"]") || !strings.Contains(got.Stderr, expected.words):
		p.t.Errorf("%s/%s answers %s with exit code %d, want %+v:\n%s", p.target.name, p.mode.Name, s, got.Code, *expected, got.Stderr)
	}
	if got.Code == 0 {
		p.check()
	} else if diff := cmp.Diff(found, p.visible()); diff != "" {
		p.fail("the run was refused, but has changed the target (-before +after):\n%s", diff)
	}
	return got.Code == 0
}
