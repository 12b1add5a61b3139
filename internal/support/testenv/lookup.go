package testenv

import "strings"

// Lookup returns what os.LookupEnv would be in a process with the given pairs of NAME=value.
func Lookup(environ []string) func(name string) (string, bool) {
	return func(name string) (string, bool) {
		for _, pair := range environ {
			if value, ok := strings.CutPrefix(pair, name+"="); ok {
				return value, true
			}
		}
		return "", false
	}
}
