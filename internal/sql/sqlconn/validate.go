package sqlconn

import (
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/plugins"
)

// OneOf reports a setting whose value is none of the choices.
func OneOf(key, value string, choices ...string) []plugins.Finding {
	if slices.Contains(choices, value) {
		return nil
	}
	return []plugins.Finding{plugins.Misconfigured(key, fmt.Sprintf("%q is none of %s", value, strings.Join(choices, ", ")), "")}
}

// ValidateSeconds reports a timeout that is out of range.
func ValidateSeconds(key string, value int) []plugins.Finding {
	if value >= 0 && value <= 7*86_400 {
		return nil
	}
	return []plugins.Finding{plugins.Misconfigured(key, fmt.Sprintf("%d is no number of seconds from 0 to 604800", value), "")}
}
