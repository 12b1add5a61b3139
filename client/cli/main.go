// Package cli is the command line of weft. [Main] is the whole program, and a program in another module can
// call it with plugins of its own.
//
// The commands parse flags, print and handle signals. The packages in client/internal do the work. root.go lists the
// commands, and each has its own file. A command returns its error, and env.main prints it as text or JSON. A
// command that has already printed everything returns reportedExit(code).
//
// Results go to standard output, everything else to standard error. The context of a command ends
// with the first SIGINT or SIGTERM (signal.go). The second signal ends the program at once.
package cli

import (
	"context"
	"log/slog"
	"os"
	_ "time/tzdata" // container hosts may lack a zone database

	"github.com/weft-hadoop/weft/plugins"
)

// Options say how a program differs from the plain weft.
type Options struct {
	// Version is what "weft version" prints. The default is the version of the main module.
	Version string
	// Plugins are added to the built-in ones. They also run on YARN, because the nodes get this program.
	Plugins []plugins.Plugin
}

// Main runs the command that the arguments of the process name, and exits with its code. Call it first in
// main: YARN starts the same program on its nodes.
func Main(o Options) {
	setTimerSlack()
	stopProfile := startProfile()
	stderr := newStderrWriter(os.Stderr)
	e := &env{Options: o, stdin: os.Stdin, stdout: stdoutWriter{os.Stdout, stderr}, stderr: stderr, environ: os.Environ(), onLog: slog.SetDefault}
	slog.SetLogLoggerLevel(slog.LevelWarn) // libraries use package log only for problems
	ctx, stop := untilSignal(context.Background(), func(s signalError, hint string) { os.Exit(e.reportSignal(s, hint, stderr)) })
	code := e.main(ctx, argumentsOfProgram(os.Args))
	_ = os.Stdout.Close() // the caller may read it to EOF before it reads standard error
	stderr.close()
	stop()
	stopProfile()
	os.Exit(code)
}
