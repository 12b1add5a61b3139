package client

import (
	"context"

	"github.com/weft-hadoop/weft/client/internal/clean"
	"github.com/weft-hadoop/weft/client/internal/operation"
)

// CleanOptions say what is cleaned. The site settings clean.runs and clean.binaries say what is old.
type CleanOptions struct {
	// Backend is whose runs are cleaned; default Local.
	Backend Backend
	// Remove removes what is found. Otherwise nothing is changed.
	Remove bool
}

// Clean finds what old runs have left behind: their folders, their leftovers in sources and targets, and uploaded
// programs. It never touches an active run, or one whose unfinished commit must be resumed.
func (c *Client) Clean(ctx context.Context, o CleanOptions) (*CleanReport, error) {
	result, err := clean.Clean(ctx, c.env, o.internal())
	return convertPointer(result, publicCleanReport), exported(err)
}

// CleanReport says what Clean has found.
type CleanReport struct {
	// DryRun says that nothing was removed.
	DryRun bool `json:"dry_run"`
	// Removed lists what was removed, or would be. Kept lists what is old enough but must stay.
	Removed []CleanItem `json:"removed"`
	Kept    []CleanItem `json:"kept"`
	// Young counts runs and programs that are not old enough.
	Young int `json:"young"`
	// Files and Bytes are the size of what was removed, or would be.
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
}

// CleanItem is one thing that is removed or kept.
type CleanItem struct {
	// What is the kind of the item: "run", "output", "replaced", "export" or "program".
	What string `json:"what"`
	// Run is the run id, of all but programs.
	Run string `json:"run,omitempty"`
	// Table is set for what one table of a run has left.
	Table string `json:"table,omitempty"`
	// Path is where the item is.
	Path string `json:"path"`
	// Files and Bytes are its size.
	Files int   `json:"files"`
	Bytes int64 `json:"bytes"`
	// Age is the time since it was last changed, in seconds.
	AgeSeconds int64 `json:"age_seconds"`
	// Why is the reason for keeping it, or a remark.
	Why string `json:"why,omitempty"`
}

func (o CleanOptions) internal() clean.Options {
	return clean.Options{Backend: operation.Backend(o.Backend), Remove: o.Remove}
}

func publicCleanReport(v clean.Report) CleanReport {
	return CleanReport{DryRun: v.DryRun, Removed: convertAll(v.Removed, publicCleanItem),
		Kept: convertAll(v.Kept, publicCleanItem), Young: v.Young, Files: v.Files, Bytes: v.Bytes}
}

func publicCleanItem(v clean.Item) CleanItem { return CleanItem(v) }
