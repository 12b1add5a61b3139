package browser

import (
	"context"
	"os"
	"path/filepath"
	"sync"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"github.com/weft-hadoop/weft/test/cluster"
)

// nodeModules returns the folder with the packages of tools. It works for tests in any folder directly below test.
var nodeModules = sync.OnceValues(func() (string, error) {
	return cluster.NodeModules(context.Background(), filepath.Join("..", "browser", "tools"))
})

// findViolations lists what axe-core finds, and what is wider than its place.
const findViolations = `axe.run({resultTypes: ["violations"], preload: false}).then(result => [
	...result.violations.flatMap(v => v.nodes.slice(0, 3).map(n => v.id + ": " + n.html.slice(0, 200) + "\n" + n.failureSummary)),
	...[document.documentElement, ...document.querySelectorAll(".card, button, .button, .badge")]
		.filter(e => e.scrollWidth > e.clientWidth + 1).map(e => "too wide: " + e.outerHTML.slice(0, 200))])`

// Theme sets the theme of the system: "light" or "dark".
func (p *Page) Theme(name string) {
	p.t.Helper()
	_, err := chromedp.Call(p.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{Features: []*emulation.MediaFeature{
		{Name: "prefers-color-scheme", Value: name}, {Name: "prefers-reduced-motion", Value: "reduce"}}})
	p.must("set the theme", err)
}

// Language sets the language of the browser for the next pages: "en" or "zh-CN".
func (p *Page) Language(tag string) {
	p.t.Helper()
	_, err := chromedp.Call(p.ctx, emulation.SetUserAgentOverride, emulation.SetUserAgentOverrideParams{UserAgent: Eval[string](p, "navigator.userAgent"), AcceptLanguage: tag})
	p.must("set the language", err)
}

// Audit checks the page as it is, in both themes and 1,024 pixels wide. It must pass axe-core, and nothing may be cut off.
func (p *Page) Audit() {
	p.t.Helper()
	p.Settle()
	if !Eval[bool](p, `"axe" in window`) {
		modules, err := nodeModules()
		p.must("install axe-core", err)
		source, err := os.ReadFile(filepath.Join(modules, "axe-core", "axe.min.js"))
		p.must("read axe-core", err)
		Eval[bool](p, string(source)+"\n;true")
	}
	defer p.Resize(Eval[int64](p, "innerWidth"), Eval[int64](p, "innerHeight"))
	p.Resize(1024, 768)
	for _, theme := range []string{"dark", "light"} {
		p.Theme(theme)
		for _, violation := range Eval[[]string](p, findViolations) {
			p.t.Errorf("%s (%s, %s): %s", p.Path(), Eval[string](p, "document.documentElement.lang"), theme, violation)
		}
	}
}
