package api

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
)

// Resource is a kind of object. Group is empty for the core group. All kinds have the version v1.
type Resource struct {
	Group, Name string
	// IsGlobal says that the objects belong to no namespace.
	IsGlobal bool
}

// The kinds that weft uses.
var (
	Pods           = Resource{Name: "pods"}
	Secrets        = Resource{Name: "secrets"}
	Events         = Resource{Name: "events"}
	ResourceQuotas = Resource{Name: "resourcequotas"}
	Nodes          = Resource{Name: "nodes", IsGlobal: true}
	Jobs           = Resource{Group: "batch", Name: "jobs"}
	Leases         = Resource{Group: "coordination.k8s.io", Name: "leases"}
)

// request returns a call for one object, or for all if name is empty.
func (c *Client) request(verb, method string, r Resource, name string) request {
	call := request{what: verb + " " + r.Name, method: method, path: "/api/v1", query: url.Values{}}
	if r.Group != "" {
		call.path = "/apis/" + r.Group + "/v1"
	}
	if !r.IsGlobal {
		call.path += "/namespaces/" + url.PathEscape(c.Namespace)
	}
	if call.path += "/" + r.Name; name != "" {
		call.path, call.what = call.path+"/"+url.PathEscape(name), call.what+"/"+name
	}
	return call
}

// Create creates an object and decodes the stored one into created, which may be nil. The server refuses unknown fields.
// After a lost answer the error is ErrExists, although this call has made the object.
func (c *Client) Create(ctx context.Context, r Resource, object, created any) error {
	return c.do(ctx, c.creation(r, object), created)
}

// TryCreate is Create, but the server only checks the object: privileges, fields, quota and admission.
func (c *Client) TryCreate(ctx context.Context, r Resource, object, created any) error {
	call := c.creation(r, object)
	call.query.Set("dryRun", "All")
	return c.do(ctx, call, created)
}

func (c *Client) creation(r Resource, object any) request {
	call := c.request("create", http.MethodPost, r, "")
	call.body = object
	call.query.Set("fieldValidation", "Strict")
	return call
}

// Get reads an object.
func Get[T any](ctx context.Context, c *Client, r Resource, name string) (*T, error) {
	object := new(T)
	if err := c.do(ctx, c.request("get", http.MethodGet, r, name), object); err != nil {
		return nil, err
	}
	return object, nil
}

// Selector chooses objects by labels and fields, in the syntax of kubectl. The zero value chooses all.
type Selector struct{ Labels, Fields string }

func (s Selector) addTo(query url.Values) {
	query.Set("labelSelector", s.Labels)
	query.Set("fieldSelector", s.Fields)
}

// pageSize is the number of objects in one answer.
const pageSize = 500

// List reads the chosen objects, page by page. All pages show the same moment.
func List[T any](ctx context.Context, c *Client, r Resource, s Selector) ([]T, error) {
	call := c.request("list", http.MethodGet, r, "")
	s.addTo(call.query)
	call.query.Set("limit", strconv.Itoa(pageSize))
	var all []T
	for {
		var page struct {
			Metadata struct{ Continue string }
			Items    []T
		}
		if err := c.do(ctx, call, &page); err != nil {
			return nil, err
		}
		if all = append(all, page.Items...); page.Metadata.Continue == "" {
			return all, nil
		}
		call.query.Set("continue", page.Metadata.Continue)
	}
}

// Update replaces an object. It fails with ErrConflict unless the stored one has the object's ResourceVersion. Fields that the
// object lacks are removed, so use Patch for objects that weft does not own alone.
func (c *Client) Update(ctx context.Context, r Resource, name string, object, updated any) error {
	call := c.request("update", http.MethodPut, r, name)
	call.body = object
	return c.do(ctx, call, updated)
}

// Patch applies a JSON merge patch (RFC 7386). patched may be nil.
func (c *Client) Patch(ctx context.Context, r Resource, name string, patch, patched any) error {
	call := c.request("patch", http.MethodPatch, r, name)
	call.body, call.contentType = patch, "application/merge-patch+json"
	return c.do(ctx, call, patched)
}

// Deletion says how objects are deleted. The objects that they own follow in the background.
type Deletion struct {
	// UID, if set, must be that of the object; otherwise the error is ErrConflict.
	UID string
	// GraceSeconds replaces the grace period of a pod.
	GraceSeconds *int64
}

func (d Deletion) options() any {
	options := map[string]any{"propagationPolicy": "Background", "gracePeriodSeconds": d.GraceSeconds}
	if d.UID != "" {
		options["preconditions"] = map[string]string{"uid": d.UID}
	}
	return options
}

// Delete deletes an object. One that does not exist is not an error.
func (c *Client) Delete(ctx context.Context, r Resource, name string, d Deletion) error {
	if name == "" { // the server would delete all objects
		return &Error{Step: "delete " + r.Name, Code: http.StatusBadRequest, Message: "the name is empty"}
	}
	call := c.request("delete", http.MethodDelete, r, name)
	call.body = d.options()
	if err := c.do(ctx, call, nil); !errors.Is(err, ErrNotFound) {
		return err
	}
	return nil
}

// LogOptions choose the lines of a log. TailLines 0 means all.
type LogOptions struct {
	Container string
	TailLines int
	Follow    bool
}

// Log returns the log of a pod. The caller closes it.
func (c *Client) Log(ctx context.Context, pod string, o LogOptions) (log io.ReadCloser, err error) {
	call := c.request("read the log of", http.MethodGet, Pods, pod)
	call.path += "/log"
	call.query.Set("container", o.Container)
	call.query.Set("follow", strconv.FormatBool(o.Follow))
	if o.TailLines > 0 {
		call.query.Set("tailLines", strconv.Itoa(o.TailLines))
	}
	err = c.retry(ctx, call, func() (err error) { log, err = c.send(ctx, call); return err })
	return log, err
}

// Warnings returns the warning events of the object with this UID, oldest first.
func (c *Client) Warnings(ctx context.Context, uid string) ([]Event, error) {
	events, err := List[Event](ctx, c, Events, Selector{Fields: "type=Warning,involvedObject.uid=" + uid})
	slices.SortStableFunc(events, func(a, b Event) int { return a.Time().Compare(b.Time()) })
	return events, err
}

// May asks whether this client may use a verb on a kind of object. subresource may be empty.
func (c *Client) May(ctx context.Context, verb string, r Resource, subresource string) (bool, error) {
	what := map[string]string{"verb": verb, "group": r.Group, "resource": r.Name, "subresource": subresource}
	if !r.IsGlobal {
		what["namespace"] = c.Namespace
	}
	var review struct{ Status struct{ Allowed bool } }
	err := c.Create(ctx, Resource{Group: "authorization.k8s.io", Name: "selfsubjectaccessreviews", IsGlobal: true},
		map[string]any{"spec": map[string]any{"resourceAttributes": what}}, &review)
	return review.Status.Allowed, err
}

// Version returns the version of the API server, such as v1.34.3.
func (c *Client) Version(ctx context.Context) (string, error) {
	var version struct{ GitVersion string }
	err := c.do(ctx, request{what: "ask for the version", method: http.MethodGet, path: "/version"}, &version)
	return version.GitVersion, err
}
