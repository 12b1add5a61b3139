package client

import "github.com/weft-hadoop/weft/client/internal/jobedit"

// Key returns the columns in a [Draft.KeySetting], as it holds for the tables of a rule. The rule -1 is the job.
func (t *JobText) Key(rule int, setting string) (columns []string) {
	return jobedit.Key(&t.text, rule, setting)
}

// SetKey changes what Key returns.
func (t *JobText) SetKey(rule int, setting string, columns []string) error {
	return exported(jobedit.SetKey(&t.text, rule, setting, columns))
}

// FieldType returns the type that a rule or the job gives a column of a file; "" if weft infers it. The rule -1 is the job.
func (t *JobText) FieldType(rule int, column string) string {
	return jobedit.FieldType(&t.text, rule, column)
}

// SetFieldType changes what FieldType returns.
func (t *JobText) SetFieldType(rule int, column, name string) (err error) {
	return exported(jobedit.SetFieldType(&t.text, rule, column, name))
}

// Growth returns the column by which the tables of a rule are read incrementally, or "". The rule -1 is the job.
func (t *JobText) Growth(rule int) string { return jobedit.Growth(&t.text, rule) }

// SetGrowth makes the tables of a rule incremental, or full if column is empty. The rule -1 is the job.
func (t *JobText) SetGrowth(rule int, column string) error {
	return exported(jobedit.SetGrowth(&t.text, rule, column))
}

// IsIncremental reports whether the job reads some table by a column that grows.
func (t *JobText) IsIncremental() bool { return jobedit.IsIncremental(&t.text) }

// ReaderSetting returns a setting of the reader as it holds for the tables of a rule.
func (t *JobText) ReaderSetting(rule int, key string) string {
	return jobedit.ReaderSetting(&t.text, rule, key)
}

// SetReaderSetting gives the tables of a rule a setting of their own. An empty value removes it.
func (t *JobText) SetReaderSetting(rule int, key, value string) error {
	return exported(jobedit.SetReaderSetting(&t.text, rule, key, value))
}

// The ways in which a sync finds the changes of a table. Any other way is the name of a column that grows.
const (
	WayCompare = "compare"
	WayLog     = "log"
)

// SyncPath returns a path in the writer's settings of a sync.
func SyncPath(steps ...any) JobPath { return JobPath(jobedit.SyncPath(steps...)) }

// Way returns how a sync finds the changes of a table. names are its names, and growing its columns that may grow.
func (t *JobText) Way(names, growing []string) string {
	return jobedit.Way(&t.text, names, growing)
}

// SetWay says how a sync finds the changes of one table. With its first column a job also gets a daily comparison,
// which finds the deleted rows.
func (t *JobText) SetWay(table, way string) error {
	return exported(jobedit.SetWay(&t.text, table, way))
}

// UsesLog reports whether a sync takes the changes of some table from the log of its source.
func (t *JobText) UsesLog() bool { return jobedit.UsesLog(&t.text) }

// SetUsesLog lets a sync take the changes of its tables from the log. Tables that have a way of their own keep it.
// With false, no table uses the log.
func (t *JobText) SetUsesLog(uses bool) error {
	return exported(jobedit.SetUsesLog(&t.text, uses))
}
