package jobsetting

import "strings"

// This file knows the settings and flags that a command line may give twice. The later value then counts, so a
// script can append an override. Two different values of any other are refused, because the user may expect both to apply.

// harmless has the settings and the flags that choose neither rows, columns, masks nor targets. A setting that is an object
// stands for all its keys. A flag after a command holds only for that command.
var harmless = []struct {
	settings string
	flags    []string
}{
	{ // what is printed or noted
		flags: []string{"output", "format", "progress", "description", "reason", "head limit", "dirty limit", "diff rows"},
	},
	{ // speed, sizes and times
		settings: `speed channel unitBytes unitInterval maxRowBytes divideSplits stallAfter maxAttempts timeout every
			batchSize fetchSize maxFileSize maxOpenFiles maxPartitions compress splitPk serverChecksums connectTimeout queryTimeOut
			sync.compareEvery sync.auditBudget`,
		flags: []string{"slots", "memory", "wait", "every", "compare-every", "audit-budget", "idle", "proof-age"},
	},
	{ // checks, and what happens if one fails
		settings: `verify errorLimit onTableError schemaChange mixedSchemas onGap
			sync.onGap sync.allowMassDelete sync.takeOver sync.replaceOldDay`,
		flags: []string{"on-gap", "error-limit"},
	},
	{ // logins
		settings: "username password tls kerberos",
		flags:    []string{"principal", "keytab", "proxy-user"},
	},
	{ // where and under which name a run executes, and what it reports
		settings: "cluster yarn am kubernetes programs clean metrics lineage notices",
		flags:    []string{"cluster", "staging", "state-dir", "port", "run-id", "again", "logical-date"},
	},
}

// MayRepeat reports whether a later value may replace an earlier one. key is a setting of a job, a plugin or the site,
// such as errorLimit.record.
func MayRepeat(key string) bool {
	key = strings.TrimPrefix(key, "job.")
	for _, group := range harmless {
		for name := range strings.FieldsSeq(group.settings) {
			if key == name || strings.HasPrefix(key, name+".") {
				return true
			}
		}
	}
	return false
}

// RepeatableFlags returns the flags whose last value counts. One that holds for only one command follows its name, as in "head limit".
func RepeatableFlags() (flags []string) {
	for _, group := range harmless {
		flags = append(flags, group.flags...)
	}
	return flags
}
