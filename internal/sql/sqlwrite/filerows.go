package sqlwrite

import (
	"context"
	"strings"

	"github.com/weft-hadoop/weft/internal/ledger"
	"github.com/weft-hadoop/weft/internal/sql/sqldb"
	"github.com/weft-hadoop/weft/internal/sql/sqlread"
	"github.com/weft-hadoop/weft/internal/sql/sqltext"
	"github.com/weft-hadoop/weft/plugins"
)

// FindFileRows implements ledger.RowRemover.
func (w *Writer) FindFileRows(ctx context.Context, file ledger.FileRows) (int64, error) {
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return 0, err
	}
	condition, err := w.fileCondition(ctx, s, file)
	if err != nil {
		return 0, err
	}
	return sqldb.QueryNumber(ctx, s, "SELECT COUNT(*) FROM "+w.Quoted(w.Target)+" WHERE "+condition)
}

// RemoveFileRows implements ledger.RowRemover.
func (w *Writer) RemoveFileRows(ctx context.Context, files []ledger.FileRows) (rows int64, _ error) {
	s, err := w.DB.Connect(ctx)
	if err != nil {
		return 0, err
	}
	err = sqldb.OnAllRows(s, func() error {
		return sqldb.WithTransaction(ctx, s, func() (err error) {
			rows, err = w.deleteFileRows(ctx, s, files)
			return err
		})
	})
	return rows, err
}

// ReplaceFileRows implements job.FileStagingWriter. It follows StageFiles.
func (w *Writer) ReplaceFileRows(column, path string) {
	w.replacedFiles = append(w.replacedFiles, ledger.FileRows{Column: column, Path: path})
}

// deleteFileRows deletes the rows of some files within the transaction of its caller.
func (w *Writer) deleteFileRows(ctx context.Context, s sqldb.Session, files []ledger.FileRows) (rows int64, _ error) {
	for _, file := range files {
		condition, err := w.fileCondition(ctx, s, file)
		if err != nil {
			return 0, err
		}
		deleted, err := s.Exec(ctx, "DELETE FROM "+w.Quoted(w.Target)+" WHERE "+condition)
		if err != nil {
			return 0, err
		}
		rows += deleted
	}
	return rows, nil
}

// fileCondition selects the rows of a file. It fails if their DELETE could change other rows.
func (w *Writer) fileCondition(ctx context.Context, s sqldb.Session, file ledger.FileRows) (string, error) {
	if w.Config.SkipExisting {
		return "", ledger.NoProof("the job skips existing rows, so other files may have had the same ones")
	}
	t, err := s.DescribeTable(ctx, w.Target)
	if plugins.ReasonOf(err) == plugins.ReasonNotFound {
		return "", ledger.NoProof("the table is missing")
	} else if err != nil {
		return "", err
	}
	c, isKnown := t.PartColumn(file.Column)
	if !isKnown || c.Kind != plugins.KindString {
		return "", ledger.NoProof("the table has no column " + file.Column + " for text")
	}
	if strings.Contains(file.Path, `\`) { // a setting of the server decides what it means in a literal
		return "", ledger.NoProof("the path of the file has a backslash")
	}
	if err := w.refuseSideEffects(ctx, s); err != nil {
		return "", err
	}
	literal := sqltext.QuoteText(file.Path)
	if typed := w.System.Merger.KeyLiteral; typed != nil {
		literal = typed(sqlread.KeyColumn{Name: c.Name, Kind: c.Kind, Type: c.SourceType}, "=", file.Path)
	}
	return w.System.Quote(c.Name) + " = " + literal, nil
}
