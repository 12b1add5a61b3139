package secrettext

import (
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestPasswordInOracleURL(t *testing.T) {
	for written, password := range map[string]string{"tiger": "tiger", "ti/g'er": "ti/g'er", `"ti@g er"`: "ti@g er"} {
		url := "jdbc:oracle:thin:scott/" + written + "@//db:1521/shop"
		if !IsSecret("url", url) || !slices.Equal(Parts(url), []string{password}) {
			t.Errorf("%s: secret %t, scrubbed %q", url, IsSecret("url", url), Parts(url))
		}
		for _, line := range []string{url, strconv.Quote(url)} {
			if got := MaskLine(line); strings.Contains(got, "ti") || strings.Contains(got, "er") || !strings.Contains(got, "@//db:1521/shop") {
				t.Errorf("%s is shown as %s", line, got)
			}
		}
	}
	if IsSecret("url", "jdbc:oracle:thin:@//db:1521/shop") || IsSecret("url", "jdbc:oracle:thin:/@alias") {
		t.Error("a URL without a password counts as a secret")
	}
}

func TestPasswordInSQLServerURL(t *testing.T) {
	for written, password := range map[string]string{";password={one;two}": "one;two", "; Password = one two": "one two",
		";password=one&two": "one&two", `;password=one"two`: `one"two`, ";trustStorePassword=one": "one"} {
		url := "jdbc:sqlserver://db" + written + ";databaseName=shop"
		if !IsSecret("url", url) || !slices.Contains(Parts(url), password) {
			t.Errorf("%s: secret %t, scrubbed %q", url, IsSecret("url", url), Parts(url))
		}
		for _, line := range []string{url, strconv.Quote(url)} {
			if got := MaskLine(line); strings.Contains(got, "one") || strings.Contains(got, "two") || !strings.Contains(got, ";databaseName=shop") {
				t.Errorf("%s is shown as %s", line, got)
			}
		}
	}
}

func TestMaskLine(t *testing.T) {
	for in, want := range map[string]string{
		`"password": "a\"b", "x": 1`:           `"password": "******", "x": 1`,
		`"dbPasswd":"x"`:                       `"dbPasswd":"******"`,
		`password=abc&x=1`:                     `password=******&x=1`,
		`"password": "${env:X}"`:               `"password": "${env:X}"`,
		`"password": "${secret:shop.pw}"`:      `"password": "${secret:shop.pw}"`,
		`"url": "ftp://u:geheim@h/"`:           `"url": "ftp://u:******@h/"`,
		`'accessKey': 'AKIA'`:                  `'accessKey': '******'`,
		`password: bare, x`:                    `password: ******, x`,
		`"password": "not closed`:              `"password": "******"`,
		`"table": "t", "where": "a = 'b:c@d'"`: `"table": "t", "where": "a = 'b:c@d'"`,
	} {
		if got := MaskLine(in); got != want {
			t.Errorf("maskLine(%s) = %s, want %s", in, got, want)
		}
	}
}
