package visitor

import (
	"context"
	"errors"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"regexp"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/test/cluster"
)

// AwaitLink returns the link that weft ui prints into a file.
func AwaitLink(ctx context.Context, file string) (link string, err error) {
	err = cluster.Await(ctx, 3*time.Minute, "the link of weft ui", func(context.Context) error {
		printed, err := os.ReadFile(file)
		if link = regexp.MustCompile(`http://\S+token=\w+`).FindString(string(printed)); link == "" {
			return errors.Join(err, fmt.Errorf("printed: %s", printed))
		}
		return nil
	})
	return link, err
}

// Visitor has opened a link.
type Visitor struct {
	server string
	client http.Client
}

// Open opens the link of weft ui.
func Open(ctx context.Context, link string) (*Visitor, error) {
	u, err := url.Parse(link)
	if err != nil {
		return nil, err
	}
	v := &Visitor{server: "http://127.0.0.1:" + u.Port()}
	if v.client.Jar, err = cookiejar.New(nil); err == nil {
		_, err = v.Get(ctx, u.RequestURI())
	}
	return v, err
}

// Get returns a page. A status other than 200 is an error, and the text is still returned.
func (v *Visitor) Get(ctx context.Context, path string) (string, error) {
	return v.send(ctx, http.MethodGet, path, nil)
}

// Post is Get for a form.
func (v *Visitor) Post(ctx context.Context, path string, form url.Values) (string, error) {
	return v.send(ctx, http.MethodPost, path, form)
}

func (v *Visitor) send(ctx context.Context, method, path string, form url.Values) (string, error) {
	request, err := http.NewRequestWithContext(ctx, method, v.server+path, strings.NewReader(form.Encode()))
	if err != nil {
		return "", err
	}
	request.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	response, err := v.client.Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && (response.StatusCode != http.StatusOK || response.Header.Get("Weft-Error") != "") {
		err = fmt.Errorf("%s %s: %s %s", method, path, response.Status, response.Header.Get("Weft-Error"))
	}
	return string(body), err
}

// Await returns a page as soon as it has a text.
func (v *Visitor) Await(ctx context.Context, path, text string) (page string, err error) {
	err = cluster.Await(ctx, 3*time.Minute, text+" on "+path, func(ctx context.Context) (err error) {
		if page, err = v.Get(ctx, path); err == nil && !strings.Contains(page, text) {
			err = fmt.Errorf("the page is %s", page)
		}
		return err
	})
	return page, err
}

// mostPages ends a crawl that finds ever more links.
const mostPages = 2000

// Crawl returns all pages and fragments that links lead to from some paths, by path. It includes pages of errors.
func (v *Visitor) Crawl(ctx context.Context, paths ...string) (map[string]string, error) {
	links := regexp.MustCompile(`\s(?:href|data-load|data-poll)="(/[^"#]*)`)
	pages := map[string]string{}
	for ; len(paths) > 0; paths = paths[1:] {
		if _, seen := pages[paths[0]]; seen {
			continue
		}
		text, err := v.Get(ctx, paths[0])
		if err != nil && text == "" {
			return nil, err
		}
		if pages[paths[0]] = text; len(pages) > mostPages {
			return nil, fmt.Errorf("more than %d pages, such as %s", mostPages, paths[0])
		}
		for _, link := range links.FindAllStringSubmatch(text, -1) {
			paths = append(paths, html.UnescapeString(link[1]))
		}
	}
	return pages, nil
}
