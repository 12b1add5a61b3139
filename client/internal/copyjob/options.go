package copyjob

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/builtjob"
	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/plugins"
)

// Options describe a copy; see client.CopyOptions.
type Options struct {
	Source, Target            string
	MoreSources               []string
	Name                      string
	Tables, Exclude           []string
	Schemas                   []string
	As                        string
	Merge                     bool
	Mode                      plugins.LoadMode
	Key                       []string
	Deletes, DeletedColumn    string
	AllowMassDelete, TakeOver bool
	ReplaceOldDay             bool
	KeepDays                  int
	By                        []string
	LookBack, CompareEvery    string
	AuditBudget               float64
	History                   string
	NewFiles                  bool
	Current                   bool
	OnGap                     string
	Every                     string
	Partition                 []string
	Format                    string
	With                      []string
	SingleFile, Nested        bool
	EscapeFormulas            bool
	Types                     []string
	Query                     string
	Where                     string
	TableWhere                []string
	Subset                    string
	SubsetRows                int64
	SubsetWhole               []string
	SubsetChildren            []string
	Incremental, After        string
	Drop, Mask, Columns       []string
	Keep, Rename              []string
	SnakeCase                 bool
	MaskKey                   string
	Pseudonyms                int
	HMACKeys                  []string
	Reader, Writer, Setting   []string
	Files                     map[string]string
	SkipExisting, SchemaOnly  bool
	DataOnly                  bool
	Slots                     int
	Backend                   operation.Backend
	Params                    map[string]string
}

// Job is the job of a copy; see client.Copy.
type Job struct {
	Name          string
	Text          []byte
	Passwords     []connect.Password
	HasPseudonyms bool
}

// FileName returns builtjob.CopyFile, or its counterpart for a sync.
func (o Options) FileName() string {
	if o.Mode == plugins.LoadSync {
		return builtjob.SyncFile
	}
	return builtjob.CopyFile
}

// connectionSettings begin the settings of a side that say how to reach its server.
var connectionSettings = []string{"username", "password", "tls", "ssh", "connectTimeOut"}

// Reversed returns the options of the sync by log from the target of a sync back into its source.
func (o Options) Reversed() Options {
	ofConnection := func(settings []string) []string {
		return slices.DeleteFunc(slices.Clone(settings), func(setting string) bool {
			return !slices.ContainsFunc(connectionSettings, func(key string) bool { return strings.HasPrefix(setting, key) })
		})
	}
	var with []string
	if !o.DataOnly {
		with = wholeParts(append(slices.Clone(o.With), "schema"))
	}
	return Options{Source: o.Target, Target: o.Source, Mode: plugins.LoadSync, By: []string{"log"}, With: with, DataOnly: o.DataOnly, Params: o.Params,
		Tables: o.Tables, Exclude: o.Exclude, Schemas: o.Schemas, Reader: ofConnection(o.Writer), Writer: ofConnection(o.Reader),
		Setting: slices.DeleteFunc(slices.Clone(o.Setting), func(setting string) bool {
			return !strings.HasPrefix(setting, "timezone=") && !strings.HasPrefix(setting, jobsetting.SessionZoneKey+"=")
		})}
}
