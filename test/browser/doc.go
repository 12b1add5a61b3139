// Package browser tests weft ui in Debian's Chromium, against the built program and real servers.
//
//	page := chromium.Open(t, link)
//	page.Click(`a[href="/runs"]`)
//	page.Type("#search", "orders")
//	page.WaitText("#runs", "Succeeded")
//	page.Audit()
//
// Any error in the browser's console fails the test. Every action waits for its element, and for the end of all
// requests that show progress. The browser can reach only loopback.
//
// The folder tools fixes the versions of axe-core, ESLint and TypeScript. npm installs them into the cache of the tests.
package browser
