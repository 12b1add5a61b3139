//go:build long

package kafka

import (
	"testing"

	"github.com/weft-hadoop/weft/test/rig/proxy"
)

func TestOwnSourceUnderAnotherAddress(t *testing.T) {
	u, topic := newUser(t), newTopic(t, 1).add(0, "a")
	tunnel, err := proxy.Listen(broker.Addr)
	must(t, err)
	defer tunnel.Close()
	const refusal = "which is where it writes"
	u.says(2, refusal, "copy", "kafka://"+tunnel.Addr()+"/"+topic.name, topic.url(), "--append")
	u.says(2, refusal, "copy", "kafka+tls://"+broker.TLSAddr+"/"+topic.name, topic.url(), "--append", "--reader=ca="+broker.CA)
	topic.want("a")
}
