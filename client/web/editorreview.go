package web

import (
	"slices"

	"github.com/weft-hadoop/weft/client/internal/draft"
	"github.com/weft-hadoop/weft/client/internal/jobtext"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/client/internal/planning"
	"github.com/weft-hadoop/weft/client/internal/start"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/plugins"
)

// reviewView is the last step.
type reviewView struct {
	// Limits has the controls that this step is about, each with a label of its own.
	Limits   []labelledField
	Other    fieldGroups
	Commands draft.Commands
	// IsNative says that the job has forms, and IsSaved that the commands name a file with this text.
	IsNative, IsSaved bool
	Source, Target    jobPlace
	Mode              plugins.LoadMode
	// Unchosen lists the empty sides. CanCheck says that the text has no mistake.
	Unchosen             []string
	CanCheck, HasCluster bool
	// When is nil if the forms cannot change the text.
	When *whenView
}

type labelledField struct {
	Label string
	Field field
}

func showReview(e *editor) (any, error) {
	v := &reviewView{IsNative: e.text.IsNative(), IsSaved: e.draft.IsSaved(e.text), Commands: e.draft.Commands(e.name(), e.text)}
	v.Source, v.Target, v.Unchosen, v.HasCluster = e.placeOf("reader"), e.placeOf("writer"), e.unchosen(), e.client.HasCluster()
	v.CanCheck = len(v.Unchosen)+len(mistakesIn(e.findings())) == 0
	if v.IsNative {
		_, v.Mode = e.draft.Modes(e.text)
	}
	all := e.fields(jobtext.SettingPath(), jobfile.JobSettings())
	if v.IsNative && !e.text.IsYAML() {
		v.When = e.showWhen(takeFields(&all, "every")[0], v.Mode)
	}
	for _, key := range [][2]string{{"speed", "channel"}, {"speed", "record"}, {"speed", "bytes"}, {"errorLimit", "record"}, {"errorLimit", "percentage"}} {
		if i := slices.IndexFunc(all, func(f field) bool { return f.Key == key[0] }); i >= 0 {
			for _, f := range takeFields(&all[i].Fields, key[1]) {
				v.Limits = append(v.Limits, labelledField{"editor.limit." + key[0] + "." + key[1], f})
			}
		}
	}
	v.Other = groupFields("setting-other", slices.DeleteFunc(all, func(f field) bool { return f.Kind == "object" && len(f.Fields) == 0 }))
	return v, nil
}

// planView has the tables of a plan, also of a job with one. Those that fail come first, and More are left out.
type planView struct {
	Tables []planning.TablePlan
	More   int
}

const maxPlannedTables = 100

func planViewOf(p *planning.Plan) planView {
	tables := slices.Clone(p.Tables)
	if len(tables) == 0 {
		one := planning.TablePlan{Table: p.Job.Reader.Plugin, Target: p.Job.Writer.Plugin, Columns: len(p.Columns), Splits: len(p.Splits), Guarantee: p.Guarantee, DDL: p.DDL,
			Hidden: p.Hidden, ExitCode: p.ExitCode,
			Remarks: slices.DeleteFunc(slices.Concat(p.Remarks, p.Target), func(r operation.Remark) bool { return r.Grade == "OK" })}
		for _, split := range p.Splits {
			if one.Rows += split.Rows; split.Rows < 0 {
				one.Rows = -1
				break
			}
		}
		tables = append(tables, one)
	}
	slices.SortStableFunc(tables, func(a, b planning.TablePlan) int { return min(b.ExitCode, 1) - min(a.ExitCode, 1) })
	shown := min(len(tables), maxPlannedTables)
	return planView{tables[:shown], len(tables) - shown}
}

// startDraft runs the text. It must be that of the file, so that the run can be repeated.
func (c *call) startDraft(e *editor) error {
	c.savesForStart = true
	if err := e.nameCopy(); err != nil {
		return err
	}
	j, err := e.load()
	if err == nil {
		j, err = e.withCheckedRemedy(j)
	}
	if err == nil {
		err = e.save()
	}
	if err != nil {
		return err
	}
	on := operation.Backend(c.r.PathValue("backend"))
	if on == "cluster" {
		on = c.client.Cluster()
	}
	return c.startAndShow(e.file(), j, start.Options{Backend: on}, len(e.draft.Params(e.text)) > 0)
}
