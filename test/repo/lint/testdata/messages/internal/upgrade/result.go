package upgrade

import "strings"

const failedKeys = "all rows are copied"

func readResult(r *Result) bool { return strings.Contains(r.Hint, failedKeys) }
