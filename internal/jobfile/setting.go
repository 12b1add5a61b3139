package jobfile

import (
	"fmt"
	"reflect"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/jobfile/jsonconfig"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

// nativeSetting holds the keys of job.setting that all dialects accept. weft's own keys are
// named as in Setting.
type nativeSetting struct {
	Speed        nativeSpeed          `json:"speed" doc:"How fast the job runs."`
	ErrorLimit   *errorLimitShape     `json:"errorLimit" doc:"How many dirty rows the run tolerates. Without it a native job tolerates none. A key that it lacks is no limit."`
	UnitBytes    *int64               `json:"unitBytes" level:"advanced" range:"1,1125899906842624" doc:"A unit is sealed at this size in bytes. In a database a unit is one transaction."`
	UnitInterval *jsonconfig.Duration `json:"unitInterval" level:"advanced" doc:"A unit is also sealed at this age. At least 1s."`
	MaxRowBytes  *int                 `json:"maxRowBytes" level:"advanced" range:"1024,1073741824" doc:"The size of the largest row in bytes. Larger rows are dirty."`
	Verify       *job.Verify          `json:"verify" values:"off,count,checksum" doc:"count compares the numbers of rows. checksum also reads the target back and compares it."`
	Consistency  *plugins.Consistency `json:"consistency" values:"auto,split,snapshot,none" doc:"auto reads each table as of one moment, and all tables as of the same one if that needs no lock. snapshot insists on that. split and none give the moment up for speed."`
	OnLoss       *job.SnapshotLoss    `json:"onSnapshotLoss" level:"advanced" values:"fail,degrade" doc:"What happens when the snapshot is lost: the run fails, or reads the rest with the consistency split."`
	OnTableError *job.TableError      `json:"onTableError" level:"advanced" values:"continue,stop" default:"continue" doc:"What a job with many tables does when one has failed: it moves the others, or begins no further one."`
	NewFiles     *bool                `json:"newFiles" level:"advanced" doc:"Reads only the files that the target has not got. Its ledger lists the loaded ones."`
	LoadedFiles  *string              `json:"loadedFiles" level:"advanced" values:"refuse,skip,reload,replace" default:"refuse" doc:"What newFiles does with a loaded file that has changed or moved, or whose target was emptied."`
	MinFileAge   *jsonconfig.Duration `json:"minFileAge" level:"advanced" doc:"With newFiles, a file waits until it has not been written for this time, such as 10m. Default: it waits only while it grows."`
	CurrentRows  *bool                `json:"currentRows" level:"advanced" doc:"The source is a mergeable history, of which only the current rows are read."`
	LocalLedger  *bool                `json:"allowLocalLedger" level:"advanced" doc:"The state folder keeps the ledger if the account may not keep it in the target. All runs of the job then need that folder. Without this setting, the first append that needs a ledger asks."`
	MergeKeys    *bool                `json:"mergeDuplicateKeys" level:"advanced" doc:"An upsert keeps any one of several rows with the same key. Without this setting, weft searches a source without a matching unique key for such rows, and refuses the run if it finds some."`
	Rebuild      []string             `json:"rebuild" level:"advanced" doc:"The tables that a sync or a replacing copy builds anew from their source; * for all."`
	Prune        *bool                `json:"prune" level:"advanced" doc:"Drops the tables and columns that weft has created, and that the source has lost."`
	RequireEmpty *bool                `json:"requireEmptyTarget" level:"advanced" doc:"The run fails before it writes if its target has rows. With many tables that holds for each. An incremental job needs an empty target only while it has no position and no startLocation."`
	ReadAt       *string              `json:"readAt" level:"advanced" doc:"When the rows were read from their first source, such as 2026-03-01T02:00:00Z. The run is refused if a later load has overwritten the target. weft dirty --replay sets it."`
	Limit        *int64               `json:"limit" level:"advanced" range:"1,1125899906842624" doc:"A trial reads only so many rows of each table, in one slot. Default: all."`
	Subset       *job.Subset          `json:"subset" level:"advanced" doc:"Copies some rows of one table, their children by foreign keys, and the parents that these need."`
	Every        *jsonconfig.Duration `json:"every" level:"advanced" doc:"Repeats a sync or an incremental job at this interval, such as 15m, until the run is killed. Default: the job runs once."`
	DivideSplits *bool                `json:"divideSplits" level:"advanced" default:"true" doc:"Idle slots take over parts of splits that would end much later than the others."`
	StallAfter   *jsonconfig.Duration `json:"stallAfter" level:"advanced" doc:"A split that makes no progress for this time is started again. At least 1s."`
	MaxAttempts  *int                 `json:"maxAttempts" level:"advanced" range:"1,1000" doc:"The run fails when one split has failed this often."`
	Zone         *string              `json:"timezone" doc:"The time zone, such as Asia/Shanghai, in which points in time are written as text, and from which Parquet's INT96 is converted to UTC. In FlinkX and DataX jobs the default is GMT+8."`
	SessionZone  *string              `json:"sessionTimezone" level:"advanced" doc:"The time zone of the sessions in MySQL and PostgreSQL: server, an offset such as +08:00, or a name. It holds for the SQL of the job, and for views, defaults and triggers. It changes no instant. Default: UTC."`
	YARN         job.YARN             `json:"yarn" doc:"How the job runs on a cluster. weft run ignores it."`
	AM           job.AM               `json:"am" level:"advanced" doc:"How the ApplicationMaster works."`
	Timeout      job.Timeout          `json:"timeout" level:"advanced" doc:"Time limits."`
	Dirty        dirtyShape           `json:"dirty" level:"advanced" doc:"The Hive table that gets the dirty rows at the end of a run. The run folder always has them too."`

	Notices map[string]job.Receiver `json:"notices" level:"advanced" doc:"The receivers of notices about this job, by name, beside those of the site file. Each has format and url, and may have secret, on and repeat. Mail also has from, to, username and tls."`
}

type nativeSpeed struct {
	Channel *int   `json:"channel" range:"1,10000" doc:"The number of slots that move rows at the same time."`
	Bytes   *int64 `json:"bytes" weft:"alias=byte" doc:"The most bytes per second of the whole job. Default: no limit."`
	Record  *int64 `json:"record" doc:"The most rows per second of the whole job. Default: no limit."`
}

// oldSetting adds the keys of FlinkX and DataX.
type oldSetting struct {
	Speed oldSpeed `json:"speed" doc:"How fast the job runs."`
	nativeSetting
	Restore    oldRestore `json:"restore" level:"old" doc:"FlinkX's settings for resuming. Every run of weft can be resumed."`
	Restart    oldRestart `json:"restart" level:"old" doc:"FlinkX's settings for retries."`
	Log        any        `json:"log" weft:"ignored" doc:"weft logs to standard error, and in containers to their logs"`
	Metric     any        `json:"metricPluginConf" weft:"ignored" doc:"metrics are in the result and on the pages of the ApplicationMaster"`
	Test       any        `json:"test" level:"old" doc:"Failures that FlinkX injects. weft injects none."`
	DryRun     bool       `json:"dryRun" level:"old" doc:"Refused if it is true. Use weft check --connect."`
	KeyVersion any        `json:"keyVersion" level:"old" doc:"Refused, because weft cannot decrypt DataX's encrypted values."`
}

type oldSpeed struct {
	nativeSpeed
	ReaderChannel int `json:"readerChannel" level:"old" doc:"Raises channel to this number."`
	WriterChannel int `json:"writerChannel" level:"old" doc:"Raises channel to this number."`
	Rebalance     any `json:"rebalance" weft:"ignored" doc:"idle slots always take the next split"`
	Throttle      any `json:"throttle" weft:"ignored" doc:"see speed.byte and speed.record"`
}

type oldRestore struct {
	IsRestore    *bool  `json:"isRestore" level:"old" doc:"Changes nothing: every run can be resumed."`
	IsStream     bool   `json:"isStream" level:"old" doc:"Changes nothing: the job ends when its reader has read all rows."`
	Column       string `json:"restoreColumnName" level:"old" doc:"Changes nothing: weft orders the rows by the table's key."`
	ColumnIndex  any    `json:"restoreColumnIndex" weft:"ignored" doc:"weft resumes runs without it"`
	ColumnType   any    `json:"restoreColumnType" weft:"ignored" doc:"weft resumes runs without it"`
	MaxRowNumber any    `json:"maxRowNumForCheckpoint" weft:"ignored" doc:"unitBytes and unitInterval decide when a checkpoint is taken"`
}

type oldRestart struct {
	Strategy        any  `json:"strategy" weft:"ignored" doc:"failed splits are tried again, up to restartAttempts times"`
	Attempts        *int `json:"restartAttempts" level:"old" doc:"FlinkX's name for maxAttempts."`
	DelayInterval   any  `json:"delayInterval" weft:"ignored" doc:"the delay starts at half a second and grows"`
	FailureRate     any  `json:"failureRate" weft:"ignored" doc:"restartAttempts limits the attempts of each split"`
	FailureInterval any  `json:"failureInterval" weft:"ignored" doc:"restartAttempts limits the attempts of each split"`
}

const settingPath = "job.setting"

const maxLimit = 1 << 50

// setting fills in the spec's Setting: weft's defaults, the site's, the job's,
// and what environment and command line override. zone is the result of commonZone.
func (l *loader) setting(n *jsontree.Node, zone string) {
	s := &l.spec.Setting
	*s = l.Site.Defaults(l.Dialect)
	if zone != "" && l.mayDerive("job.timezone", n, "timezone") {
		s.Zone = zone
	}
	if n == nil || n.Kind == jsontree.Null {
		n = &jsontree.Node{Kind: jsontree.Object}
	}
	shape := &oldSetting{}
	shape.YARN, shape.AM, shape.Timeout, shape.Dirty.DirtyTable = s.YARN, s.AM, s.Timeout, s.Dirty.DirtyTable
	d := &jsonconfig.Decoder{Dialect: l.Dialect, Prefix: settingPath + ".", IsVariable: l.isVariable}
	if l.Dialect == plugins.DialectNative {
		d.Value(n, reflect.ValueOf(&shape.nativeSetting).Elem(), "")
		shape.Speed.nativeSpeed = shape.nativeSetting.Speed
	} else {
		d.Value(n, reflect.ValueOf(shape).Elem(), "")
	}
	l.issues = append(l.issues, d.Issues...)
	l.speed(n, &shape.Speed)
	l.ownKeys(&shape.nativeSetting)
	if rows := shape.Limit; rows != nil && (*rows < 1 || *rows > maxLimit) {
		l.failAt(n, "limit", diag.CodeValue, fmt.Sprintf("limit is %d: must be 1 to %d", *rows, int64(maxLimit)), "leave it out to read all rows")
	}
	if text := shape.ReadAt; text != nil {
		var err error
		if s.ReadAt, err = time.Parse(time.RFC3339, *text); err != nil {
			l.failAt(n, "readAt", diag.CodeValue, fmt.Sprintf("readAt is %q: must be a time with its zone", *text), "write it as 2026-03-01T02:00:00Z")
		}
	}
	l.oldKeys(n, shape)
	l.dirty(n, &shape.Dirty)
	l.notices(shape.Notices)
	s.ErrorLimit = l.errorLimit(n.Get("errorLimit"), shape.ErrorLimit)
	l.checkFinalKeys(n)
	l.Site.Override(s)
	l.checkSetting(n)
}

// notices keeps the receivers without mistakes. An error shows no line of the file, because that may have a secret URL.
func (l *loader) notices(receivers map[string]job.Receiver) {
	for _, r := range job.ReceiversOf(nil, receivers) {
		if err := r.Check(); err != nil {
			l.fail(diag.NoPlace, diag.CodeValue, settingPath+".notices."+r.Name, fmt.Sprintf("notices.%s: %s", r.Name, err), "")
			delete(receivers, r.Name)
		}
	}
	l.spec.Notices = receivers
}

func (l *loader) speed(n *jsontree.Node, speed *oldSpeed) {
	s := &l.spec.Setting
	if speed.Channel != nil {
		s.Channel = *speed.Channel
	}
	if sides := max(speed.ReaderChannel, speed.WriterChannel); sides > max(s.Channel, 0) && l.mayDerive("job.channel", n, "speed") {
		s.Channel = sides
	}
	if speed.Bytes != nil {
		s.BytesPerSecond = max(*speed.Bytes, 0)
	}
	if speed.Record != nil {
		s.RowsPerSecond = max(*speed.Record, 0)
	}
	if l.Dialect == plugins.DialectDataX {
		l.dataxSpeed(n, speed.Channel != nil)
	}
}

func (l *loader) ownKeys(shape *nativeSetting) {
	s := &l.spec.Setting
	set(&s.UnitBytes, shape.UnitBytes)
	set(&s.UnitInterval, shape.UnitInterval)
	set(&s.MaxRowBytes, shape.MaxRowBytes)
	set(&s.Verify, shape.Verify)
	set(&s.Consistency, shape.Consistency)
	set(&s.OnSnapshotLoss, shape.OnLoss)
	set(&s.OnTableError, shape.OnTableError)
	set(&s.NewFiles, shape.NewFiles)
	set(&s.LoadedFiles, shape.LoadedFiles)
	set(&s.MinFileAge, shape.MinFileAge)
	set(&s.CurrentRows, shape.CurrentRows)
	set(&s.MergeDuplicateKeys, shape.MergeKeys)
	set(&s.AllowLocalLedger, shape.LocalLedger)
	s.Rebuild, s.Subset = shape.Rebuild, shape.Subset
	set(&s.Prune, shape.Prune)
	set(&s.RequireEmptyTarget, shape.RequireEmpty)
	set(&s.Limit, shape.Limit)
	s.KeepSplits = shape.DivideSplits != nil && !*shape.DivideSplits || s.Limit > 0
	set(&s.Every, shape.Every)
	set(&s.StallAfter, shape.StallAfter)
	set(&s.MaxAttempts, shape.MaxAttempts)
	if l.Dialect == plugins.DialectNative || shape.Zone != nil && *shape.Zone != "" {
		set(&s.Zone, shape.Zone)
	}
	set(&s.SessionZone, shape.SessionZone)
	s.YARN, s.AM, s.Timeout = shape.YARN, shape.AM, shape.Timeout
}

func set[T any](to *T, from *T) {
	if from != nil {
		*to = *from
	}
}

// oldKeys applies or reports the settings of FlinkX and DataX.
func (l *loader) oldKeys(n *jsontree.Node, shape *oldSetting) {
	if shape.Restart.Attempts != nil && l.mayDerive("job.maxAttempts", n, "restart.restartAttempts") {
		l.spec.Setting.MaxAttempts = max(1, *shape.Restart.Attempts)
	}
	if shape.Restore.IsStream {
		l.noteAt(n, "restore.isStream", "the job ends when its reader has read all rows")
	}
	if on := shape.Restore.IsRestore; on != nil && !*on {
		l.noteAt(n, "restore.isRestore", "every run can be resumed")
	}
	if shape.Restore.Column != "" {
		l.noteAt(n, "restore.restoreColumnName", "weft orders the rows by the table's key")
	}
	if shape.Test != nil {
		l.noteAt(n, "test", "weft does not inject failures")
	}
	if shape.DryRun {
		l.failAt(n, "dryRun", diag.CodeUnsupported, "dryRun asks not to run the job", "use `weft check --connect`")
	}
	if shape.KeyVersion != nil {
		l.failAt(n, "keyVersion", diag.CodeUnsupported, "weft cannot decrypt DataX's encrypted values", "use ${env:NAME} or file:/path for secrets")
	}
}

// mayDerive reports whether the FlinkX or DataX setting at path may change a site key. It warns
// if the key is final.
func (l *loader) mayDerive(key string, n *jsontree.Node, path string) bool {
	file, final := l.Site.FinalKeys()[key]
	if final {
		at, _ := n.Nearest(path)
		l.note(diag.Begin(at), diag.CodeIgnored, plugins.Warn, settingPath+"."+path, fmt.Sprintf("%s cannot change %s, which is final in %s", jsonconfig.KeyName(path), key, file), "")
	}
	return !final
}

func (l *loader) noteAt(n *jsontree.Node, path, text string) {
	if found := n.At(path); found != nil {
		l.note(diag.Begin(found), diag.CodeIgnored, plugins.Note, settingPath+"."+path, fmt.Sprintf("%s has no effect: %s", jsonconfig.KeyName(path), text), "")
	}
}

func (l *loader) failAt(n *jsontree.Node, path, code, text, hint string) {
	at := diag.NoPlace
	if found := n.At(path); found != nil {
		at = diag.Whole(found)
	}
	l.fail(at, code, settingPath+"."+path, text, hint)
}

// checkSetting refuses values out of range, wherever they come from.
func (l *loader) checkSetting(n *jsontree.Node) {
	for _, problem := range l.spec.Setting.Problems() {
		l.failAt(n, problem.Path, diag.CodeValue, problem.Text, "")
	}
}

// errorLimitShape is errorLimit in a job file. Absent keys are nil.
type errorLimitShape struct {
	Record     *int64   `json:"record" doc:"The most dirty rows."`
	Percentage *float64 `json:"percentage" range:",100" doc:"The largest share of dirty rows among the rows read, in percent. In DataX jobs it is a fraction from 0 to 1."`
}

// errorLimit works out the effective limit. The three dialects differ in
// every point:
//
//	                       FlinkX            DataX                native
//	no block               0 rows, 0 %       no limit             0 rows
//	key absent in a block  no limit          no limit             no limit
//	percentage is          percent           a fraction           percent
//	both given             either trips      record only          either trips
//
// FlinkX: ErrorLimitConfig; DataX: ErrorRecordChecker.
func (l *loader) errorLimit(n *jsontree.Node, shape *errorLimitShape) job.ErrorLimit {
	limit := job.ErrorLimit{Record: -1, Percentage: -1, Dialect: l.Dialect}
	if n == nil || shape == nil {
		switch l.Dialect {
		case plugins.DialectFlinkX:
			limit.Record, limit.Percentage = 0, 0
		case plugins.DialectNative:
			limit.Record = 0
		}
		return limit
	}
	if shape.Record != nil && *shape.Record >= 0 {
		limit.Record = *shape.Record
	}
	if shape.Percentage != nil && *shape.Percentage >= 0 {
		limit.Percentage = *shape.Percentage
	}
	if l.Dialect == plugins.DialectDataX {
		return l.dataxLimit(n, limit)
	}
	if limit.Percentage > 100 {
		l.fail(diag.Whole(n.Get("percentage")), diag.CodeValue, settingPath+".errorLimit.percentage",
			fmt.Sprintf("errorLimit.percentage is %v, above 100", limit.Percentage), "0 to 100")
	}
	return limit
}

// checkFinalKeys refuses settings of a job that a site file declares final.
func (l *loader) checkFinalKeys(n *jsontree.Node) {
	for key, file := range l.Site.FinalKeys() {
		path := key
		if rest, ok := strings.CutPrefix(key, "job."); ok {
			path = rest
			if rest == "channel" {
				path = "speed.channel"
			}
		}
		if found := n.At(path); found != nil {
			l.fail(diag.Whole(found), diag.CodeSiteFinal, settingPath+"."+path, key+" is final in "+file+" and cannot be set by a job", "remove it")
		}
	}
}
