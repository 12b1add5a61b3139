// Command weft is the client, the ApplicationMaster and the program of every container.
package main

import "github.com/weft-hadoop/weft/client/cli"

// version is set by the build: -ldflags "-X main.version=1.2.3".
var version string

func main() {
	cli.Main(cli.Options{Version: version})
}
