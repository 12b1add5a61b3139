package browser

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/weft-hadoop/weft/test/cluster"
	"github.com/weft-hadoop/weft/test/rig"
)

// Chromium is one browser for the tests of a package. It starts on first use. Close it in TestMain.
type Chromium struct {
	once sync.Once
	ctx  context.Context
	stop func()
	err  error
}

func (c *Chromium) start() error {
	for _, need := range [][2]string{{"chromium", "chromium"}, {"/usr/share/fonts/opentype/noto/NotoSansCJK-Regular.ttc", "fonts-noto-cjk"},
		{"/usr/share/fonts/*/inter/Inter*", "fonts-inter"}} {
		if err := cluster.Install(context.Background(), need[0], need[1]); err != nil {
			return err
		}
	}
	options := append(chromedp.DefaultExecAllocatorOptions[:], chromedp.ExecPath("chromium"), chromedp.DisableGPU, chromedp.StartTimeout(rig.Timeout),
		chromedp.Flag("no-sandbox", os.Geteuid() == 0),   // it does not start as root otherwise
		chromedp.Flag("ignore-certificate-errors", true), // the server of a team has a certificate that the test has made
		chromedp.Flag("disable-quic", true), chromedp.Flag("disable-component-update", true), chromedp.Flag("no-proxy-server", true),
		chromedp.Flag("host-resolver-rules", "MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost, EXCLUDE *.localhost"))
	allocator, stopProcess := chromedp.NewExecAllocator(context.Background(), options...)
	ctx, stopTab := chromedp.NewContext(allocator)
	c.ctx, c.stop = ctx, func() { stopTab(); stopProcess() }
	if err := chromedp.Do(ctx); err != nil {
		return fmt.Errorf("start Chromium: %w", err)
	}
	return nil
}

// Close ends the browser.
func (c *Chromium) Close() {
	if c.stop != nil {
		c.stop()
	}
}

// Open opens a link in a window with cookies of its own. The window closes with the test.
func (c *Chromium) Open(t testing.TB, link string) *Page {
	t.Helper()
	if c.once.Do(func() { c.err = c.start() }); c.err != nil {
		t.Fatal(c.err)
	}
	ctx, closeWindow := chromedp.NewContext(c.ctx, chromedp.WithNewBrowserContext())
	t.Cleanup(closeWindow)
	p := &Page{t: t, ctx: ctx}
	p.must("open a window", chromedp.Listen(ctx, p.hear))
	t.Cleanup(p.reportConsole)
	p.Resize(1280, 800)
	p.Go(link)
	return p
}
