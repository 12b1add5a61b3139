package client_test

import (
	"context"
	"fmt"
	"log"
	"os"

	"github.com/weft-hadoop/weft/client"
)

// A program runs a job in its own process.
func Example() {
	state, err := os.MkdirTemp("", "weft-example")
	if err != nil {
		log.Fatal(err)
	}
	defer os.RemoveAll(state)

	c, err := client.New(client.Options{StateDir: state, Notify: func(e client.Event) { fmt.Println(e.Message) }})
	if err != nil {
		log.Fatal(err)
	}
	job, err := c.Load("numbers.json", client.LoadOptions{Params: map[string]string{"rows": "1000"}, Text: []byte(`{"weft": 1, "job": {"content": [{
		"reader": {"name": "stream", "parameter": {"rows": ${rows}, "column": [{"name": "id", "type": "id"}]}},
		"writer": {"name": "null"}}]}}`)})
	if err != nil {
		log.Fatal(err)
	}
	ctx := context.Background()
	run, err := c.Start(ctx, job, client.StartOptions{RunID: "numbers-1"})
	if err != nil {
		log.Fatal(err)
	}
	result, err := run.Wait(ctx, client.WaitOptions{KillOnCancel: true})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(result.State, result.RowsWritten)
	// Output:
	// run numbers-1 starts from scratch: it is new
	// SUCCEEDED 1000
}

// A program submits a job to YARN. The nodes run the file that Program names.
func ExampleClient_Start() {
	c, err := client.New(client.Options{Program: "/usr/local/bin/weft"})
	if err != nil {
		log.Fatal(err)
	}
	job, err := c.Load("orders.json", client.LoadOptions{Params: map[string]string{"bizdate": "20260301"}})
	if err != nil {
		log.Fatal(err)
	}
	run, err := c.Start(context.Background(), job, client.StartOptions{Backend: client.YARN, RunID: "orders-2026-03-01"})
	if err != nil {
		log.Fatal(err)
	}
	fmt.Println(run.ApplicationID, run.TrackingURL)
}
