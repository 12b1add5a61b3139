package sample

import "strings"

func readReleased(r *Result) bool { return strings.Contains(r.Cause, failedKeys) }
