// Package builtjob names the jobs that commands build, and spells their mistakes as flags.
package builtjob

import (
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/transform"
)

// CopyFile is the file name of a copy's job in diagnostics.
const CopyFile = transform.BuiltFilePrefix + "copy"

// SyncFile is the file name of a sync's job in diagnostics.
const SyncFile = transform.BuiltFilePrefix + "sync"

// SqoopFile is the file name of a translated job in diagnostics.
const SqoopFile = transform.BuiltFilePrefix + "sqoop"

// FrontEndOf returns the front end that has built the job with a file name, or remedy.JobFile.
func FrontEndOf(file string) remedy.FrontEnd {
	switch file {
	case CopyFile, SyncFile:
		return remedy.CommandLine
	case SqoopFile:
		return remedy.Sqoop
	}
	return remedy.JobFile
}

// SpellDiagnostics returns diagnostics in the words of the front end of their file. The user has never seen a job that
// a command has built, so the flag that gives a setting takes the place of its line.
func SpellDiagnostics(list []diag.Diagnostic) []diag.Diagnostic {
	list = slices.Clone(list)
	for i := range list {
		d := &list[i]
		front := FrontEndOf(d.File)
		d.Hint, d.Advice = front.Respell(d.Hint, d.Advice)
		if front.HasFile() {
			continue
		}
		d.File, d.Line, d.Column, d.Source, d.Mark, d.MarkLength = "", 0, 0, "", 0, 0
		if r, ok := settingAt(d.Key); ok {
			d.File = front.Words(r)
		}
	}
	return list
}

// settingAt returns the remedy that changes the setting at a path of a job file.
func settingAt(path string) (remedy.Remedy, bool) {
	path = strings.TrimPrefix(strings.TrimPrefix(path, "job."), "content[0].")
	part, key, _ := strings.Cut(path, ".")
	return remedy.OfKey(part, strings.TrimPrefix(key, "parameter."))
}
