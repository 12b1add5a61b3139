package draft

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/jsontree"
)

// SetSecret sets a secret for the server that the text names now. A reference or a variable is written as it is. Any
// other value goes into a new file in the folder secrets of the state folder, which only the user can read. The file
// of a password that is replaced before Save is removed.
func (d *Draft) SetSecret(t *jobtext.Text, path jobtext.Path, value string) error {
	if slices.ContainsFunc(jobfile.ReferencesIn(value), d.env.IsStoredPassword) {
		return apierror.Refusal(path.String(), "enter the password itself, or use the named connection", "this stored password belongs to another server")
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if jobfile.IsClear(value) {
		file, err := d.env.StoreSecret("", value)
		if err != nil {
			return err
		}
		value, d.unsaved = "file:"+jobtext.Literal(file), append(d.unsaved, file)
	}
	if err := t.Set(path, value); err != nil {
		return err
	}
	d.allow(d.survey(t.Bytes).ValueAt(t.Get(path).Start))
	d.unsaved = slices.DeleteFunc(d.unsaved, func(file string) bool {
		return !strings.Contains(t.String(), filepath.Base(file)) && os.Remove(file) == nil
	})
	return nil
}

// ForgetPasswords removes the secrets of a reader or a writer if a change has given it another server. That does not
// protect a job that takes its host from a variable: each value of the variable gets the password.
func (d *Draft) ForgetPasswords(before, after *jobtext.Text) (removed bool, err error) {
	old := map[string]jobfile.TextValue{}
	for _, v := range d.survey(before.Bytes).Values {
		old[v.Pointer] = v
	}
	for _, v := range slices.Backward(d.survey(after.Bytes).Values) {
		if was, ok := old[v.Pointer]; ok && v.IsSecret && v.Text != "" && was.Text == v.Text && was.Server != v.Server {
			removed, err = true, cmp.Or(err, after.Remove(pathAt(after.Root, v.Start)))
		}
	}
	return removed, err
}

// pathAt returns the path of the value at an offset.
func pathAt(n *jsontree.Node, offset int) jobtext.Path {
	for i, item := range n.Items {
		if item.Start <= offset && offset < item.End {
			return jobtext.Path{i}.To(pathAt(item, offset)...)
		}
	}
	for _, m := range n.Members {
		if m.Value.Start <= offset && offset < m.Value.End {
			return jobtext.Path{m.Key}.To(pathAt(m.Value, offset)...)
		}
	}
	return nil
}

// SendsOwnSecret reports whether a job file logs in to a named connection with a secret of its own.
func SendsOwnSecret(env *operation.Env, job []byte, connection string) bool {
	values := emptyDraft(env).survey(job).Values
	return slices.ContainsFunc(values, func(use jobfile.TextValue) bool {
		side, isUse := strings.CutSuffix(use.Pointer, "/connection")
		isOwnSecret := func(v jobfile.TextValue) bool { return v.HasSecret() && strings.HasPrefix(v.Pointer, side+"/") }
		return isUse && use.Text == connection && slices.ContainsFunc(values, isOwnSecret)
	})
}
