package tablesync

import (
	"context"
	"slices"
	"testing"

	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/plugins"
)

func TestAllowCommand(t *testing.T) {
	const built = job.SyncArgument + "shop 'my dwh' "
	for _, c := range []struct{ arguments, table, want string }{
		{"shop.json -p day=1", "logins", "shop.json -p day=1 --table logins"},
		{"logins.json", "", "logins.json"},
		{built + "--by=log --table=a --table=logins --save -)", "logins", "shop 'my dwh' --table logins"},
		{built + `'--as=x_{table}' --single-file '--where=a = '\''b --as=c'\''' --save -) -p day=1`, "logins",
			"shop 'my dwh' '--as=x_{table}' --single-file -p day=1 --table logins"},
		{built + "--key=id --save -)", "", "shop 'my dwh' --key=id"},
		{built + "--merge --save -)", "all", built + "--merge --save -) --table all"},
		{built + "--save -)", "a,b c", built + "--save -) --table 'a,b c'"},
	} {
		spec := &job.Spec{Arguments: c.arguments}
		if c.table != "" {
			spec.Table = &job.Table{Name: c.table}
		}
		if got, want := allowCommand(spec).String(), "weft mass-delete allow "+c.want; got != want {
			t.Errorf("%s:\n got %s\nwant %s", c.arguments, got, want)
		}
	}
}

func TestPermissionOutlivesANewRecord(t *testing.T) {
	r, err := parseRecord(plugins.SyncRecord{Text: `{"run":"old","mass_deletes":true}`})
	if err != nil {
		t.Fatal(err)
	}
	r.record = record{Run: "new"}
	if got, want := r.text(), `{"version":1,"run":"new","mass_deletes":true}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// busyRecord is a target whose follower replaces the record before each swap.
type busyRecord struct {
	plugins.SyncTarget
	plugins.RecordLister
	text string
}

func (b *busyRecord) LoadRecord(context.Context) (plugins.SyncRecord, error) {
	return plugins.SyncRecord{Text: b.text}, nil
}

func (b *busyRecord) SwapRecord(context.Context, plugins.RecordChange) error {
	b.text = `{"run":"follower"}`
	return plugins.ErrRecordChanged
}

func (b *busyRecord) RecordPlace() (list, entry string) { return "list", "t" }

func (b *busyRecord) ChangeRecords(_ context.Context, edit changelog.RecordEdit) error {
	if slices.Equal(edit.Entries, []string{"t"}) {
		b.text = edit.Change(b.text)
	}
	return nil
}

func TestPermissionIsStoredBesideABusyFollower(t *testing.T) {
	writer := &busyRecord{text: `{"run":"first"}`}
	target, _ := TargetOf(writer)
	err := target.AllowMassDeletes(t.Context(), true)
	if want := `{"version":1,"run":"follower","mass_deletes":true}`; err != nil || writer.text != want {
		t.Errorf("the record is %s, want %s: %v", writer.text, want, err)
	}
}
