package cli

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/weft-hadoop/weft/client/internal/copyjob"
	"github.com/weft-hadoop/weft/internal/format/xlsxfile"
	"github.com/weft-hadoop/weft/internal/jobfile/siteconf"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/plugins"
)

// Many tables go into one workbook as into a pipe. The run writes a temporary workbook for each table. After its success
// their sheets are combined, and the result takes the place of the target in one step.

// writesWorkbook reports whether the target is a local workbook.
func (f *copyFlags) writesWorkbook() bool {
	_, isURL := siteconf.SchemeOf(f.Target)
	_, err := os.Stat(filepath.Dir(f.Target))
	isLocal := !isURL && !isPipe(f.Target) && (err == nil || filepath.IsAbs(f.Target) || strings.HasPrefix(f.Target, "."))
	return isLocal && isWorkbookName(f.Target)
}

func isWorkbookName(name string) bool { return strings.EqualFold(filepath.Ext(name), ".xlsx") }

func (f *copyFlags) checkWorkbook(cmd *cobra.Command) error {
	const useFiles = "write a workbook for each table, with a target such as ./out/{table}.xlsx"
	target, err := os.Stat(f.Target)
	exists := err == nil
	source, err := os.Stat(strings.TrimSuffix(f.Source, "/"))
	isOwnSource := exists && err == nil && os.SameFile(source, target)
	unfit := append([]string{"incremental", "history", "logical-date"}, notWithPipes...)
	switch i := slices.IndexFunc(unfit, cmd.Flags().Changed); {
	case i >= 0:
		return pipeError("--"+unfit[i], useFiles, errors.New("only a single run on this machine writes several sheets"))
	case strings.Contains(f.Target, "${"):
		return pipeError("target", "let the shell fill in the name", errors.New("the name of a workbook with several sheets takes no variable"))
	case f.Mode != "" && f.Mode != plugins.LoadReplace:
		return pipeError("target", "use weft copy --replace", errors.New("a workbook with several sheets is always written whole"))
	case isOwnSource:
		return pipeError("target", "give it another name", errors.New("it is the source"))
	case exists && f.Mode == "":
		return pipeError("target", "nothing was changed; add --replace to replace all its sheets", fmt.Errorf("%s exists", f.Target))
	}
	return nil
}

// withSheetFiles returns the options of a copy into the temporary workbooks.
func (e *env) withSheetFiles(cmd *cobra.Command, f *copyFlags, o copyjob.Options) (_ copyjob.Options, err error) {
	if err := f.checkWorkbook(cmd); err != nil {
		return o, err
	}
	name := pick.If(len(f.Schemas) > 0, "{schema}_{table}", "{table}")
	p := &e.pipes
	p.target, p.hasSheets, p.mayReplace = f.Target, true, f.Mode == plugins.LoadReplace
	p.result, err = p.newFile(job.PipeFolderPrefix, xlsxfile.SheetFilePrefix+name+".xlsx")
	o.Target, o.Mode = p.result, ""
	return o, err
}

// combineSheets writes the workbook after a run that has succeeded, and names its sheets in the result.
func (e *env) combineSheets(r *job.Result) error {
	p := &e.pipes
	files, err := p.writtenFiles()
	if err != nil {
		return err
	}
	if len(files) == 0 || len(files) != len(r.Tables) {
		return fmt.Errorf("write %s: %d tables have made %d sheets", p.target, len(r.Tables), len(files))
	}
	tables := make([]string, len(files))
	for i, file := range files {
		if tables[i], err = xlsxfile.TableOfSheetFile(filepath.Base(file)); err != nil {
			return err
		}
	}
	names := xlsxfile.SheetNames(tables)
	sheetOfFile := map[string]string{}
	for i, name := range names {
		sheetOfFile[filepath.Base(files[i])] = p.target + "/" + name
		if name != tables[i] {
			e.warn(job.Warning{Subject: "target", Message: fmt.Sprintf("the sheet of table %q is called %q, because Excel does not take that name", tables[i], name)})
		}
	}
	r.Outputs = []string{p.target}
	for i, t := range r.Tables {
		r.Tables[i].Target = sheetOfFile[filepath.Base(t.Target)]
	}
	if err := p.writeWorkbook(files, names); err != nil {
		return fmt.Errorf("write %s: %w", p.target, err)
	}
	return nil
}

// writeWorkbook gives the target its whole new content, or leaves it as it is. A replaced file keeps its permissions.
func (p *pipes) writeWorkbook(files, names []string) error {
	folder := filepath.Dir(p.target)
	if err := os.MkdirAll(folder, 0o777); err != nil {
		return err
	}
	mode := fs.FileMode(0o666)
	if old, err := os.Stat(p.target); err == nil && !p.mayReplace {
		return fs.ErrExist
	} else if err == nil {
		mode = old.Mode().Perm()
	}
	file, err := os.OpenFile(filepath.Join(folder, ".weft-"+rand.Text()), os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode)
	if err != nil {
		return err
	}
	err = errors.Join(xlsxfile.Combine(file, files, names), file.Sync(), file.Close())
	if err == nil {
		err = os.Rename(file.Name(), p.target)
	}
	if err != nil {
		return errors.Join(err, os.Remove(file.Name()))
	}
	return nil
}
