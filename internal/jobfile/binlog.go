package jobfile

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/internal/support/lazyregexp"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/plugins"
)

// A job with a binlogreader becomes a repeated history of MySQL with many tables.

// binlogShape has the keys of a binlogreader that weft's reader of MySQL lacks, or reads in another way.
type binlogShape struct {
	Host       string             `json:"host"`
	Port       int                `json:"port"`
	Table      jobsetting.Strings `json:"table"`
	Filter     string             `json:"filter"`
	Cat        string             `json:"cat"`
	PavingData bool               `json:"pavingData"`
	Split      bool               `json:"split"`
	Start      struct {
		JournalName string `json:"journalName" weft:"alias=journal-name"`
		Position    int64  `json:"position"`
		Timestamp   int64  `json:"timestamp"`
	} `json:"start"`
	DDLSkip               bool `json:"ddlSkip"`
	InitialTableStructure bool `json:"initialTableStructure"`
}

// The keys of a binlogreader that the reader of MySQL gets, and those that cannot change a row.
var (
	binlogServerKeys = strings.Fields("jdbcUrl username password tls onGap historyName zeroDate")
	binlogIdleKeys   = strings.Fields("database schema splitUpdate slaveId isGTIDMode isGTIdMode gtidMode connectionCharset timestampFormat period bufferSize " +
		"transactionSize parallel parallelThreadSize enableTsdb detectingEnable detectingSQL offsetLength queryTimeOut connectTimeOut")
)

func isBinlogJob(content *jsontree.Node, d plugins.Dialect) bool {
	name := content.At("reader.name")
	return d == plugins.DialectFlinkX && name != nil && stemOf(name.Text, "reader") == "binlog"
}

// binlogJob reads both sides of such a job.
func (l *loader) binlogJob(content *jsontree.Node) {
	for _, key := range []string{"tables", "transformer", "transform", "nameMapping", "restoration"} {
		if !jsontree.IsEmpty(cmp.Or(content.Get(key), &jsontree.Node{Kind: jsontree.Null})) {
			l.refuseBinlog(content, key, fmt.Sprintf("%q is not supported with a binlogreader", key), "use weft sync --by log or weft copy --history")
			return
		}
	}
	if n := content.At("reader.parameter.jdbcUrl"); n == nil || n.Kind != jsontree.String {
		l.refuseBinlog(content, "reader.parameter.jdbcUrl", "a binlogreader needs one jdbcUrl", "")
		return
	}
	l.spec.Binlog = new(job.Binlog)
	l.translateBinlog(content)
	l.hasRules = true
	l.spec.Reader = l.side(content, "reader")
	l.hasRules = false // no rule completes the writer
	l.binlogWriter(content)
	l.issues = slices.DeleteFunc(l.issues, func(f diag.Issue) bool {
		return strings.HasSuffix(f.Key, "restore.isStream") && f.Severity != plugins.Fail
	})
	l.note(diag.Whole(content.At("reader.name")), diag.CodeApproximated, plugins.Note, contentPath+"reader.name",
		fmt.Sprintf("the job writes the changes in the log every %s, until it is killed", time.Duration(l.spec.Setting.Every)), `"every" in setting gives another interval`)
}

func (l *loader) refuseBinlog(content *jsontree.Node, path, text, hint string) {
	n, _ := content.Nearest(path)
	l.fail(diag.Begin(n), diag.CodeUnsupported, contentPath+path, text, hint)
}

var urlAddress = lazyregexp.New(`^(jdbc:\w+://)[^/?@]*([/?]|$)`)

