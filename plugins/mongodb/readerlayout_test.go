//go:build long

package mongodb

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestHiddenValuesAreInNoOtherColumn(t *testing.T) {
	r, url := rig.New(t, nil, nil, &program), urlOf(open(t, "read", "shared", `{"id":"1","user":{"mail":"canary"}}`))
	for _, other := range []string{"_document", "user"} {
		columns := `--reader=column=[{"name":"id"},{"name":"user.mail"},{"name":"` + other + `","type":"json"}]`
		r.WantGuarded(t, rig.SharedValue{Source: []string{url, columns}, Hidden: "user.mail", Other: other})
	}
	binary := `--reader=column=[{"name":"id"},{"name":"_bson","type":"bytes"}]`
	r.Weft(t, "copy", url, "-", binary, "--column=id=sha256(id)").Want(t, 2, "_bson contains it")
	r.Weft(t, "copy", url, "-", "--mask=_id").Want(t, 2, "_document contains it")
}
