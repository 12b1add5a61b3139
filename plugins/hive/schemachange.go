package hive

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/sql/sqlconn"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// A table follows its source in one of three ways. None drops the table, so its views, grants and properties stay.
// New columns come last, because text files and the ORC files of Hive 4 are read by position.
// The usual way has no name: it alters the table before the first row, and the old files can be read as the new columns.
const (
	// byRewrite also converts the old files, whose rows the source cannot give back.
	byRewrite = "rewrite"
	// byRebuild alters the table within the commit, which replaces all files.
	byRebuild = "rebuild"
)

// follower plans how an existing table follows its source. It gives the planner the facts of Hive.
type follower struct {
	*writer
	d      *definition
	table  *metastore.Table
	source []plugins.Column
	// designed has the column that a new table would get for each one of source.
	designed []metastore.Column
	driver   *schemachange.Driver

	// isStrict says that a type which the table cannot take stops the run. Otherwise the run converts its values.
	isStrict bool
	// mayRebuild and mayRewrite say which ways are open.
	mayRebuild, mayRewrite bool
	// blocked is a column whose type stops the run.
	blocked schemachange.Column
}

// designChanges returns the table as it will be after the run.
func (w *writer) designChanges(ctx context.Context, d *definition, t *metastore.Table, source []plugins.Column, release int) (*metastore.Table, error) {
	isOwn := properties(t.Parameters).isTrue(createdProperty)
	policy := w.config.SchemaChange
	if policy == "" && isOwn && w.MayCreate() || w.setup.Migration.Rebuild {
		policy = schemachange.Follow
	}
	if policy == "" {
		if !isOwn {
			d.findings = append(d.findings, schemachange.UnusedChoices(w.config.Types, source, w.setup)...)
		}
		return t, nil
	}
	if isOwn {
		d.made = madeOf(t)
	}
	last := d.made
	d.fileType, d.Keys, d.isWefts = fileTypeOf(t), t.PartitionKeys, isOwn || w.setup.Migration.Rebuild
	canRebuild, err := w.canRebuild(ctx, d, t)
	if err != nil {
		return nil, err
	}
	d.canRebuild = canRebuild
	designed, err := w.designColumns(d, source)
	if err != nil {
		return nil, err
	}
	f := &follower{writer: w, d: d, table: t, source: source, designed: designed,
		isStrict: w.setup.Table != "" || w.config.SchemaChange != ""}
	f.makeRequest(policy, isOwn)
	d.mayRebuild = f.mayRebuild
	plan, err := f.plan(ctx)
	if err != nil {
		return nil, err
	}
	d.findings = append(d.findings, plan.Findings...)
	for _, name := range plan.Ignored {
		d.Ignored = append(d.Ignored, indexOf(designed, name))
		d.report(plugins.Warn, "schemaChange", "", "column %q is not written: %s has no such column, and schemaChange is ignore", name, w.fullName())
	}
	if policy != schemachange.Follow {
		return t, nil
	}
	if err := f.takeSteps(ctx, plan); err != nil {
		return nil, err
	}
	if plan.Made != nil {
		d.Changes.ChosenTypes = append(d.Changes.ChosenTypes, d.chosenTypes...)
		if err := f.followAttributes(ctx, last, release); err != nil {
			return nil, err
		}
		if err := f.noteMade(plan.Made); err != nil {
			return nil, err
		}
	}
	if d.Changes.Steps != nil {
		d.report(plugins.Note, "schemaChange", "", "%s will be altered: %s", w.fullName(), sqlconn.ShortList(d.Changes.Steps))
	}
	changed := *t
	changed.Storage.Columns = d.Columns
	return &changed, nil
}