// translateBinlog makes the reader one of MySQL, and moves its other keys into the spec.
func (l *loader) translateBinlog(content *jsontree.Node) {
	const prefix = "reader.parameter."
	parameter, b := content.At("reader.parameter"), l.spec.Binlog
	shape := l.takeBinlogKeys(parameter)
	content.At("reader.name").Text = "mysqlreader"
	if url := parameter.Get("jdbcUrl"); shape.Host != "" { // the log is that of host
		address := net.JoinHostPort(shape.Host, strconv.Itoa(cmp.Or(shape.Port, 3306)))
		url.Text = urlAddress().ReplaceAllString(url.Text, "${1}"+strings.ReplaceAll(address, "$", "$$")+"${2}")
	}
	b.IsFlat, b.IsSplit = shape.PavingData, shape.Split
	b.Start = changelog.Origin{File: shape.Start.JournalName, Offset: shape.Start.Position, Millis: shape.Start.Timestamp}
	for op := range strings.FieldsSeq(strings.ReplaceAll(strings.ToLower(shape.Cat), ",", " ")) {
		if b.Ops = append(b.Ops, op); op != "insert" && op != "update" && op != "delete" {
			l.refuseBinlog(content, prefix+"cat", fmt.Sprintf("cat has %q, but weft gives rows only for insert, update and delete", op), "remove it")
		}
	}
	if !shape.DDLSkip || shape.InitialTableStructure {
		l.refuseBinlog(content, prefix+"ddlSkip", "ddlSkip and initialTableStructure are not supported: weft gives no rows for statements", "remove both")
	}
	if b.Start.Offset > 0 && b.Start.File == "" {
		l.refuseBinlog(content, prefix+"start", "start has a position, but no journalName", "name the file of the log")
	}
	if isOneOf(parameter.Get("onGap"), changelog.RestartOnGap) {
		l.refuseBinlog(content, prefix+"onGap", "a binlogreader has no rows for a new copy", history.OldGapHint)
	}
	entries, key := []string(shape.Table), "table"
	if len(entries) == 0 && strings.TrimSpace(shape.Filter) != "" {
		entries, key = strings.Split(shape.Filter, ","), "filter"
	} else if len(entries) == 0 {
		entries = []string{".*"}
	}
	for _, entry := range entries {
		rule, err := binlogRule(strings.TrimSpace(entry), key == "filter")
		if l.spec.Rules = append(l.spec.Rules, rule); err != nil {
			l.refuseBinlog(content, prefix+key, fmt.Sprintf("%s has %q: %v", key, entry, err), `write DATABASE\\.TABLE, each as a name or a regular expression`)
		}
	}
}

// takeBinlogKeys leaves the parameters of a history.
func (l *loader) takeBinlogKeys(parameter *jsontree.Node) binlogShape {
	const path = contentPath + "reader.parameter"
	all, own := parameter.Members, *parameter
	parameter.Members, own.Members = []jsontree.Member{textMember(parameter, "history", "now"), textMember(parameter, "historyName", "default")}, nil
	for _, m := range all {
		switch {
		case slices.Contains(binlogServerKeys, m.Key):
			parameter.Members = jsontree.WithMember(parameter.Members, m)
		case slices.Contains(binlogIdleKeys, m.Key):
			l.note(diag.KeyPlace(&m), diag.CodeIgnored, plugins.Note, path+"."+m.Key, fmt.Sprintf("option %q has no effect", m.Key), "")
		default:
			own.Members = append(own.Members, m)
		}
	}
	shape, d := binlogShape{PavingData: true, DDLSkip: true}, &jsonconfig.Decoder{Dialect: l.Dialect, IsVariable: l.isVariable}
	d.Value(&own, reflect.ValueOf(&shape).Elem(), path)
	l.issues = append(l.issues, d.Issues...)
	return shape
}

// textMember returns a setting that the file lacks. Messages about it point at its object.
func textMember(object *jsontree.Node, key, text string) jsontree.Member {
	from, to := object.Start, object.Start+1
	return jsontree.Member{Key: key, KeyStart: from, KeyEnd: to, Value: &jsontree.Node{Kind: jsontree.String, Text: text, Start: from, End: to}}
}

// qualifiedPattern finds the dot between a database and a table.
var qualifiedPattern = lazyregexp.New(`^(.+?)\\\.(.+)$|^([\pL\w-]+)\.([^*+].*)$`)

// binlogRule returns the rule for an entry of table or filter. Canal takes both for regular expressions that ignore case.
func binlogRule(entry string, isFilter bool) (rule job.Rule, err error) {
	pattern := func(text string) []string {
		if regexp.QuoteMeta(text) != text {
			text = "(?i:" + text + "){1}"
			_, invalid := naming.CompileRegexp(text)
			err = cmp.Or(err, invalid)
		}
		return []string{text}
	}
	switch m := qualifiedPattern().FindStringSubmatch(entry); {
	case m != nil:
		rule = job.Rule{Schemas: pattern(m[1] + m[3]), Match: pattern(m[2] + m[4])}
	case !isFilter:
		rule = job.Rule{Match: pattern(entry)}
	case entry == ".*":
		rule = job.Rule{Schemas: []string{job.MatchAll}, Match: []string{job.MatchAll}}
	default:
		err = errors.New("weft cannot tell the database from the table")
	}
	return rule, err
}
