//go:build long

package secure

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/weft-hadoop/weft/test/rig"
)

// The site file lets bob see alice's runs, and her job lets a group kill it. The ResourceManager lets nobody else.
func TestOthersMayKillAnApplication(t *testing.T) {
	r, target := alice(t, "shared")
	conf := t.TempDir()
	if err := os.WriteFile(filepath.Join(conf, "weft-site.json"), []byte(`{"yarn": {"viewAcl": "bob"}}`), 0o600); err != nil {
		t.Fatal(err)
	}
	slow := slowJob(target)
	slow.Setting["yarn"] = rig.Params{"modifyAcl": " operators"}
	w := r.Start(t, as(t, []string{"submit", slow.File(t), "--run-id", "shared"}, ticketOf(t), "WEFT_CONF_DIR="+conf))
	app := w.Application(t, r, "shared")
	by := func(user, verb string) rig.Ran {
		return r.Run(t, as(t, []string{verb, app, "--principal", user, "--keytab", hadoop(t).Keytab}))
	}
	by("bob", "status").Want(t, 0, "shared")
	by("bob", "kill").Want(t, 6, "E5001", "User bob cannot perform operation MODIFY_APP on "+app)
	by("dora", "kill").Want(t, 7, "KILLED  shared")
	w.Wait(t).Want(t, 7, "killed by user dora")
}
