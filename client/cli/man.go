package cli

import (
	"fmt"
	"os"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
)

// newManCommand writes the manual pages that packages install. SOURCE_DATE_EPOCH sets
// their date, so that the same source makes the same pages.
func newManCommand(e *env) *cobra.Command {
	cmd := &cobra.Command{
		Use:     "man FOLDER",
		Short:   "Write the manual pages into a folder",
		Example: "  weft man /usr/local/share/man/man1",
		Hidden:  true,
		Args:    oneArg("folder"),
		RunE: func(cmd *cobra.Command, list []string) error {
			if err := os.MkdirAll(list[0], 0o755); err != nil {
				return fmt.Errorf("write manual pages: %w", err)
			}
			root := cmd.Root()
			root.DisableAutoGenTag = true
			header := &doc.GenManHeader{Title: "WEFT", Section: "1", Source: "weft " + e.build().Version, Manual: "weft"}
			if os.Getenv("SOURCE_DATE_EPOCH") == "" {
				now := time.Now()
				header.Date = &now
			}
			return doc.GenManTree(root, header, list[0])
		},
	}
	withoutSettings(cmd)
	return cmd
}
