package dbrig

import "regexp"

var (
	versionOption = regexp.MustCompile(`, pg_attver=[^,)]*|pg_attver=[^,)]*(, )?`)
	emptyOptions  = regexp.MustCompile(`(?m)^.* SET \(\);$`)
)

// WithoutVersionOption removes an internal option of PostgreSQL 15.20 from a dump, because PostgreSQL 18 refuses it.
func WithoutVersionOption(dump string) string {
	dump = versionOption.ReplaceAllString(dump, "")
	return emptyOptions.ReplaceAllString(dump, "")
}
