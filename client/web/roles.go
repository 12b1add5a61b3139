package web

import (
	"errors"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/team/accounts"
	"github.com/weft-hadoop/weft/client/internal/team/audit"
)

// The roles of the routes. Without a team, the only user is an editor.
const (
	viewers   = accounts.Viewer
	operators = accounts.Operator
	editors   = accounts.Editor
)

// rights tell a template which buttons the user has.
type rights struct {
	// ReadOnly hides those of an editor. Operates shows the fewer ones of an operator in their place.
	ReadOnly, Operates bool
	// HidesValues hides the links to all that may have values of rows.
	HidesValues bool
	IsTeam      bool
}

func (c *call) rights() rights {
	return rights{ReadOnly: c.options.ReadOnly || c.user.Role != editors, Operates: c.user.Role == operators,
		HidesValues: !c.seesValues(), IsTeam: c.team != nil}
}

func (c *call) seesValues() bool { return c.user.Role == editors }

// need refuses a user who lacks a role.
func (c *call) need(role accounts.Role) error {
	if c.user.Role.Includes(role) {
		return nil
	}
	if err := c.recordOnce(audit.Refusal); err != nil {
		return err
	}
	return c.refusal(http.StatusForbidden, "refused.role", "refused.roleHint", c.text("role."+string(role)), c.text("role."+string(c.user.Role)))
}

// needEditorUnlessOnly lets an operator pass only some fields of a form. So a new field is for editors.
func (c *call) needEditorUnlessOnly(fields ...string) error {
	c.r.PostFormValue("") // it also reads a form of several parts
	for name := range c.r.PostForm {
		if !slices.Contains(fields, name) {
			return c.need(editors)
		}
	}
	return nil
}

// needEditorUnlessEqual is needEditorUnlessOnly for the API. allowed has only the fields of the input that an operator may pass.
func (c *call) needEditorUnlessEqual(input, allowed any) error {
	if reflect.DeepEqual(input, allowed) {
		return nil
	}
	return c.need(editors)
}

// problemOf gives a user who sees no values only what the code and the facts of an error say, because servers quote rows.
func (c *call) problemOf(err error) *apierror.Error {
	problem := c.Server.problemOf(err)
	if _, isOwn := errors.AsType[*statusError](err); isOwn {
		problem.IsTranslated = true
		return problem
	}
	if problem == nil || c.seesValues() {
		return problem
	}
	cause := causeOfProblem(problem)
	return &apierror.Error{Code: problem.Code, ExitCode: problem.ExitCode, Retry: problem.Retry, IsTranslated: true,
		Message: c.text("named.sentence", c.causeText(cause)), Hint: c.stepText(cause), Notes: []string{c.text("team.hidden")}}
}

// forUser returns the state of a run as the user may see it. No search for quotes finds all values in the message of a server.
// So anybody but an editor gets a copy with only the numbers, the times and the publicTexts.
func forUser[T any](c *call, state T) T {
	if c.seesValues() {
		return state
	}
	var public T
	copyPublic(reflect.ValueOf(&public).Elem(), reflect.ValueOf(state), "", c.text("team.hidden"))
	return public
}

var (
	// publicTexts are the fields with the names of jobs, runs and tables, or with one of a few fixed words.
	publicTexts = strings.Fields(`RunID Job Table Name ApplicationID Queue User Backend
		State Phase Reason Retry Code Guarantee Verify Consistency LimitedBy Limit Bottleneck Outcome Kind Method`)
	// messageFields get a text that says why they are missing.
	messageFields = []string{"Cause", "Message", "Uncounted"}
	// droppedFields say nothing without their texts, or could have a value as a number.
	droppedFields = strings.Fields("Range Outputs Checks Detail Lacks SchemaChanges ObjectChanges StaleTargets Facts Adjusted DiscardedDirty")
)

// copyPublic fills to, which is zero. field is the name of the field that has the value.
func copyPublic(to, from reflect.Value, field, hidden string) {
	if from.IsZero() || slices.Contains(droppedFields, field) {
		return
	}
	switch kind := from.Kind(); {
	case kind == reflect.Bool, from.CanInt(), from.CanFloat(), from.Type() == reflect.TypeFor[time.Time]():
		to.Set(from)
	case kind == reflect.String && slices.Contains(publicTexts, field):
		to.Set(from)
	case kind == reflect.String && slices.Contains(messageFields, field):
		to.SetString(hidden)
	case kind == reflect.Pointer:
		to.Set(reflect.New(from.Type().Elem()))
		copyPublic(to.Elem(), from.Elem(), field, hidden)
	case kind == reflect.Slice:
		to.Set(reflect.MakeSlice(from.Type(), from.Len(), from.Len()))
		for i := range from.Len() {
			copyPublic(to.Index(i), from.Index(i), field, hidden)
		}
	case kind == reflect.Struct:
		for i := range from.NumField() {
			if f := from.Type().Field(i); f.IsExported() {
				copyPublic(to.Field(i), from.Field(i), f.Name, hidden)
			}
		}
	}
}
