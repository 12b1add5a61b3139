//go:build long

package kubernetes

import (
	"os"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

func TestSampleRoleIsWhatWeftPrints(t *testing.T) {
	got := rig.New(t, nil, nil, &program).Weft(t, "role")
	got.Want(t, 0)
	sample, err := os.ReadFile("../../../conf/kubernetes/role.yaml")
	if string(sample) != got.Stdout {
		t.Errorf("conf/kubernetes/role.yaml is out of date (%v); renew it with: bin/weft role >conf/kubernetes/role.yaml", err)
	}
}
