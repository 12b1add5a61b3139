package job

import (
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestPasswordInSQLServerURL(t *testing.T) {
	for written, password := range map[string]string{";password={one;two}": "one;two", "; Password = one two": "one two",
		";password=one&two": "one&two", `;password=one"two`: `one"two`, ";trustStorePassword=one": "one"} {
		url := "jdbc:sqlserver://db" + written + ";databaseName=shop"
		if !isSecret("url", url) || !slices.Contains(secretParts(url), password) {
			t.Errorf("%s: secret %t, scrubbed %q", url, isSecret("url", url), secretParts(url))
		}
		for _, line := range []string{url, strconv.Quote(url)} {
			if got := maskLine(line); strings.Contains(got, "one") || strings.Contains(got, "two") || !strings.Contains(got, ";databaseName=shop") {
				t.Errorf("%s is shown as %s", line, got)
			}
		}
	}
}
