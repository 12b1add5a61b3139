package tablesync

import (
	"testing"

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
		if got, want := allowCommand(spec), "weft mass-delete allow "+c.want; got != want {
			t.Errorf("%s:\n got %s\nwant %s", c.arguments, got, want)
		}
	}
}

func TestPermissionOutlivesANewRecord(t *testing.T) {
	r := parseRecord(plugins.SyncRecord{Text: `{"run":"old","mass_deletes":true}`})
	r.record = record{Run: "new"}
	if got, want := r.text(), `{"run":"new","mass_deletes":true}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
