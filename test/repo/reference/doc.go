// Package reference helps the tests that write the pages of docs/reference. Such a test stands beside the code that
// its page describes, and fails if the page is stale. make generate runs these tests with WEFT_REWRITE=1, and then
// they write their pages.
//
//	commands.md     client/cli
//	settings.md     test/repo/settings
//	targets.md      test/repo/settings
//	codes.md        internal/run/errcode
//	differences.md  internal/jobfile
//	metrics.md      client/internal/backend/monitor
//	output-keys.md  client/internal/outputkeys
package reference

//go:generate env WEFT_REWRITE=1 go test -count=1 -run TestReference ../../../client/internal/outputkeys ../settings ../../../client/cli ../../../internal/run/errcode ../../../internal/jobfile ../../../client/internal/backend/monitor
