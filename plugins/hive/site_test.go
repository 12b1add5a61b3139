//go:build long

package hive

import (
	"strings"
	"testing"

	"github.com/weft-hadoop/weft/test/rig/proxy"
)

func TestOwnSourceUnderAnotherAddress(t *testing.T) {
	inHive3(t, func(t *testing.T, w *world) {
		tunnel, err := proxy.Listen(strings.TrimPrefix(w.hive.MetastoreURI(), "thrift://"))
		if err != nil {
			t.Fatal(err)
		}
		defer tunnel.Close()
		w.move(w.lines("id int", "1"), w.side("t", nil))
		self := jobOf(w.side("t", params{"metastore": "thrift://" + tunnel.Addr()}), w.side("t", nil))
		self.Setting = params{"requireEmptyTarget": true}
		w.refused(w.Run(t, w.call(self)), "which is where it writes")
	})
}