// makeRequest finds out how far the run may change the table.
func (f *follower) makeRequest(policy string, isOwn bool) {
	t := f.table
	wanted := slices.DeleteFunc(slices.Clone(f.designed), func(c metastore.Column) bool { return indexOf(t.PartitionKeys, c.Name) >= 0 })
	named := policy // the planner is more careful with the types of an owner if the job names none
	if f.config.isChangeImplied {
		named = ""
	}
	r := schemachange.NewDriver(schemachange.Request{Migration: f.setup.Migration, Name: "table " + f.fullName(), Policy: named,
		Want: designOf(wanted), Have: designOf(t.Storage.Columns), CanRebuild: f.d.canRebuild,
		ConvertsValues: !f.isStrict, Widen: f.widen, Obstacle: f.obstacle, Parse: valuesOf}, f.sourceDefinition(f.source), f.source)
	f.driver = r
	for i, c := range wanted {
		r.Want.Columns[i] = f.d.wanted[indexOf(f.designed, c.Name)]
	}
	switch {
	case policy == schemachange.Fail: // each difference counts, whoever has made the column
		r.Made = r.Have
		r.WasDeclared = !isOwn
	case isOwn:
		r.Made = cmp.Or(f.d.made.Table, assumedDesign(t, wanted))
	}
	isMirror := f.isStrict || f.config.mode == filetarget.Overwrite // a plain append may come from any source
	followsSource := isOwn && policy == schemachange.Follow && isMirror
	r.IsDeclared = r.Rebuild || r.IsDeclared && followsSource
	f.mayRebuild = r.MayRebuild()
	f.mayRewrite = !f.mayRebuild && canRewrite(t)
}

// assumedDesign stands in for a design that is unknown. Only the columns of the source count as weft's. A type
// that holds their values stays, because the user may have chosen it.
func assumedDesign(t *metastore.Table, wanted []metastore.Column) *schemachange.Table {
	return designOf(slices.DeleteFunc(slices.Clone(wanted), func(c metastore.Column) bool {
		at := indexOf(t.Storage.Columns, c.Name)
		return at < 0 || !covers(t.Storage.Columns[at], c)
	}))
}

// plan asks the planner. Columns that cannot be dropped stay stale, because that loses nothing.
func (f *follower) plan(ctx context.Context) (schemachange.Plan, error) {
	if err := f.checkPartitionKeys(); err != nil {
		return schemachange.Plan{}, err
	}
	whyKept, err := f.whyNotPruned()
	if err != nil {
		return schemachange.Plan{}, err
	}
	f.driver.Prune = f.driver.Prune && whyKept == ""
	plan, err := f.driver.Plan()
	if refusal, ok := errors.AsType[*plugins.Error](err); ok && f.blocked.Name != "" {
		refusal.WithAdvice(remedy.Hint("%s; or %s", f.keepTypeHint(f.blocked.Name, f.blocked.Type), f.withLosses(ctx, remedy.OfError(refusal))))
	}
	for i, found := range plan.Findings {
		plan.Findings[i] = found.WithAdvice(f.withLosses(ctx, remedy.OfFinding(found)))
	}
	if stale := plan.Changes().StaleColumns; stale != nil && whyKept != "" {
		f.d.report(plugins.Warn, "prune", "", "%s keeps the stale columns %s: %s", f.fullName(), sqlconn.ShortList(stale), whyKept)
	}
	return plan, err
}

func (f *follower) keepTypeHint(column, kept string) string {
	return fmt.Sprintf(`keep the column with "types": {%q: %q}`, f.source[indexOf(f.designed, column)].Name, kept)
}

// checkPartitionKeys refuses another type of a key, which never changes. A table that follows a catalog goes on
// as long as the values fit.
func (f *follower) checkPartitionKeys() error {
	if !f.isStrict || f.driver.IsDeclared || f.driver.Policy == schemachange.Ignore {
		return nil
	}
	for _, key := range f.table.PartitionKeys {
		if at := indexOf(f.designed, key.Name); at >= 0 && !covers(key, f.designed[at]) {
			return f.fatal(plugins.ReasonSchema, f.keepTypeHint(key.Name, key.Type),
				"column %q is %s, and the source needs %s; weft does not change a partition key", key.Name, key.Type, f.designed[at].Type)
		}
	}
	return nil
}

// whyNotPruned says why a run that prunes cannot drop columns; "" if it can.
func (f *follower) whyNotPruned() (why string, _ error) {
	switch {
	case !f.driver.Prune:
		return "", nil
	case f.table.Transactional():
		return "Hive drops no column of a transactional table", nil
	case f.mayRebuild:
		return "", nil
	case !f.mayRewrite:
		return "its old files have them, and weft cannot rewrite those", nil
	}
	l, err := f.layoutOfTable(f.table)
	if l.Format.ByPosition {
		why = "Hive finds the columns of its old files by position"
	}
	return why, err
}

// valuesOf returns the Kind and the limits of a type. A type that weft does not know has no Kind.
func valuesOf(typ string) plugins.Column {
	c, _ := columnOf(metastore.Column{Type: typ})
	return c
}

func storedColumn(c schemachange.Column) metastore.Column {
	return metastore.Column{Name: c.Name, Type: c.Type}
}

