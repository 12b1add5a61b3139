package jobfile

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/plugins"
)

const (
	pollingKey         = contentPath + "reader.parameter.polling"
	pollingIntervalKey = pollingKey + "Interval"
)

// applyPolling repeats a polling job of FlinkX if the user asks for that. Otherwise the job ends, as schedules expect.
func (l *loader) applyPolling(content *jsontree.Node) {
	polling := content.At("reader.parameter.polling")
	if polling == nil || !strings.EqualFold(polling.Text, "true") {
		if l.Poll {
			l.fail(diag.NoPlace, diag.CodeValue, pollingKey, `--poll needs a reader with "polling": true`, `leave out --poll; "every" in setting repeats other jobs`)
		}
		return
	}
	if !l.Poll && !l.MayPoll && !l.spec.Repeats() {
		return
	}
	l.issues = slices.DeleteFunc(l.issues, func(i diag.Issue) bool { // they say that the job runs once
		return i.Severity != plugins.Fail && (i.Key == pollingKey || i.Key == pollingIntervalKey)
	})
	l.refuseStepsOfEachPoll(content)
	l.spec.Setting.Every = cmp.Or(l.spec.Setting.Every, jsonconfig.Duration(l.pollingInterval(content)))
	l.note(diag.Whole(polling), diag.CodeValue, plugins.Note, pollingKey,
		fmt.Sprintf("the job reads the new rows every %s, until it is killed", time.Duration(l.spec.Setting.Every)), `"every" in setting gives another interval`)
}

func (l *loader) pollingInterval(content *jsontree.Node) time.Duration {
	n := content.At("reader.parameter.pollingInterval")
	if n == nil {
		return 5 * time.Second // as in FlinkX
	}
	millis, err := strconv.ParseInt(n.Text, 10, 32)
	if err != nil || millis <= 0 {
		l.fail(diag.Whole(n), diag.CodeValue, pollingIntervalKey, "pollingInterval must be a positive number of milliseconds", "")
	}
	return time.Duration(millis) * time.Millisecond
}

// refuseStepsOfEachPoll refuses what FlinkX does once. In each round it could remove the rows of the rounds before.
func (l *loader) refuseStepsOfEachPoll(content *jsontree.Node) {
	const writer = contentPath + "writer.parameter."
	hasText := func(n *jsontree.Node) bool { return n.Kind == jsontree.String && strings.TrimSpace(n.Text) != "" }
	for _, key := range []string{"preSql", "postSql"} {
		if n := content.At("writer.parameter." + key); n != nil && (hasText(n) || slices.ContainsFunc(n.Items, hasText)) {
			l.fail(diag.Whole(n), diag.CodeValue, writer+key, key+" would run at each poll, but FlinkX runs it once", "run it yourself, and remove it from the job")
			return
		}
	}
	if removal := l.removal(); ledger.RemovesRecentRows(removal) {
		l.fail(diag.Begin(content), diag.CodeValue, writer+removal.Key, "each poll would remove the rows of the polls before", "let the writer append")
	}
}
