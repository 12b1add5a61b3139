package web

import (
	"github.com/weft-hadoop/weft/client/internal/dirtyrows"
	"github.com/weft-hadoop/weft/plugins"
)

func apiDirtyOperations() []apiOperation {
	return []apiOperation{
		newOperation("GET /runs/{id}/dirty", "listDirtyGroups", editors, shows, (*call).apiDirtyGroups, "Count the dirty rows by table, column and code. The answer has no values."),
		newOperation("GET /runs/{id}/dirty/rows", "listDirtyRows", editors, shows, (*call).apiDirtyRows, "Show dirty rows with their values."),
		newOperation("GET /runs/{id}/dirty/export", "exportDirtyRows", editors, shows, (*call).apiExportDirty, "Download all dirty rows with their values."),
		newOperation("POST /runs/{id}/dirty/replay", "replayDirtyRows", editors, edits, (*call).apiReplayDirty,
			"Write the dirty rows of one table, and a job that loads them, into a new folder of the job folder. It does not run the job."),
	}
}

type apiDirtyGroups struct {
	RunID  string            `json:"run_id"`
	Dirty  int64             `json:"rows_dirty"`
	Groups []dirtyrows.Group `json:"groups"`
}

func (c *call) apiDirtyGroups(in *apiRunTableInput) (*apiDirtyGroups, error) {
	run, err := c.findRunInput(in.apiRunInput, in.Table)
	if err != nil {
		return nil, err
	}
	out := &apiDirtyGroups{RunID: run.ID}
	out.Groups, err = dirtyrows.Groups(c.ctx, run)
	for _, group := range out.Groups {
		out.Dirty += group.Rows
	}
	return out, err
}

// apiDirtyInput selects dirty rows.
type apiDirtyInput struct {
	apiRunTableInput
	Code   plugins.RowCode `query:"code" doc:"Only the rows with this reason, such as too_long."`
	Column string          `query:"column" doc:"Only the rows that were refused for this column."`
}

func (in *apiDirtyInput) options(limit int) dirtyrows.Options {
	o := dirtyrows.Options{Limit: limit, Code: in.Code}
	if in.Column != "" {
		o.Column = &in.Column
	}
	return o
}

type apiDirtyRowsInput struct {
	apiDirtyInput
	Limit int `query:"limit" range:"1,1000" default:"20" doc:"The largest number of rows."`
}

func (c *call) apiDirtyRows(in *apiDirtyRowsInput) (*dirtyrows.Rows, error) {
	run, err := c.findRunInput(in.apiRunInput, in.Table)
	if err != nil {
		return nil, err
	}
	return dirtyrows.List(c.ctx, run, in.options(in.Limit))
}

type apiExportInput struct {
	apiDirtyInput
	Format dirtyrows.Format `query:"format" values:"jsonl,csv" default:"jsonl" doc:"jsonl is exact. csv is for spreadsheets, and takes the rows of one table."`
}

type apiExport struct{}

func (apiExport) mediaTypes() []string { return []string{"application/jsonl", "text/csv"} }

func (c *call) apiExportDirty(in *apiExportInput) (apiExport, error) {
	run, err := c.findRunInput(in.apiRunInput, in.Table)
	if err != nil {
		return apiExport{}, err
	}
	mediaType := "application/jsonl"
	if in.Format == dirtyrows.Spreadsheet {
		mediaType = "text/csv"
	}
	return apiExport{}, c.stream(mediaType, func(w *startedWriter) error { return dirtyrows.Write(c.ctx, run, w, in.Format, in.options(0)) })
}

type apiReplayInput struct {
	apiRunInput
	Table string `json:"table" doc:"The table, if several have dirty rows."`
}

func (c *call) apiReplayDirty(in *apiReplayInput) (*dirtyrows.Replayed, error) {
	run, err := c.findRunInput(in.apiRunInput, in.Table)
	if err != nil {
		return nil, err
	}
	return c.replayDirty(run, dirtyrows.Options{})
}
