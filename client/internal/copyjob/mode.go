package copyjob

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/apierror"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/sql/sqlconfig"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/plugins"
)

// setMode says what happens to the rows that the target has.
func (b *Builder) setMode() error {
	t, mode := b.To, cmp.Or(b.Mode, plugins.LoadEmpty)
	if b.Every != "" {
		b.JobSetting["every"] = b.Every
	}
	if mode == plugins.LoadEmpty {
		b.JobSetting["requireEmptyTarget"] = true
	}
	if mode == plugins.LoadEmpty && (b.Incremental != "" || b.NewFiles) { // only the first run needs an empty target
		mode = plugins.LoadAppend
	}
	settings, ok := t.Modes[mode]
	if _, canReplace := t.Modes[plugins.LoadReplace]; !ok && mode == plugins.LoadSync && canReplace {
		return t.Refuse("weft copy --replace gives it the rows of the source", "%s cannot be the target of a sync", t.Provider.Name)
	}
	if !ok {
		var flags []string
		for _, other := range slices.Sorted(maps.Keys(t.Modes)) {
			if other == plugins.LoadSync && mode == plugins.LoadUpsert && SyncAbilities(b.Env, t.Provider).ChangesRows() {
				flags = append(flags, "weft sync --deletes keep")
			} else if other != plugins.LoadEmpty && other != plugins.LoadSync {
				flags = append(flags, "--"+string(other))
			}
		}
		verb := map[plugins.LoadMode]string{plugins.LoadEmpty: "tell whether it has rows", plugins.LoadReplace: "replace rows", plugins.LoadAppend: "append rows"}[mode]
		return t.Refuse("it takes "+strings.Join(flags, " or "), "%s cannot %s here", t.Provider.Name, cmp.Or(verb, string(mode)))
	}
	for key, value := range settings {
		t.SetDefault(key, value) // checkMode limits the keys that replace it
	}
	if len(b.Key) > 0 && t.Key == nil {
		return apierror.Usage("--key", "", "the rows of %s have no key", t.Provider.Name)
	} else if len(b.Key) > 0 {
		maps.Copy(t.Settings, t.Key(b.Key))
	}
	return nil
}

// setSchemaOnly selects no rows, and asks for all that the target can create.
func (b *Builder) setSchemaOnly() error {
	switch {
	case !b.SchemaOnly:
		return nil
	case b.Mode != "" && b.Mode != plugins.LoadEmpty, b.SkipExisting, b.Where+b.Subset+b.Incremental+b.History != "", len(b.TableWhere) > 0:
		return apierror.Usage("--schema-only", "remove the flags that select, keep or replace rows", "it copies no rows")
	}
	b.Where = "1=0"
	if len(b.With) == 0 && b.To.Has("createWith") {
		b.With = []string{pick.If(b.hasTables, "schema", "all")}
	}
	return nil
}

func (b *Builder) setDataOnly() error {
	switch {
	case !b.DataOnly:
		return nil
	case !b.To.Has("dataOnly"):
		return apierror.Usage("--data-only", "remove it", "it moves an application into an SQL database, and %s is none", b.To.Provider.Name)
	case b.Mode != plugins.LoadSync:
		return apierror.Usage("--data-only", "use weft sync or weft cutover", "it is no flag of weft copy")
	case len(b.With)+len(b.Types) > 0:
		return apierror.Usage("--data-only", "remove --with and --type", "it creates no table, so the application chooses the types and indexes")
	}
	b.To.Settings["dataOnly"], b.To.Settings["create"] = true, "never"
	return nil
}

// setSkipExisting makes the copy an append.
func (b *Builder) setSkipExisting() error {
	switch {
	case !b.SkipExisting:
		return nil
	case !b.To.Has("skipExisting"):
		return apierror.Usage("--skip-existing", "copy only the new rows with --incremental", "only SQL databases skip rows, and %s does not", b.To.Provider.Name)
	case b.Mode != "" && b.Mode != plugins.LoadAppend:
		return apierror.Usage("--skip-existing", "remove one of them", "it leaves the old rows as they are, but --%s changes them", b.Mode)
	}
	b.Mode = plugins.LoadAppend
	b.To.Settings["skipExisting"] = true
	return nil
}

// checkBy refuses a sync by a column or by log into a target that cannot change single rows.
func (b *Builder) checkBy() error {
	if slices.Equal(b.By, []string{"compare"}) {
		b.By = nil
	}
	readsChanges := len(b.By) > 0 || b.LookBack != "" || b.CompareEvery != ""
	if can := SyncAbilities(b.Env, b.To.Provider); readsChanges && can.WithKey == plugins.SyncReplace && !can.FollowsLog() {
		return apierror.Usage("--by", "remove --by, --look-back and --compare-every",
			"a sync replaces all rows of %s, so it must read all", b.To.Provider.Name)
	}
	return nil
}

// SyncAbilities returns what a plugin can do as the target of a sync. It is zero for a plugin that does not tell. The plan
// of a run then asks the job's own writer.
func SyncAbilities(env *operation.Env, p plugins.Plugin) plugins.SyncAbilities {
	info, err := job.SyncInfoOf(env.Registry, p)
	if err != nil {
		return plugins.SyncAbilities{}
	}
	return info.SyncAbilities
}

