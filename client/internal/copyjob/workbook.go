package copyjob

import (
	"os"
	"path"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/internal/format/xlsxfile"
)

// A workbook as a source is a database whose tables are its sheets. One with a single sheet is also one table, with the
// name of its file.

// readsSheetsAsTables reports whether the source is a workbook that counts as many tables.
func (b *Builder) readsSheetsAsTables(targetTakesOne bool) bool {
	book := b.From.WorkbookPath()
	_, hasFlag := b.Files["sheet"]
	namesSheet := hasFlag || b.From.Settings["sheet"] != nil || slices.ContainsFunc(b.Reader, func(s string) bool { return strings.HasPrefix(s, "sheet=") })
	return book != "" && !namesSheet && (b.SelectsTables() || !targetTakesOne && hasSeveralSheets(book))
}

// refuseSheetAsTarget refuses shop.xlsx/orders, which would give CSV files in a folder with the name of a workbook.
func (b *Builder) refuseSheetAsTarget() error {
	book := path.Dir(b.Target)
	isSheet := b.To.Provider.Name == "txtfile" && xlsxfile.HasExtension(book) && path.Ext(b.Target) == "" && b.Format == ""
	if !isSheet {
		return nil
	}
	if info, err := os.Stat(book); err == nil && info.IsDir() {
		return nil
	}
	return apierror.Usage("target", "end the target with the name of the workbook", "weft writes a whole workbook, not one sheet of %s", path.Base(book))
}

// hasSeveralSheets reports whether a local workbook has several visible sheets with values. The reader reports all errors.
func hasSeveralSheets(name string) bool {
	file, err := os.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		return false
	}
	sheets, err := xlsxfile.FilledSheets(file, info.Size())
	visible := slices.DeleteFunc(sheets, func(s xlsxfile.Sheet) bool { return s.IsHidden })
	return err == nil && len(visible) > 1
}
