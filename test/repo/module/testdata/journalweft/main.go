package main

import (
	"github.com/weft-hadoop/weft/client/cli"
	"github.com/weft-hadoop/weft/plugins"

	"example.com/etl/journal"
)

func main() {
	cli.Main(cli.Options{Plugins: []plugins.Plugin{journal.Journal}})
}
