// Package proxy is a TCP proxy for tests. It is between weft and a server, and simulates faults of the network: it cuts,
// silences, delays or drops data.
//
//	client ──► Proxy ──► server
//
//	p, err := proxy.Listen(server.Addr())
//	defer p.Close()
//	p.DropAnswerTo([]byte("COMMIT"))
//
// # Guarantees
//
//   - Without a fault every byte passes, in order.
//   - A cut connection ends with a reset (RST), as when the other process is killed. A silent connection stays open but
//     transfers nothing, as when a cable is pulled.
//   - DropAnswerTo passes the request on and drops the answer: the server has acted, but the client does not know it.
//   - Close returns when all goroutines have ended.
package proxy
