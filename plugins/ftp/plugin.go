package ftp

import (
	"context"
	_ "embed"
	"fmt"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/files/tablefiles"
	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/plugins"
)

var (
	//go:embed sample.json
	ftpSample string
	//go:embed sample-sftp.json
	sftpSample string
)

// Plugins returns "ftp" and "sftp". They differ only in the default of protocol.
func Plugins(find fsys.Find) []plugins.Plugin {
	return []plugins.Plugin{
		plugin("ftp", "reads and writes files on an FTP or FTPS server", ftpSample, ftpPresentation, find),
		plugin("sftp", "reads and writes files on an SFTP server", sftpSample, sftpPresentation, find),
	}
}

func plugin(name, summary, sample string, shown plugins.Presentation, find fsys.Find) plugins.Plugin {
	return plugins.Plugin{
		Name:            name,
		Summary:         summary,
		Sample:          sample,
		Presentation:    shown,
		URLs:            urlsOf(name),
		NewReaderConfig: func() plugins.Config { return newReaderConfig(name) },
		NewWriterConfig: func() plugins.Config { return newWriterConfig(name) },
		Source:          tableSource{find},
		Target:          targetOf,
		NewReader: func(c plugins.Config, s plugins.Setup) (plugins.Reader, error) {
			config, ok := c.(*ReaderConfig)
			if !ok || config.files == nil {
				return nil, fmt.Errorf("make %s reader: the %T is not a validated ReaderConfig", name, c)
			}
			files := config.files.NewReader(s, config.loggedIn(find), config.markers)
			isInHome := func(path string) bool { return strings.HasPrefix(strings.TrimPrefix(path, "/"), "~") }
			return reader{files.(fileReader), &config.Server, !slices.ContainsFunc(config.Path, isInHome)}, nil
		},
		NewWriter: func(c plugins.Config, s plugins.Setup) (plugins.Writer, error) {
			config, ok := c.(*WriterConfig)
			if !ok || config.files == nil {
				return nil, fmt.Errorf("make %s writer: the %T is not a validated WriterConfig", name, c)
			}
			if s.Dialect == plugins.DialectFlinkX {
				config.files.Naming.Single.Channels = s.Channel
			}
			files, err := tablefiles.NewWriter(&config.files.WriterConfig, s, config.loggedIn(find))
			if err != nil {
				return nil, err
			}
			return writer{files, &config.Server}, nil
		},
	}
}

type writer struct {
	*tablefiles.Writer
	server *Server
}

// Check implements plugins.Checker.
func (w writer) Check(ctx context.Context) []plugins.Finding { return w.server.check(ctx, w.Writer) }

var _ plugins.TargetRecorder = writer{}

// Survey implements plugins.TargetRecorder. Its answer is not in the plan, but in the spool folder.
func (w writer) Survey(ctx context.Context) (string, error) { return "", w.ChooseUpload(ctx) }

// TargetInfo implements plugins.TargetDescriber.
func (w writer) TargetInfo() plugins.TargetInfo {
	info := w.Writer.TargetInfo()
	info.LocalFiles = w.server.localFiles()
	info.Delivery.Ledger = "" // others take the files of a file server away
	return info
}
