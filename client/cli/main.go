// Package cli is the command line of weft. [Main] is the whole program.
//
// main.go runs the command and exits with its code. root.go lists the commands. Each command is in
// its own file, with a function newXCommand(*env) that returns it. Commands share these parts:
//
//   - env has the streams, the site settings, the plugins, the log and the masking of secrets.
//   - env.loadJob reads a job file and prints its mistakes.
//   - A command returns its error, and main prints it as text or JSON. A command that has already
//     printed everything returns reportedExit(code).
//
// Results go to standard output, everything else to standard error. The context of a command ends
// with the first SIGINT or SIGTERM (signal.go). The second signal ends the program at once.
package cli

import (
	"context"
	"log/slog"
	"os"
	_ "time/tzdata" // container hosts may lack a zone database
)

// Options say how a program differs from the plain weft.
type Options struct {
	// Version is what "weft version" prints. The default is the version of the main module.
	Version string
}

// Main runs the command that the arguments of the process name, and exits with its code.
func Main(o Options) {
	version = o.Version
	setTimerSlack()
	stopProfile := startProfile()
	stderr := newStderrWriter(os.Stderr)
	e := &env{stdin: os.Stdin, stdout: stdoutWriter{os.Stdout, stderr}, stderr: stderr, environ: os.Environ(), onLog: logLibraries}
	if dir, err := os.Getwd(); err == nil && os.Getenv("PWD") == "" {
		e.environ = append(e.environ, "PWD="+dir) // only a shell sets it, and the quickstart job uses it
	}
	ctx, stop := untilSignal(context.Background(), func(s signalError) { os.Exit(e.reportSignal(s, stderr)) })
	code := e.main(ctx, os.Args[1:])
	_ = os.Stdout.Close() // the caller may read it to EOF before it reads standard error
	stderr.close()
	stop()
	stopProfile()
	os.Exit(code)
}

// logLibraries catches what libraries write to the default logs. They use package log only for problems.
func logLibraries(log *slog.Logger) {
	slog.SetLogLoggerLevel(slog.LevelWarn)
	slog.SetDefault(log)
}
