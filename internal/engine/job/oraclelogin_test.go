package job

import (
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestPasswordInOracleURL(t *testing.T) {
	for written, password := range map[string]string{"tiger": "tiger", "ti/g'er": "ti/g'er", `"ti@g er"`: "ti@g er"} {
		url := "jdbc:oracle:thin:scott/" + written + "@//db:1521/shop"
		if !isSecret("url", url) || !slices.Equal(secretParts(url), []string{password}) {
			t.Errorf("%s: secret %t, scrubbed %q", url, isSecret("url", url), secretParts(url))
		}
		for _, line := range []string{url, strconv.Quote(url)} {
			if got := maskLine(line); strings.Contains(got, "ti") || strings.Contains(got, "er") || !strings.Contains(got, "@//db:1521/shop") {
				t.Errorf("%s is shown as %s", line, got)
			}
		}
	}
	if isSecret("url", "jdbc:oracle:thin:@//db:1521/shop") || isSecret("url", "jdbc:oracle:thin:/@alias") {
		t.Error("a URL without a password counts as a secret")
	}
}
