package secretmask

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"strings"
	"sync"
	"testing"

	"github.com/weft-hadoop/weft/plugins"
)

// canary has every character that some encoding changes.
const canary = `cänary "x'\ /+@:%1`

func TestEncodedSecretsAreMasked(t *testing.T) {
	var s Masker
	s.Add(canary, "cän", "", "canary-inside-cänary")
	for _, form := range []string{
		canary, fmt.Sprintf("%q", canary), url.QueryEscape(canary), url.PathEscape(canary),
		url.UserPassword("u", canary).String(), strings.ReplaceAll(canary, "'", "''"),
		base64.StdEncoding.EncodeToString([]byte(canary)), base64.RawURLEncoding.EncodeToString([]byte(canary)),
		fmt.Sprintf("%x", canary), "mysql: access denied (" + canary + canary + ")",
	} {
		got := s.Text("before " + form + " after")
		if !strings.Contains(got, plugins.SecretMask) || strings.Contains(got, "nary") {
			t.Errorf("%q became %q", form, got)
		}
	}
	if got := s.Text("nothing to hide"); got != "nothing to hide" {
		t.Errorf("changed to %q", got)
	}
	if got := new(Masker).Text(canary); got != canary {
		t.Errorf("an empty Masker changed it to %q", got)
	}
}

func TestLogIsMasked(t *testing.T) {
	var s Masker
	var out bytes.Buffer
	s.Add("geheim-4711")
	log := slog.New(s.Handler(slog.NewTextHandler(&out, nil))).With("with", "geheim-4711", "group", slog.GroupValue(slog.String("in", "geheim-4711")))
	log.WithGroup("g").Info("message geheim-4711", "text", "geheim-4711", "err", errors.New("denied for geheim-4711"),
		"any", struct{ P string }{"geheim-4711"}, "bytes", []string{"geheim-4711"}, "n", 4711, slog.Group("deep", "x", "geheim-4711"))
	if text := out.String(); strings.Contains(text, "geheim") || !strings.Contains(text, "n=4711") || !strings.Contains(text, "denied for") {
		t.Error(text)
	}
}

func TestWriterIsMasked(t *testing.T) {
	var s Masker
	var out bytes.Buffer
	s.Add("geheim-4711")
	n, err := s.Writer(&out).Write([]byte("a geheim-4711 b\n"))
	if err != nil || n != 16 || out.String() != "a ****** b\n" {
		t.Errorf("%d %v %q", n, err, out.String())
	}
}

func TestManyGoroutines(t *testing.T) {
	var s Masker
	var wg sync.WaitGroup
	for i := range 8 {
		wg.Go(func() {
			secret := fmt.Sprintf("secret-%d-x", i)
			s.Add(secret)
			if got := s.Text(secret); got != plugins.SecretMask {
				t.Errorf("%q", got)
			}
		})
	}
	wg.Wait()
}

func TestWordsOfWeftKeepTheirLetters(t *testing.T) {
	const run = "rows-to-postgresql-20261229-163745.367-agtiu34j"
	for _, c := range []struct{ secret, text, want string }{
		{"postgres", "weft dirty " + run + " as postgres", "weft dirty " + run + " as ******"},
		{"postgres", "postgresql://etl:postgres@db1", "postgresql://etl:******@db1"},
		{"postgresql", "password postgresql", "password ******"},
		{"my postgresql!", "password my postgresql!", "password ******"},
		{"shop", `ALTER PUBLICATION "weft" ADD TABLE "shop"."a", "shop"."shop_b"; shop`, `ALTER PUBLICATION "weft" ADD TABLE "shop"."a", "shop"."shop_b"; ******`},
		{"shop", `{"hint":"ALTER TABLE \"shop\".t OWNER TO shop"}`, `{"hint":"ALTER TABLE \"shop\".t OWNER TO shop"}`},
		{"shop", "GRANT SELECT, DROP ON `shop`.* TO `shop`@`%` IDENTIFIED BY \"shop\"", "GRANT SELECT, DROP ON `shop`.* TO `shop`@`%` IDENTIFIED BY \"******\""},
		{"shop", "GRANT SELECT (user, host) ON mysql.user TO `shop`@`%`; shop", "GRANT SELECT (user, host) ON mysql.user TO `shop`@`%`; ******"},
		{"shop", "ALTER DEFAULT PRIVILEGES FOR ROLE shop IN SCHEMA shop GRANT SELECT ON TABLES TO shop_etl; shop",
			"ALTER DEFAULT PRIVILEGES FOR ROLE shop IN SCHEMA shop GRANT SELECT ON TABLES TO shop_etl; ******"},
		{"hush", "ALTER ROLE etl PASSWORD 'hush'; ALTER ROLE etl SET key TO hush", "ALTER ROLE etl PASSWORD '******'; ALTER ROLE etl SET key TO ******"},
		{"shop", "weft position set <(weft copy mysql://shop@db1:3306/shop/orders postgresql://etl@shop/dwh/shop.orders --save -); shop",
			"weft position set <(weft copy mysql://shop@db1:3306/shop/orders postgresql://etl@shop/dwh/shop.orders --save -); ******"},
		{"shop", "mysql://etl:shop@db1/x mysql://etl/shop@db1/x https://shop@db1/shop", "mysql://etl:******@db1/x mysql://etl/******@db1/x https://******@db1/******"},
		{"shop", "'mysql://shop@db1/x?password=shop'", "'mysql://shop@db1/x?password=******'"},
		{"test", "call weft connections test shop with test", "call weft connections test shop with ******"},
		{"mysql://db1/hush", "to mysql://db1/hush now", "to ****** now"},
		{run, "token " + run, "token ******"},
	} {
		var s Masker
		s.Add(c.secret)
		if got := s.Text(c.text); got != c.want {
			t.Errorf("the secret %q turns %q into %q, want %q", c.secret, c.text, got, c.want)
		}
	}
}

func TestIDOfARoundStaysWhole(t *testing.T) {
	var mask Masker
	mask.Add("shop")
	const command = "weft status shop-to-postgresql-20260104-230849.361-r6gs.round-5-xyeai735"
	if got := mask.Text(command + " shop"); got != command+" ******" {
		t.Error(got)
	}
}
