package web

import (
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/weft-hadoop/weft/client/internal/team/audit"
)

// record adds an entry to the audit log. Without a team it does nothing.
func (c *call) record(event audit.Event, subject string) error {
	if c.team == nil {
		return nil
	}
	return c.team.audit.Add(audit.Entry{Event: event, User: c.user.Name, Address: c.clientAddress(), Action: c.r.Pattern, Subject: subject})
}

// auditedFields are the fields of a form or a query that the audit log records. They name the subject of a request, and have no secret.
var auditedFields = []string{"file", "name", "table", "step", "permit", "values", "version", "at", "zone", "first", "last", "replace", "to"}

// subject describes what the request is about.
func (c *call) subject() string {
	words := []string{c.r.PathValue("id") + c.r.PathValue("file") + c.r.PathValue("name")}
	for _, name := range auditedFields {
		value := c.r.PostForm.Get(name) + c.r.URL.Query().Get(name)
		if value != "" {
			words = append(words, name+"="+value)
		}
	}
	return strings.TrimSpace(strings.Join(words, " "))
}

// withAudit calls the handler of a route only after the audit log has the request.
func (c *call) withAudit(r urlRoute) error {
	var err error
	isRequest := false
	switch {
	case c.team == nil:
	case r.pattern == "POST /editor": // it comes with each key that is typed. A save has its own entry
	case c.r.Method != http.MethodGet && r.effect != shows:
		isRequest = true
		err = c.record(audit.Request, c.subject())
	case c.seesValues() && !slices.Contains(routesWithoutValues, r.pattern):
		err = c.recordOnce(audit.View)
	}
	if err != nil {
		return err
	}
	err = r.handle(c)
	if err != nil && isRequest {
		_ = c.record(audit.Failure, strings.TrimSpace(c.subject()+" "+c.problemOf(err).Code)) // the user needs the first error
	}
	return err
}

// routesWithoutValues show an editor no more than a viewer. Each other answer to an editor counts as a view of values.
var routesWithoutValues = []string{"GET /{$}", "GET /runs", "GET /audit", "GET /static/{file}", "POST /preferences", "POST /logout",
	"GET /password", "GET " + metricsPath}

// recordedViews has the entries of the last minutes, because pages poll.
type recordedViews struct {
	mu    sync.Mutex
	since time.Time
	has   map[[4]string]bool
}

const (
	viewsRepeatAfter = 10 * time.Minute
	maxRecordedViews = 1000
)

// recordOnce leaves out an entry that the log has got in the last minutes.
func (c *call) recordOnce(event audit.Event) error {
	if c.team == nil {
		return nil
	}
	views := stateOf[recordedViews](c.Server)
	views.mu.Lock()
	defer views.mu.Unlock()
	if time.Since(views.since) > viewsRepeatAfter || len(views.has) >= maxRecordedViews {
		views.since = time.Now()
		views.has = map[[4]string]bool{}
	}
	key := [4]string{string(event), c.user.Name, c.r.Pattern, c.seenDigest([]byte(c.subject()))}
	if views.has[key] {
		return nil
	}
	err := c.record(event, c.subject())
	views.has[key] = err == nil
	return err
}

func (c *call) auditPage() error {
	entries, err := c.team.audit.Recent()
	if err != nil {
		return err
	}
	search := c.r.URL.Query().Get("q")
	found := searchFor(search)
	entries = slices.DeleteFunc(entries, func(e audit.Entry) bool { return !found(e.User, string(e.Event), e.Action, e.Subject, e.Address) })
	shown, p := pageOf(c, entries, rowsOfList)
	shown = slices.Clone(shown)
	for i := range shown {
		shown[i].User = c.accountText(shown[i].User)
	}
	return c.list("audit", "audit", map[string]any{"Entries": shown, "Pager": p, "Search": search})
}

// accountText translates the names under which weft itself acts, such as "(schedule)". It returns any other name as it is.
func (c *call) accountText(name string) string {
	if key := "account." + name; c.text(key) != key {
		return c.text(key)
	}
	return name
}
