// Command weft is the client, the ApplicationMaster and the program of every container.
package main

import "github.com/weft-hadoop/weft/client/cli"

// release is the version of this source. It is no git tag, because a copy of the source may lack the tags.
// The Makefile reads this line.
const release = "0.10.0"

// version can be replaced by the build: -ldflags "-X main.version=0.10.0-site1".
var version = release

func main() {
	cli.Main(cli.Options{Version: version})
}
