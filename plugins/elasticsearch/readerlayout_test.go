//go:build long

package elasticsearch

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestHiddenValuesAreInNoOtherColumn(t *testing.T) {
	s := firstServer(t)
	index := s.create(1, `{}`)
	s.put(index, `{"id":"1","user":{"mail":"canary"}}`)
	r, url := rig.New(t, nil, nil, &program), "elasticsearch://"+s.Addr+"/"+index
	for _, other := range []string{"_source", "user"} {
		columns := `--reader=column=[{"name":"id"},{"name":"user.mail"},{"name":"` + other + `","type":"json"}]`
		r.WantGuarded(t, rig.SharedValue{Source: []string{url, columns}, Hidden: "user.mail", Other: other})
	}
	r.Weft(t, "copy", url, "-", "--drop=user").Want(t, 0)
}
