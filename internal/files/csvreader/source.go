package csvreader

import (
	"context"
	"errors"

	"github.com/weft-hadoop/weft/internal/files/filesource"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/plugins"
)

var _ plugins.SelectionComparer = (*Reader)(nil)

// SelectedRows implements plugins.SelectionComparer.
func (r *Reader) SelectedRows() string {
	return r.search().SelectedRows(textfile.Constants(r.config.Column))
}

// Overlap implements plugins.SelectionComparer.
func (r *Reader) Overlap(_ context.Context, selection string) plugins.Overlap {
	return r.search().Overlap(textfile.Constants(r.config.Column), selection)
}

// SourceInfo implements plugins.SourceDescriber.
func (r *Reader) SourceInfo() plugins.SourceInfo {
	info := r.SourceInfoFor(r.search(), r.config.named, r.config.local)
	info.HasTypes = r.typed != nil
	info.Layouts = r.columnLayouts
	info.CheckFields = r.checkFields
	return info
}

// search finds the job's files.
func (r *Reader) search() filesource.Search {
	s := filesource.Search{Source: &r.Source, Paths: r.config.Path, Rule: r.config.Rule, Screens: !r.config.AllFiles, Inspect: r.inspect}
	switch {
	case s.Rule != nil:
	case r.config.isNative():
		s.Rule = filesource.FlatPaths{RefusesFolders: r.config.Infer}
	default:
		s.Rule = filesource.DataXPaths{}
	}
	return s
}

// Splits implements plugins.Splitter. It groups files into splits of about the same size.
func (r *Reader) Splits(ctx context.Context, want int) ([]plugins.Split, error) {
	files, err := r.search().Inspected(ctx)
	if err == nil {
		err = r.refuseDoubts(ctx)
	}
	if err != nil {
		return nil, err
	}
	r.LogLeftOut(r.setup.Log)
	if r.typed != nil {
		return r.typed.Splits(files, want)
	}
	s := filesource.Splitter{Traits: r.layout(r.config, nil).ofFileType().Traits(), MinPieceBytes: r.minPiece,
		Codec: func(f filesource.File) (codec string, err error) {
			err = r.withText(ctx, r.config, f, func(text *textfile.Text) (bool, error) {
				codec = string(text.Codec)
				return false, nil
			})
			return codec, err
		}}
	if r.config.isNative() && !r.setup.KeepsFilesWhole && r.config.FileType != workbook && r.config.FileType != jsonLines {
		s.CanBeCut = func(f filesource.File) (canBeCut bool, err error) {
			err = r.withText(ctx, r.config, f, func(text *textfile.Text) (bool, error) {
				canBeCut = text.CanBeCut(r.config.format())
				return false, nil
			})
			return canBeCut, err
		}
	}
	return s.Split(files, want)
}

// inspect opens some of the files and looks for the columns, so that a job that cannot
// read them is refused before any row moves.
func (r *Reader) inspect(ctx context.Context, files *filesource.FileList) error {
	if err := r.settle(ctx); err != nil {
		return err
	}
	if r.typed != nil {
		return r.typed.Inspect(ctx, files)
	}
	if r.config.Infer {
		return nil // inference has opened the same files
	}
	columns, err := r.columns(ctx)
	if errors.Is(err, plugins.ErrNoRows) {
		return nil
	}
	if err != nil {
		return err
	}
	for file := range files.Sample() {
		f, err := r.openFile(ctx, file)
		if err != nil {
			return err
		}
		if !f.isEmpty {
			err = r.layout(r.config, columns).bind(f)
		}
		if err = errors.Join(err, f.Close()); err != nil {
			return err
		}
	}
	return nil
}

// Check implements plugins.Checker. It leaves the types of a large CSV file to the plan, which needs them anyway.
// It also leaves a total to the plan, because only that knows the answers of a person.
func (r *Reader) Check(ctx context.Context) []plugins.Finding {
	search := r.search()
	search.Inspect = func(ctx context.Context, files *filesource.FileList) (err error) {
		defer func() {
			if errors.Is(err, textfile.ErrTotal) {
				err = nil
			}
		}()
		if r.config.Infer && r.config.found == nil && files.Bytes > headBytes {
			s := &sampler{Reader: r, found: new(inferred), skipsTypes: true}
			if err := s.infer(ctx); err != nil || s.isText {
				return err
			}
		}
		return r.inspect(ctx, files)
	}
	return search.Check(ctx, plugins.OK)
}

var _ filesource.Chooser = (*Reader)(nil)

// ListFiles implements filesource.Chooser.
func (r *Reader) ListFiles(ctx context.Context) (*filesource.FileList, error) {
	return r.search().Files(ctx)
}
