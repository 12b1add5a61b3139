package manual

import (
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// step is a command of a console block, and the output that the page shows for it.
type step struct {
	command string
	output  []string
}

// parseSteps cuts a console block into steps. A command begins with "$ " and ends where the shell ends it.
func parseSteps(text string) ([]step, error) {
	var steps []step
	continued := false
	for line := range strings.Lines(text) {
		command, prompted := strings.CutPrefix(line, "$ ")
		switch {
		case continued:
			steps[len(steps)-1].command += line
		case prompted:
			steps = append(steps, step{command: command})
		case len(steps) == 0:
			return nil, errors.New(`a console block begins with "$ "; output alone belongs in a text block`)
		default:
			steps[len(steps)-1].output = append(steps[len(steps)-1].output, strings.TrimSuffix(line, "\n"))
			continue
		}
		_, err := parseScript(steps[len(steps)-1].command)
		continued = err != nil || strings.HasSuffix(line, "\\\n")
	}
	return steps, nil
}

// schedulerVariable is a variable such as ${system.biz.date}, which a scheduler replaces before the shell sees it.
var schedulerVariable = regexp.MustCompile(`\$\{\w+(\.\w+)+\}`)

// script is what a shell script calls and writes.
type script struct {
	calls [][]string // program and arguments
	jobs  []string   // here-documents that are JSON
}

// parseScript finds the calls of a script without running it. Variables and command substitutions get made-up values.
func parseScript(text string) (script, error) {
	var s script
	file, err := syntax.NewParser().Parse(strings.NewReader(schedulerVariable.ReplaceAllString(text, anyValue)), "")
	if err != nil {
		return s, err
	}
	config := &expand.Config{
		Env: expand.FuncEnviron(func(name string) string {
			if value, ok := map[string]string{"IFS": " ", "PWD": "/home/etl", "HOME": "/home/etl"}[name]; ok {
				return value
			}
			return anyValue
		}),
		CmdSubst: func(w io.Writer, _ *syntax.CmdSubst) error {
			_, err := fmt.Fprint(w, anyValue)
			return err
		},
		ProcSubst: func(*syntax.ProcSubst) (string, error) { return "/dev/null", nil },
	}
	syntax.Walk(file, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.CallExpr:
			call, problem := expand.Fields(config, node.Args...)
			if err = errors.Join(err, problem); len(call) > 0 {
				s.calls = append(s.calls, call)
			}
		case *syntax.Redirect:
			if isHere := node.Op == syntax.Hdoc || node.Op == syntax.DashHdoc; isHere && !node.ClosePos.IsValid() {
				err = errors.Join(err, errors.New("a here-document has no end"))
			}
			if node.Hdoc != nil && strings.HasPrefix(node.Hdoc.Lit(), "{") {
				s.jobs = append(s.jobs, node.Hdoc.Lit())
			}
		}
		return true
	})
	return s, err
}

// parseShellBlock parses a block of the language console, sh or bash.
func parseShellBlock(b block) (script, error) {
	if b.language != "console" {
		return parseScript(b.text)
	}
	steps, err := parseSteps(b.text)
	if err != nil {
		return script{}, err
	}
	var commands strings.Builder
	for _, s := range steps {
		commands.WriteString(s.command)
	}
	return parseScript(commands.String())
}