// setCurrent lets the job read the current rows of a mergeable history. Where then filters the merged rows, and not their
// history.
func (b *Builder) setCurrent() error {
	if !b.Current {
		return nil
	}
	if b.History != "" || b.Incremental != "" || b.Merge {
		return apierror.Usage("--current", "remove --history, --incremental and --merge", "it reads the whole stored history of each table")
	}
	if len(b.By) > 0 {
		return apierror.Usage("--current", "remove --by", "it reads the whole stored history of each table")
	}
	t := b.transformOf("")
	b.JobSetting["currentRows"], t.where, b.Where = true, b.Where, ""
	for _, partition := range b.Partition {
		if name, _, isStatic := strings.Cut(partition, "="); isStatic {
			t.drop = append(t.drop, name)
		}
	}
	t.drop = append(t.drop, history.AddedNames()...)
	return nil
}

// setHistory lets the job write the changes in the log of its source as rows. Where and OnGap mean something else then.
func (b *Builder) setHistory() error {
	s := b.From
	switch {
	case b.History == "" && b.OnGap != "" && b.Mode != plugins.LoadSync:
		return apierror.Usage("--on-gap", "", "it needs --history")
	case b.History == "":
		return nil
	case !s.Has("history"):
		return apierror.Usage("--history", "", "weft keeps a history of MySQL, MariaDB and PostgreSQL, but none of %s", s.Provider.Name)
	case b.History == changelog.Mergeable && (b.To.Has("singleFile") || !b.To.Has("partition")) && !slices.Contains([]string{"", "orc", "parquet"}, b.To.Format):
		return apierror.Usage("--history", "add --format parquet", "a mergeable history needs files with types")
	case b.Incremental != "" || b.Merge || b.Mode == plugins.LoadReplace:
		return apierror.Usage("--history", "remove --incremental, --merge and --replace", "it adds the changes of each table to those of earlier runs")
	}
	s.Settings["history"], b.Mode = b.History, cmp.Or(b.Mode, plugins.LoadAppend)
	if b.OnGap != "" {
		s.Settings["onGap"], b.OnGap = b.OnGap, ""
	}
	if b.Where != "" {
		b.transformOf("").where, b.Where = inHistory(b.Where), ""
	}
	return nil
}

func (b *Builder) setSync() error {
	settings := map[string]any{"deletes": b.Deletes, "deletedColumn": b.DeletedColumn, "allowMassDelete": b.AllowMassDelete, "takeOver": b.TakeOver}
	settings["replaceOldDay"] = b.ReplaceOldDay
	settings["lookBack"], settings["compareEvery"], settings["onGap"] = b.LookBack, b.CompareEvery, b.OnGap
	if len(b.By) > 0 {
		settings["by"] = b.By
	}
	if b.KeepDays != 0 {
		settings["keepDays"] = b.KeepDays
	}
	if b.AuditBudget != 0 {
		settings["auditBudget"] = b.AuditBudget
	}
	if maps.DeleteFunc(settings, func(_ string, value any) bool { return value == "" || value == false }); len(settings) > 0 {
		b.To.Settings["sync"] = settings
	}
	if mark := (rowsync.Settings{Deletes: b.Deletes, DeletedColumn: b.DeletedColumn}).MarkColumn(); mark != "" {
		b.Columns = append(slices.Clone(b.Columns), mark+"=cast(null as timestamp)")
	}
	return nil
}

// checkMode refuses keys of --writer that reverse what --append, --upsert or --replace says of the old rows.
// The user's own preSql may remove rows in each mode.
func (b *Builder) checkMode(text []byte) error {
	keepsRows := b.Mode == plugins.LoadAppend || b.Mode == plugins.LoadUpsert
	if len(b.Writer) == 0 || !keepsRows && b.Mode != plugins.LoadReplace {
		return nil
	}
	if b.Mode == plugins.LoadUpsert && updatesNoRow(b.To) {
		return apierror.Usage("--upsert", "remove the mode from --writer, or use --append", "it updates the rows of the target, but the mode of --writer does not")
	}
	env := b.Env
	spec, _ := jobfile.Parse(b.FileName(), text, jobfile.Options{Params: b.Params, Registry: env.Registry, Site: env.Config.Site, Getenv: env.Config.Getenv})
	if spec == nil { // a job that is only saved may lack the values of its variables
		return nil
	}
	removal, err := spec.Removal(env.Registry)
	removesByMode := removal.Statements == "" && (removal.Extent == plugins.RemovesAll || removal.Extent == plugins.RemovesPartitions)
	mayNameTables := b.hasTables && b.To.Settings["preSql"] != nil // the tables are not known yet
	switch {
	case err != nil: // the run reports wrong settings
	case keepsRows && removesByMode:
		return apierror.Usage("--"+string(b.Mode), "remove one of them", "it keeps the rows of the target, but --writer %s removes them", removal.Key)
	case !keepsRows && removal.Extent == "" && !mayNameTables:
		return apierror.Usage("--replace", "remove the mode from --writer, or use --append", "it removes the rows of the target, but the mode of --writer keeps them")
	}
	return nil
}

// updatesNoRow reports whether a target has a writeMode that only adds rows, or only deletes them.
func updatesNoRow(l *location.Location) bool {
	text, hasMode := l.Settings["writeMode"].(string)
	mode, _ := sqlconfig.ParseMode(text) // other writers have further modes
	isOfElasticsearch := strings.EqualFold(text, "create") || strings.EqualFold(text, "delete")
	return hasMode && (mode == sqlconfig.Insert || isOfElasticsearch)
}
