package transform

import (
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestHiddenValuesOfATableAreInNoOtherColumn(t *testing.T) {
	s := newLoggedSite(t, customers...)
	for _, c := range []struct {
		other  string
		source []string
	}{
		{"mail_2", []string{s.url() + "/customer", `--reader=column=["id","mail","mail"]`}},
		{"mail_2", []string{s.url(), "--query=SELECT c.*, mail FROM customer c"}},
		{"doc", []string{s.url(), "--query=SELECT id, mail, JSON_OBJECT('m', mail) AS doc FROM customer WHERE mail > ''"}},
	} {
		s.rig.WantGuarded(t, rig.SharedValue{Source: c.source, Env: s.env, Hidden: "mail", Other: c.other})
	}
}

func TestHiddenValuesOfAFileAreInNoOtherColumn(t *testing.T) {
	s := newSite(t)
	text, typed := s.write("in.csv", "id,mail\n1,canary\n"), filepath.Join(s.home, "in.parquet")
	s.weft("copy", text, typed).Want(t, 0)
	const byIndex = `[{"name":"id","index":0},{"name":"mail","index":1},{"name":"again","index":1}]`
	for _, c := range []struct{ file, columns, other string }{
		{text, byIndex, "again"},
		{typed, byIndex, "again"},
		{text, `[{"name":"mail"},{"name":"again","index":1}]`, "again"},
		{text, `[{"name":"mail"},{"name":"MAIL"}]`, "MAIL"},
	} {
		s.rig.WantGuarded(t, rig.SharedValue{Source: []string{c.file, "--reader=column=" + c.columns}, Hidden: "mail", Other: c.other})
	}
	inPartition := s.write("mail=canary/in.csv", "id,mail\n1,canary\n")
	for columns, refusal := range map[string]string{
		byIndex: "again reads the same field",
		`[{"name":"mail","isPart":true},{"name":"file","fromFile":"path"}]`: "file contains it",
	} {
		reader := `{"name": "hdfs", "parameter": {"path": "file://` + inPartition + `", "fileType": "text", "column": ` + columns + `}}`
		s.weft("run", s.job(reader, `{"name": "stream", "parameter": {}}`, `{"drop": ["mail"]}`, "")).Want(t, 2, refusal)
	}
}
