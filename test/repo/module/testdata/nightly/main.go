package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"

	"github.com/weft-hadoop/weft/client"
	"github.com/weft-hadoop/weft/plugins"

	"example.com/etl/squares"
)

func main() {
	backend := flag.String("backend", "local", "local or yarn")
	program := flag.String("program", "", "the weft that the nodes run")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()

	c, err := client.New(client.Options{
		Plugins: []plugins.Plugin{squares.Squares},
		Program: *program,
		Notify:  func(e client.Event) { log.Println(e.Kind, e.Message) },
	})
	check(err)
	job, err := c.Load(flag.Arg(0), client.LoadOptions{})
	check(err)
	run, err := c.Start(ctx, job, client.StartOptions{Backend: client.Backend(*backend), RunID: "nightly"})
	check(err)
	result, err := run.Wait(ctx, client.WaitOptions{KillOnCancel: true})
	check(err)
	if result.State != client.Succeeded {
		log.Fatalf("%s: %s; %s", result.State, result.Cause, result.Hint)
	}
	verified, err := run.Verify(ctx)
	check(err)
	fmt.Println(result.RowsWritten, "rows,", verified.State)
}

func check(err error) {
	if e, ok := err.(*client.Error); ok {
		log.Printf("%s: %s; %s", e.Code, e.Message, e.Hint)
		os.Exit(e.ExitCode)
	}
}
