package browser

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/cdproto/input"
	"github.com/chromedp/cdproto/log"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/cdproto/runtime"
	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Page is a window of the browser. Its methods end the test if they fail. Selectors are those of CSS.
type Page struct {
	t   testing.TB
	ctx context.Context

	mu              sync.Mutex
	errors, allowed []string // of the console
}

// hear records the errors of the console, and answers questions with yes.
func (p *Page) hear(event any) {
	p.mu.Lock()
	defer p.mu.Unlock()
	switch e := event.(type) {
	case *log.EventEntryAdded:
		if e.Entry.Level == "error" {
			p.errors = append(p.errors, e.Entry.Text+" "+e.Entry.URL)
		}
	case *runtime.EventExceptionThrown:
		p.errors = append(p.errors, asJSON(e.ExceptionDetails))
	case *runtime.EventConsoleAPICalled:
		if e.Type == "error" || e.Type == "assert" {
			p.errors = append(p.errors, asJSON(e.Args))
		}
	case *page.EventJavascriptDialogOpening:
		if e.Type == "alert" {
			p.errors = append(p.errors, "a script has called alert: "+e.Message)
		}
		go chromedp.Call(p.ctx, page.HandleJavaScriptDialog, page.HandleJavaScriptDialogParams{Accept: true})
	}
}

// AllowError accepts the errors of the console that contain a text, such as "status of 404".
func (p *Page) AllowError(text string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.allowed = append(p.allowed, text)
}

func (p *Page) reportConsole() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, text := range p.errors {
		if !slices.ContainsFunc(p.allowed, func(part string) bool { return strings.Contains(text, part) }) {
			p.t.Errorf("the console has an error: %s", text)
		}
	}
}

func asJSON(value any) string {
	text, _ := json.Marshal(value) // only plain data comes here
	return string(text)
}

func (p *Page) must(what string, err error) {
	p.t.Helper()
	if err != nil {
		text, _ := evaluate[string](p, `location.href + "\n" + document.body.innerText.slice(0, 4000)`) // it only adds to the message
		p.t.Fatalf("%s: %v\n%s", what, err, text)
	}
}

func run[T any](p *Page, action chromedp.Action[T]) (T, error) {
	ctx, cancel := context.WithTimeout(p.ctx, rig.Timeout)
	defer cancel()
	return chromedp.Run(ctx, action)
}

func (p *Page) do(what string, action chromedp.Action[chromedp.Void]) {
	p.t.Helper()
	_, err := run(p, action)
	p.must(what, err)
}

func evaluate[T any](p *Page, script string) (T, error) {
	return run(p, chromedp.Evaluate[T](script, chromedp.EvalAwaitPromise))
}

// Eval returns the value of an expression of JavaScript.
func Eval[T any](p *Page, script string) T {
	p.t.Helper()
	value, err := evaluate[T](p, script)
	p.must(fmt.Sprintf("%.200s", script), err)
	return value
}

// Wait waits until an expression of JavaScript is true. The page may change meanwhile.
func (p *Page) Wait(condition string) {
	p.t.Helper()
	p.must("the page", cluster.Await(p.ctx, rig.Timeout, condition, func(context.Context) error {
		ok, err := evaluate[bool](p, "Boolean("+condition+")")
		if err == nil && !ok {
			return errors.New("false")
		}
		return err
	}))
}

// Settle waits until the page is loaded, and shows no progress.
func (p *Page) Settle() {
	p.t.Helper()
	p.Wait(`document.readyState === "complete" && !document.querySelector("#waiting:not([hidden]), [data-entering]")`)
}

func query(selector string) string { return "document.querySelector(" + asJSON(selector) + ")" }

// Go opens a URL, or a path of the current server.
func (p *Page) Go(url string) {
	p.t.Helper()
	if strings.HasPrefix(url, "/") {
		url = Eval[string](p, "location.origin") + url
	}
	p.do("open "+url, chromedp.Navigate(url))
	p.Settle()
}

// Path returns the path and the query of the current page.
func (p *Page) Path() string { return Eval[string](p, "location.pathname + location.search") }

// act waits for a visible, enabled element e, and runs statements. They run in one step, so polling cannot replace e.
func (p *Page) act(selector, statements string) {
	p.t.Helper()
	p.Settle()
	p.Wait("(e => { if (!e || e.disabled || !e.checkVisibility()) return false; e.focus(); " + statements + "; return true })(" + query(selector) + ")")
}

// Ask clicks an element that asks a question, and leaves that open.
func (p *Page) Ask(selector string) {
	p.t.Helper()
	p.act(selector, "e.click()")
	p.Wait(query("#question[open]"))
}

// Click clicks an element. It answers a question of the page with yes, and then one of the server.
func (p *Page) Click(selector string) {
	p.t.Helper()
	sayYes := query("#question[open] #question-yes") + "?.click()"
	p.act(selector, "e.click(); "+sayYes)
	p.Settle()
	p.Wait(sayYes + " ?? true")
	p.Settle()
}

// Type replaces the text of a field, and leaves the field.
func (p *Page) Type(selector, text string) {
	p.t.Helper()
	p.act(selector, "e.select()")
	if text == "" {
		p.Press(kb.Delete)
	} else {
		_, err := chromedp.Call(p.ctx, input.InsertText, input.InsertTextParams{Text: text})
		p.must("type into "+selector, err)
	}
	p.Wait("document.activeElement.blur() ?? true")
	p.Settle()
}

// Choose selects the option with a value.
func (p *Page) Choose(selector, value string) {
	p.t.Helper()
	p.act(selector, "e.value = "+asJSON(value)+`; if (e.selectedIndex < 0) return false;
		for (const name of ["input", "change"]) e.dispatchEvent(new Event(name, {bubbles: true}))`)
	p.Settle()
}

// Press sends keys to the element that has the focus; see the package kb.
func (p *Page) Press(keys string) {
	p.t.Helper()
	p.do("press keys", chromedp.KeyEvent(keys))
	p.Settle()
}

func textOf(selector string) string {
	return `(e => e?.matches("input, select, textarea") ? e.value : e?.innerText)(` + query(selector) + ")"
}

// Text returns the visible text of an element, or the value of a field.
func (p *Page) Text(selector string) string {
	p.t.Helper()
	p.Settle()
	p.Wait(query(selector))
	return Eval[string](p, textOf(selector))
}

// WaitText waits until the text of an element contains all texts.
func (p *Page) WaitText(selector string, texts ...string) {
	p.t.Helper()
	for _, text := range texts {
		p.Wait(textOf(selector) + "?.includes(" + asJSON(text) + ")")
	}
}

// Count returns the number of elements that match now.
func (p *Page) Count(selector string) int {
	p.t.Helper()
	return Eval[int](p, "document.querySelectorAll("+asJSON(selector)+").length")
}

// Resize sets the size of the window.
func (p *Page) Resize(width, height int64) {
	p.t.Helper()
	p.do("resize", chromedp.EmulateViewport(width, height))
}

// Screenshot returns the whole page as a PNG file.
func (p *Page) Screenshot() []byte {
	p.t.Helper()
	p.Settle()
	width := Eval[int64](p, "innerWidth")
	defer p.Resize(width, Eval[int64](p, "innerHeight"))
	p.Resize(width, Eval[int64](p, "document.activeElement.blur(), scrollTo(0, 0), document.documentElement.scrollHeight"))
	picture, err := run(p, chromedp.CaptureScreenshot())
	p.must("take a screenshot", err)
	return picture
}