// widen returns a type that holds the values of both columns. It leaves it to obstacle to refuse a type, because that can
// give the reason.
func (f *follower) widen(have, want schemachange.Column) (string, bool) {
	want.Type = withLengthOfSource(have, want)
	old, next := storedColumn(have), storedColumn(want)
	if covers(old, next) {
		return have.Type, true
	}
	if common, ok := f.commonType(old, next); ok {
		return common, true
	}
	if !f.isStrict && !f.mayRebuild && whyNotWidened(f.table, old, next) != "" {
		return "", false
	}
	return want.Type, true
}

// commonType returns the type in which a column that follows a catalog keeps its old rows beside the new ones.
func (f *follower) commonType(have, want metastore.Column) (string, bool) {
	if !f.driver.IsDeclared && !f.driver.HasNewCodes() || f.mayRebuild || isBucketColumn(f.table, have.Name) {
		return "", false
	}
	common, ok := commonType(have, want, f.mayRewrite)
	return common, ok && (common == have.Type || f.mayRewrite || isConvertedByHive(f.table, have))
}

// whyFilesChange says why the old files do not suit all engines after a step; "" if they do.
func (f *follower) whyFilesChange(step schemachange.Step) string {
	switch step.Kind {
	case schemachange.Drop:
		return "the old files have a dropped column"
	case schemachange.Widen:
		return whyNotWidened(f.table, storedColumn(step.Old), storedColumn(step.New))
	}
	return ""
}

// obstacle says why Hive cannot do the steps in place; "" if it can.
func (f *follower) obstacle(steps []schemachange.Step) (string, error) {
	for _, step := range steps {
		why := f.whyFilesChange(step)
		if why == "" || step.Kind == schemachange.Drop && f.mayRewrite {
			continue
		}
		if _, ok := f.commonType(storedColumn(step.Old), storedColumn(step.New)); !ok {
			f.blocked = step.Old
			return why, nil
		}
	}
	return "", nil
}

// takeSteps gives the definition its columns, and the way to them.
func (f *follower) takeSteps(ctx context.Context, plan schemachange.Plan) error {
	d, t := f.d, f.table
	d.Columns, d.Keys = slices.Clone(t.Storage.Columns), t.PartitionKeys
	d.Changes = plan.Changes()
	d.Changes.KeepsOldNames = hasNamesInFiles(t)
	for _, step := range plan.Steps {
		switch at := indexOf(d.Columns, step.Old.Name); step.Kind {
		case schemachange.Add:
			if err := f.checkName(step.New.Name); err != nil {
				return err
			}
			i := indexOf(f.designed, step.New.Name)
			f.completeColumn(d, f.source, i, &f.designed[i])
			d.Columns = append(d.Columns, f.designed[i])
		case schemachange.Widen, schemachange.Retype:
			d.Columns[at].Type = step.New.Type
		case schemachange.Drop:
			d.Columns = slices.Delete(d.Columns, at, at+1)
		}
		isReadBack := step.Kind == schemachange.Widen && f.syncsTopic() // the sync reads only files that have the table's types
		if f.mayRewrite && (f.whyFilesChange(step) != "" || isReadBack) {
			d.Way = byRewrite
		}
	}
	if f.driver.Rebuild && !t.Transactional() {
		slices.SortStableFunc(d.Columns, func(a, b metastore.Column) int { return f.placeOf(a) - f.placeOf(b) })
	}
	if sameColumns(d.Columns, t.Storage.Columns) {
		return nil
	}
	d.Before = t.Storage.Columns
	if d.Changes.IsRebuilt {
		d.Way = byRebuild
	}
	if d.Way == byRewrite {
		d.Changes.Steps = append(d.Changes.Steps, "the old files are rewritten with these columns")
	}
	return f.protectConstraints(ctx)
}

// placeOf returns the place of a column in the source. All others come last.
func (f *follower) placeOf(c metastore.Column) int {
	if at := indexOf(f.designed, c.Name); at >= 0 {
		return at
	}
	return len(f.designed)
}

// noteMade lets the run store the design, if that has changed.
func (f *follower) noteMade(design *schemachange.Table) error {
	f.d.made.Table = design
	data, err := f.d.made.encode()
	if !bytes.Equal(data, metastore.ReadLongProperty(f.table.Parameters, madeProperty)) || f.driver.Rebuild {
		f.d.Made = data
	}
	return err
}
