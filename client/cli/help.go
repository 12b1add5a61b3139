package cli

import (
	"cmp"
	"embed"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/spelling"
)

// topics has sections of the manual as plain text. make generate writes them, and test/repo/settings chooses the sections.
//
//go:embed topics/*.txt
var topics embed.FS

func topicNames() (names []string) {
	files, _ := topics.ReadDir("topics") // the folder is embedded
	for _, file := range files {
		names = append(names, strings.TrimSuffix(file.Name(), ".txt"))
	}
	return names
}

func newHelpCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "help [COMMAND | TOPIC | ERROR CODE]",
		Short:   "Explain a command, a topic or an error code",
		Example: "  weft help copy\n  weft help masks\n  weft help E3006",
		RunE:    e.showHelp,
		ValidArgsFunction: func(cmd *cobra.Command, list []string, _ string) ([]string, cobra.ShellCompDirective) {
			found, _, _ := cmd.Root().Find(list) // it returns the deepest command that exists
			return helpWords(found), cobra.ShellCompDirectiveNoFileComp
		},
	}
	withoutSettings(cmd)
	return cmd
}

// helpWords lists what weft help takes after the name of a command.
func helpWords(parent *cobra.Command) (words []string) {
	if !parent.HasParent() {
		words = topicNames()
	}
	for _, below := range parent.Commands() {
		if below.IsAvailableCommand() {
			words = append(words, below.Name())
		}
	}
	return words
}

func (e *env) showHelp(cmd *cobra.Command, list []string) error {
	if found, _, err := cmd.Root().Find(list); err == nil && (found.HasParent() || len(list) == 0) {
		found.InitDefaultHelpFlag()
		return found.Help()
	}
	word := strings.Join(list, " ")
	if text := e.explanationOf(word); text != "" {
		_, err := fmt.Fprint(cmd.OutOrStdout(), text)
		return err
	}
	problem := errcode.New(errcode.Usage, cmd.CommandPath(), fmt.Errorf("%q is no command, topic or error code", word))
	problem.Hint = cmp.Or(spelling.DidYouMean(word, helpWords(cmd.Root())), "the topics are "+strings.Join(topicNames(), ", "))
	return problem
}

// explanationOf returns the text of a topic or an error code; "" for any other word.
func (e *env) explanationOf(word string) string {
	if text, err := topics.ReadFile("topics/" + strings.ToLower(word) + ".txt"); err == nil {
		return strings.Replace(string(text), systemsMark, urlsOfSystems(e.allPlugins()), 1)
	}
	for _, entry := range errcode.Table() {
		if strings.EqualFold(word, entry.Code) {
			return explanationOfCode(entry)
		}
	}
	return ""
}

func explanationOfCode(entry errcode.Entry) string {
	text := fmt.Sprintf("%s: %s\n\nWhat to do: %s\nExit code:  %s\n", entry.Code, entry.Meaning, entry.Remedy, entry.ExitText())
	if details := entry.Details(); details != "" {
		text += "\n" + details
	}
	return text
}
