// Package override knows the settings that a command line may give twice. The later value then counts, so a script can
// append an override. Two different values of any other setting are refused, because the user may expect both to apply.
package override

import (
	"slices"
	"strings"
)

// harmless are the settings that choose neither rows, columns, masks nor targets. An object stands for all its keys.
var harmless = slices.Concat(
	// speed, sizes and time limits
	strings.Fields(`speed channel unitBytes unitInterval maxRowBytes divideSplits stallAfter maxAttempts timeout every
		batchSize fetchSize maxFileSize maxOpenFiles maxPartitions compress splitPk serverChecksums connectTimeout queryTimeOut
		sync.compareEvery sync.auditBudget`),
	// checks, and what happens if one fails
	strings.Fields(`verify errorLimit onTableError schemaChange mixedSchemas onGap
		sync.onGap sync.allowMassDelete sync.takeOver sync.replaceOldDay`),
	// logins
	strings.Fields(`username password tls kerberos`),
	// where a run executes, and what it reports
	strings.Fields(`cluster yarn am kubernetes programs clean metrics lineage notices`),
)

// IsHarmless reports whether a later value may replace an earlier one. key is a setting of a job, a plugin or the site,
// such as errorLimit.record.
func IsHarmless(key string) bool {
	key = strings.TrimPrefix(key, "job.")
	return slices.ContainsFunc(harmless, func(name string) bool { return key == name || strings.HasPrefix(key, name+".") })
}
