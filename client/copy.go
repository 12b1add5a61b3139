package client

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"path"
	"runtime"
	"slices"
	"strings"
	"unicode"

	"github.com/weft-hadoop/weft/internal/backend"
	"github.com/weft-hadoop/weft/internal/cdc/changelog"
	"github.com/weft-hadoop/weft/internal/cdc/history"
	"github.com/weft-hadoop/weft/internal/jobfile"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/clientlogin"
	"github.com/weft-hadoop/weft/internal/support/pick"
	"github.com/weft-hadoop/weft/internal/tablesync/rowsync"
	"github.com/weft-hadoop/weft/internal/transform"
	"github.com/weft-hadoop/weft/plugins"
)

// CopyOptions describe a copy. They are the arguments and flags of weft copy, and errors name them as flags. All texts
// may have the variables of a job file.
type CopyOptions struct {
	// Source and Target are URLs, local paths, or names of connections with a path after them.
	Source, Target string
	// MoreSources are further paths of files. With Source they are one table, as the files of a pattern are.
	MoreSources []string
	// Name is the name of the job. By default it follows from the source's database and the target's plugin.
	Name string
	// Tables selects tables, and Exclude leaves some out. Both have names and patterns. The default is all tables.
	Tables, Exclude []string
	// Schemas has names and patterns of the source's schemas. The default is that of its URL.
	Schemas []string
	// As is the name of each target, in which {table} and {schema} stand for those of the source.
	As string
	// Merge copies all selected tables into one.
	Merge bool
	// Mode says what happens to rows in the target; default plugins.LoadEmpty. Key has the columns that identify a row there.
	Mode plugins.LoadMode
	Key  []string
	// With plugins.LoadSync, Deletes is apply, mark or keep, and DeletedColumn takes the marks. AllowMassDelete and
	// TakeOver are the flags of weft sync.
	Deletes, DeletedColumn    string
	AllowMassDelete, TakeOver bool
	// ReplaceOldDay lets a sync replace the snapshot of a day although it has written a later one.
	ReplaceOldDay bool
	// KeepDays is the number of daily snapshots that stay. A sync removes its older ones. 0 keeps all.
	KeepDays int
	// By has the columns by which a sync reads only recent rows. LookBack and CompareEvery are the flags that go with it.
	By                     []string
	LookBack, CompareEvery string
	// AuditBudget is the percentage of the time in which the audit of a sync by log may read; 0 for the default.
	AuditBudget float64
	// History is copy, now or mergeable, if the changes in the log of the source become rows.
	History string
	// NewFiles reads only the files that the target has not got. All files of a folder are then one table.
	NewFiles bool
	// Current reads only the current rows of a mergeable history.
	Current bool
	// OnGap is compare or fail, if By has log. With History it is fail, restart or skip.
	OnGap string
	// Every is the interval at which the run repeats a sync or an incremental copy, such as 15m.
	Every string
	// Partition has the partition keys of a table or a folder.
	Partition []string
	// Format is that of written files. With says what created tables get beside key, NOT NULL and comments.
	Format string
	With   []string
	// SingleFile writes one Parquet file in place of a folder. Nested gives files and topics nested values.
	SingleFile, Nested bool
	// EscapeFormulas puts a quote before the texts of a CSV file that a spreadsheet would execute.
	EscapeFormulas bool
	// Types has those of created columns, each as COLUMN=TYPE or SOURCETYPE=TYPE.
	Types []string
	// Query is a SELECT whose result is the source table.
	Query string
	// Where is a condition on the rows.
	Where string
	// TableWhere has conditions for single tables, each as TABLE:CONDITION.
	TableWhere []string
	// Subset is TABLE or TABLE:CONDITION. Only these rows are copied, with their children and the parents that they need.
	// SubsetRows limits the rows of that table, and SubsetWhole names tables of which all rows are copied.
	Subset      string
	SubsetRows  int64
	SubsetWhole []string
	// SubsetChildren names tables of which each row is copied that refers to a copied row, also to one that is only a parent.
	SubsetChildren []string
	// Incremental is the column by which later copies find new rows. The first copy starts above After.
	// With many tables it may be a list of TABLE.COLUMN, with commas.
	Incremental, After string
	// Drop and Mask have columns, and Columns has NAME=EXPRESSION. With many tables, TABLE. before a name selects one.
	Drop, Mask, Columns []string
	// Keep has the only columns that are copied, as --columns. Rename has OLD=NEW. Both take TABLE. as Drop does.
	Keep, Rename []string
	// SnakeCase spells the names of tables and columns in snake_case.
	SnakeCase bool
	// MaskKey refers to a secret, with which Mask keeps unique values unique.
	MaskKey string
	// Pseudonyms is the version of the results of MaskKey and mask_unique. With 0 the job names none. Give a new job [NewestPseudonyms].
	Pseudonyms int
	// HMACKeys has the keys of hmac, each as NAME=REFERENCE.
	HMACKeys []string
	// Reader, Writer and Setting have further settings of the job, each as KEY=VALUE.
	Reader, Writer, Setting []string
	// Files has the settings of flags such as --delimiter and --sheet, by their keys. They describe the source. If that is no text
	// file, the delimiter, the encoding and the header describe the target.
	Files map[string]string
	// SkipExisting adds only the rows whose keys the target does not have. SchemaOnly copies no rows.
	SkipExisting, SchemaOnly bool
	// DataOnly lets a sync write only rows, into the tables that an application has created.
	DataOnly bool
	// Slots is the number of slots. By default it suits Backend.
	Slots   int
	Backend Backend
	// Params are the values of variables, as far as they are known.
	Params map[string]string
}

// Copy is the job of a copy. Pass Text to [Client.Load], or save it.
type Copy struct {
	// Name is the job's name. Text is a native job file, with references in place of secrets.
	Name string
	Text []byte
	// Passwords are those that Text refers to by an environment variable.
	Passwords []Password
	// HasPseudonyms says that the job calls mask_unique.
	HasPseudonyms bool
}

// Password is one that the job of a copy needs.
type Password struct {
	// Login names the account, and Variable the environment variable that the job reads. IsSet says that it has a value.
	Login, Variable string
	IsSet           bool
	// Err is set if the server did not answer, so that it is unknown whether it wants a password.
	Err error

	account clientlogin.Account
}

// CopyFile is the file name of a copy's job in diagnostics.
const CopyFile = transform.BuiltFilePrefix + "copy"

// syncFile is the file name of a sync's job in diagnostics.
const syncFile = transform.BuiltFilePrefix + "sync"

// FileName returns CopyFile, or its counterpart for a sync.
func (o CopyOptions) FileName() string {
	if o.Mode == plugins.LoadSync {
		return syncFile
	}
	return CopyFile
}

// BuildCopy returns the job that copies a source to a target. It changes nothing. If a password is missing and the server
// may not need one, it tries to log in without it.
func (c *Client) BuildCopy(ctx context.Context, o CopyOptions) (*Copy, error) {
	return c.buildCopy(ctx, o, false)
}

// buildCopy lets each side read its password from the variable of the other one if swapsPasswords is set.
func (c *Client) buildCopy(ctx context.Context, o CopyOptions, swapsPasswords bool) (_ *Copy, err error) {
	op := c.begin("")
	defer op.end(&err)
	b := &copyBuilder{CopyOptions: o, client: c, setting: map[string]any{}, transforms: map[string]*transformText{}}
	for _, step := range []func() error{b.locateForCopy, b.setSnakeCase, b.setSchemaOnly, b.setDataOnly, b.setSkipExisting, b.checkBy, b.setHistory, b.setCurrent, b.setMode, b.setSync, b.setReader, b.setTableConditions, b.setSubset, b.setEscapeFormulas, b.setWriter, b.setTypes, b.setTransforms, b.setRules, b.setSettings, b.nameTarget} {
		if err := step(); err != nil {
			return nil, err
		}
	}
	made := &Copy{Name: cmp.Or(o.Name, b.jobName()), HasPseudonyms: b.callsUniqueMask()}
	ends := slices.DeleteFunc([]*location{b.source, b.target}, func(l *location) bool { return !l.lacksPassword() })
	for _, l := range ends {
		l.hasOtherPassword = swapsPasswords
		l.Settings["password"] = "${env:" + l.passwordVariable() + "}"
	}
	if err := c.checkBuilt(b.FileName(), b.text(made.Name), b.Params); err != nil {
		return nil, err
	}
	if err := b.checkMode(made.Name); err != nil {
		return nil, err
	}
	for _, l := range ends {
		if password, isNeeded := op.findPassword(ctx, l, o.Params, b.source, b.target); isNeeded {
			made.Passwords = append(made.Passwords, password)
		} else {
			delete(l.Settings, "password")
		}
	}
	made.Text = b.text(made.Name)
	return made, nil
}

// copyBuilder is the state of one BuildCopy.
type copyBuilder struct {
	CopyOptions
	client         *Client
	source, target *location
	// hasTables says that the job has rules.
	hasTables bool
	rules     []object
	// transforms has that of each table, and that of the job under "".
	transforms map[string]*transformText
	setting    map[string]any
	// selection has the entries of Keep and Rename that hold for all tables.
	selection transformText
	// increments has the reader's settings of each table that Incremental names.
	increments map[string]object
	// conditions has that of each table that TableWhere names.
	conditions map[string]string
	// hasDefaultParts says that With has only what a subset needs.
	hasDefaultParts bool
}

// locateForCopy locates source and target, and decides whether the job has one table or many.
func (b *copyBuilder) locateForCopy() error {
	p, err := b.findEnds(plugins.URLRequest{URL: b.Target, Writes: true, Format: b.Format, SingleFile: b.SingleFile, Nested: b.Nested})
	if err != nil {
		return err
	}
	t := b.target
	if b.As != "" && t.Table != "" && !t.IsFolder { // also if that name has {table}
		return namedTwiceError()
	}
	refusals := pairingRefusals{
		selectsFromOne:  b.source.refuse("end its URL with the database or the folder", "it is one table, but --table, --exclude and --merge select from many"),
		manyIntoOneHint: "select one with --table, end its URL with the database or with schema/, put {table} into the name, or add --merge",
	}
	if len(b.Schemas) > 0 {
		refusals.selectsFromOne = usageError("--schema", "end the URL of the source with its database", "the source is one table")
	}
	if err := b.pairTables(p, refusals); err != nil {
		return err
	}
	if err := b.refuseSheetAsTarget(); err != nil {
		return err
	}
	if !b.needsTableNames(p) {
		return nil
	}
	t.request.Table = cmp.Or(b.As, "{table}")
	b.keepSchemasApart(b.As + jobText(t.Settings, "") + t.Schema)
	return b.client.locate(t)
}

// setMode says what happens to the rows that the target has.
func (b *copyBuilder) setMode() error {
	t, mode := b.target, cmp.Or(b.Mode, plugins.LoadEmpty)
	if b.Every != "" {
		b.setting["every"] = b.Every
	}
	if mode == plugins.LoadEmpty {
		b.setting["requireEmptyTarget"] = true
	}
	if mode == plugins.LoadEmpty && (b.Incremental != "" || b.NewFiles) { // only the first run needs an empty target
		mode = plugins.LoadAppend
	}
	settings, ok := t.Modes[mode]
	if _, canReplace := t.Modes[plugins.LoadReplace]; !ok && mode == plugins.LoadSync && canReplace {
		return t.refuse("weft copy --replace gives it the rows of the source", "%s cannot be the target of a sync", t.plugin.Name)
	}
	if !ok {
		var flags []string
		for _, other := range slices.Sorted(maps.Keys(t.Modes)) {
			if other == plugins.LoadSync && mode == plugins.LoadUpsert && b.client.syncAbilities(t.plugin).ChangesRows() {
				flags = append(flags, "weft sync --deletes keep")
			} else if other != plugins.LoadEmpty && other != plugins.LoadSync {
				flags = append(flags, "--"+string(other))
			}
		}
		verb := map[plugins.LoadMode]string{plugins.LoadEmpty: "tell whether it has rows", plugins.LoadReplace: "replace rows", plugins.LoadAppend: "append rows"}[mode]
		return t.refuse("it takes "+strings.Join(flags, " or "), "%s cannot %s here", t.plugin.Name, cmp.Or(verb, string(mode)))
	}
	for key, value := range settings {
		t.setDefault(key, value) // checkMode limits the keys that replace it
	}
	if len(b.Key) > 0 && t.Key == nil {
		return usageError("--key", "", "the rows of %s have no key", t.plugin.Name)
	} else if len(b.Key) > 0 {
		maps.Copy(t.Settings, t.Key(b.Key))
	}
	return nil
}

// setSchemaOnly selects no rows, and asks for all that the target can create.
func (b *copyBuilder) setSchemaOnly() error {
	switch {
	case !b.SchemaOnly:
		return nil
	case b.Mode != "" && b.Mode != plugins.LoadEmpty, b.SkipExisting, b.Where+b.Subset+b.Incremental+b.History != "", len(b.TableWhere) > 0:
		return usageError("--schema-only", "remove the flags that select, keep or replace rows", "it copies no rows")
	}
	b.Where = "1=0"
	if len(b.With) == 0 && b.target.has("createWith") {
		b.With = []string{pick.If(b.hasTables, "schema", "all")}
	}
	return nil
}

func (b *copyBuilder) setDataOnly() error {
	switch {
	case !b.DataOnly:
		return nil
	case !b.target.has("dataOnly"):
		return usageError("--data-only", "remove it", "it moves an application into an SQL database, and %s is none", b.target.plugin.Name)
	case b.Mode != plugins.LoadSync:
		return usageError("--data-only", "use weft sync or weft cutover", "it is no flag of weft copy")
	case len(b.With)+len(b.Types) > 0:
		return usageError("--data-only", "remove --with and --type", "it creates no table, so the application chooses the types and indexes")
	}
	b.target.Settings["dataOnly"], b.target.Settings["create"] = true, "never"
	return nil
}

// setSkipExisting makes the copy an append.
func (b *copyBuilder) setSkipExisting() error {
	switch {
	case !b.SkipExisting:
		return nil
	case !b.target.has("skipExisting"):
		return usageError("--skip-existing", "copy only the new rows with --incremental", "only SQL databases skip rows, and %s does not", b.target.plugin.Name)
	case b.Mode != "" && b.Mode != plugins.LoadAppend:
		return usageError("--skip-existing", "remove one of them", "it leaves the old rows as they are, but --%s changes them", b.Mode)
	}
	b.Mode = plugins.LoadAppend
	b.target.Settings["skipExisting"] = true
	return nil
}

// checkBy refuses a sync by a column or by log into a target that cannot change single rows.
func (b *copyBuilder) checkBy() error {
	if slices.Equal(b.By, []string{"compare"}) {
		b.By = nil
	}
	readsChanges := len(b.By) > 0 || b.LookBack != "" || b.CompareEvery != ""
	if can := b.client.syncAbilities(b.target.plugin); readsChanges && can.WithKey == plugins.SyncReplace && !can.FollowsLog() {
		return usageError("--by", "remove --by, --look-back and --compare-every",
			"a sync replaces all rows of %s, so it must read all", b.target.plugin.Name)
	}
	return nil
}

// setCurrent filters the merged rows, and not their history.
func (b *copyBuilder) setCurrent() error {
	if !b.Current {
		return nil
	}
	if b.History != "" || b.Incremental != "" || b.Merge {
		return usageError("--current", "remove --history, --incremental and --merge", "it reads the whole stored history of each table")
	}
	if len(b.By) > 0 {
		return usageError("--current", "remove --by", "it reads the whole stored history of each table")
	}
	t := b.transformOf("")
	b.setting["currentRows"], t.where, b.Where = true, b.Where, ""
	for _, partition := range b.Partition {
		if name, _, isStatic := strings.Cut(partition, "="); isStatic {
			t.drop = append(t.drop, name)
		}
	}
	t.drop = append(t.drop, history.AddedNames()...)
	return nil
}

// setHistory takes the options that mean something else for a history.
func (b *copyBuilder) setHistory() error {
	s := b.source
	switch {
	case b.History == "" && b.OnGap != "" && b.Mode != plugins.LoadSync:
		return usageError("--on-gap", "", "it needs --history")
	case b.History == "":
		return nil
	case !s.has("history"):
		return usageError("--history", "", "weft keeps a history of MySQL, MariaDB and PostgreSQL, but none of %s", s.plugin.Name)
	case b.History == changelog.Mergeable && (b.target.has("singleFile") || !b.target.has("partition")) && !slices.Contains([]string{"", "orc", "parquet"}, b.target.Format):
		return usageError("--history", "add --format parquet", "a mergeable history needs files with types")
	case b.Incremental != "" || b.Merge || b.Mode == plugins.LoadReplace:
		return usageError("--history", "remove --incremental, --merge and --replace", "it adds the changes of each table to those of earlier runs")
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

func (b *copyBuilder) setSync() error {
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
		b.target.Settings["sync"] = settings
	}
	if mark := (rowsync.Settings{Deletes: b.Deletes, DeletedColumn: b.DeletedColumn}).MarkColumn(); mark != "" {
		b.Columns = append(slices.Clone(b.Columns), mark+"=cast(null as timestamp)")
	}
	return nil
}

func (b *copyBuilder) setReader() error {
	if err := b.setFileFlags(); err != nil {
		return err
	}
	s := b.source
	switch {
	case b.After != "" && b.Incremental == "":
		return usageError("--after", "", "it needs --incremental")
	case b.Incremental != "" && !s.has("increColumn"):
		return usageError("--incremental", "select the new rows with --where, and add --append", "%s cannot find new rows by a column", s.plugin.Name)
	case b.hasTables && strings.Contains(b.Incremental, "."):
		if err := b.setIncrements(); err != nil {
			return err
		}
	case b.Incremental != "":
		if s.Settings["increColumn"] = strings.TrimPrefix(b.Incremental, s.Table+"."); b.After != "" {
			s.Settings["startLocation"] = b.After
		}
	}
	if b.Where != "" && s.has("where") {
		s.Settings["where"] = b.Where
	} else if b.Where != "" {
		b.transformOf("").where = b.Where
	}
	if b.target.TakesDocuments && s.has("documents") && !b.needsColumns() {
		s.setDefault("documents", true)
	}
	if err := s.setAll(b.Reader); err != nil {
		return err
	}
	b.filterPartitionsByWhere()
	return nil
}

// needsColumns reports whether the copy refers to single fields of its rows, or keeps other fields of the target.
func (b *copyBuilder) needsColumns() bool {
	namesField := func(setting string) bool {
		key, _, _ := strings.Cut(setting, "=")
		return slices.Contains([]string{"column", "flatten", "fieldTypes", "dateOrder", "nullValues", "decimalSeparator", "idColumn", "replaceKey", "writeMode"}, key)
	}
	return b.Mode == plugins.LoadUpsert || b.Mode == plugins.LoadSync || b.Where != "" || b.SnakeCase || len(b.TableWhere)+len(b.Drop)+len(b.Mask)+len(b.Columns)+len(b.Keep)+len(b.Rename) > 0 ||
		len(b.Key) > 0 && !slices.Equal(b.Key, []string{"_id"}) || slices.ContainsFunc(slices.Concat(b.Reader, b.Writer), namesField)
}

func (b *copyBuilder) setWriter() error {
	t := b.target
	if b.Nested && t.has("nestedJson") && slices.Contains([]string{"", "parquet", "orc", "avro"}, t.Format) {
		t.Settings["nestedJson"] = true
	}
	switch {
	case b.Format != "" && t.Format == "":
		return usageError("--format", "--reader fileType=... gives the format of files that are read", "%s has no formats of files", t.plugin.Name)
	case b.SingleFile && t.Settings["singleFile"] == nil:
		return usageError("--single-file", "end the target with a name such as orders.parquet or {table}.parquet", "the target is no file of Parquet or text")
	case b.Nested && t.Settings["nestedJson"] == nil:
		return usageError("--nested", "remove it", "the target is no JSON Lines, Parquet or ORC on a disk, HDFS or an object store, and no topic")
	case len(b.Partition) > 0 && !t.has("partition"):
		return usageError("--partition", "put the day into the name of the target, as in /data/{table}/dt=2026-03-01 or orders-2026-03-01", "%s has no partitions", t.plugin.Name)
	case len(b.With) > 0 && !t.has("createWith"):
		return usageError("--with", "", "%s cannot create tables with indexes and the like", t.plugin.Name)
	}
	if len(b.Partition) > 0 {
		t.Settings["partition"] = b.Partition
	}
	if slices.Contains(b.With, "schema") || slices.Contains(b.With, "all") {
		t.Settings["createWith"] = wholeParts(b.With)
	} else if len(b.With) > 0 {
		usual := []string{"key", "notNull", "comments"}
		t.Settings["createWith"] = append(usual, slices.DeleteFunc(slices.Clone(b.With), func(part string) bool { return slices.Contains(usual, part) })...)
	}
	if b.hasDefaultParts {
		t.setDefault("createWith", t.Settings["createWith"])
	}
	for _, setting := range b.Writer {
		if key, _, _ := strings.Cut(setting, "="); b.Mode == plugins.LoadSync && t.Modes[b.Mode][key] != nil {
			return usageError("--writer", "remove it, or use weft copy", "a sync sets %s by itself", key)
		}
	}
	return t.setAll(b.Writer)
}

// wholeParts returns one spelling for all lists with all or schema, so that equal jobs have equal digests.
func wholeParts(with []string) []string {
	parts := []string{"all"}
	if slices.Contains(with, "schema") {
		parts[0] = "schema"
	}
	if slices.Contains(with, "grants") {
		parts = append(parts, "grants")
	}
	return parts
}

func (b *copyBuilder) setTypes() error {
	t := b.target
	var pairs []string
	for _, pair := range b.Types {
		key, typ, _ := strings.Cut(pair, "=")
		_, isJSON := t.Settings["types"].(json.RawMessage)
		switch {
		case !t.has("types"):
			return usageError("--type", "--column 'NAME=cast(NAME as TYPE)' converts values", "%s has no declared types", t.plugin.Name)
		case key == "" || typ == "":
			return usageError("--type", "write 'price=decimal(12,2)' or 'tinyint(1)=boolean'", "%q needs a column or a type, = and the new type", pair)
		case slices.ContainsFunc(b.Types, func(other string) bool { return other != pair && strings.HasPrefix(other, key+"=") }):
			return usageError("--type", "remove one of them", "%s has two types", key)
		case isJSON:
			return usageError("--type", "remove one of them", "--writer types also sets the types")
		}
		pairs = append(pairs, "types."+pair)
	}
	always := func(string, any) bool { return true }
	return (&settingsEditor{flag: "--type", known: t.settings(), isFixed: always}).setAll(t.Settings, pairs)
}

// The default numbers of slots. Small tables have fewer splits, and a run asks only for the containers that it can use.
const (
	leastLocalSlots, mostLocalSlots = 2, 8
	clusterSlots                    = 8
)

func (b *copyBuilder) setSettings() error {
	slots := b.Slots
	if slots == 0 && b.client.config.Site.Origin("job.channel") == "" {
		if slots = clusterSlots; !b.Backend.IsCluster() {
			slots = min(max(runtime.GOMAXPROCS(0), leastLocalSlots), mostLocalSlots)
		}
	}
	if slots != 0 {
		b.setting["speed"] = map[string]any{"channel": slots}
	}
	isOfFlag := func(key string, _ any) bool { return key != "requireEmptyTarget" }
	return (&settingsEditor{flag: "--setting", known: jobfile.JobSettings(), isFixed: isOfFlag}).setAll(b.setting, b.Setting)
}

// nameTarget replaces {table} in the writer of a job with one table. The target gets the name that a rule would give it.
func (b *copyBuilder) nameTarget() error {
	s, t := b.source, b.target
	if b.hasTables || !hasPlaceholder(t.Settings) {
		return nil
	}
	if s.Table == "" || strings.ContainsAny(s.Table, "*?") {
		return t.refuse("name it in the target's URL, or with --as", "the source gives its table no name")
	}
	settings := t.connection.Settings()
	maps.Copy(settings, t.Settings)
	spec := job.Spec{Dialect: plugins.DialectNative, Writer: job.Side{Plugin: t.plugin.Name, Config: json.RawMessage(jobText(settings, ""))}}
	edits, err := spec.TargetEdits(b.client.registry, plugins.Table{Schema: s.Schema, Name: b.spelled(s.Table)})
	if err != nil {
		return t.refuse("name the table in the target's URL, or with --as", "%s", plugins.FindingOf("", err).Text)
	}
	for pointer, value := range edits {
		var list []string
		switch key := pointer[1:]; {
		case strings.Contains(key, "/"):
			return t.refuse("write the name out", "{table} and {schema} cannot stand in %s", key)
		case string(value) == "null":
			delete(t.Settings, key)
		case json.Unmarshal(value, &list) == nil && len(list) == 1 && key == "table":
			t.Settings[key] = list[0]
		default:
			t.Settings[key] = value
		}
	}
	return nil
}

// jobName returns a name that no flag changes, and no partition or date in the target. Positions depend on it. Each
// source table and target has its own position within a job.
func (b *copyBuilder) jobName() string {
	source := path.Base(cmp.Or(b.source.Database, b.source.Table, b.source.plugin.Name))
	words := strings.FieldsFunc(strings.ToLower(source), func(r rune) bool { return r != '_' && !unicode.IsLetter(r) && !unicode.IsDigit(r) })
	return strings.Join(append(words, "to", b.target.plugin.Name), "-")
}

func (b *copyBuilder) text(name string) []byte {
	content := object{{"reader", b.source.object()}, {"writer", b.target.object()}}
	if t := b.transforms[""]; t != nil {
		content = append(content, member{"transform", t.object()})
	}
	if b.hasTables {
		content = append(content, member{"tables", b.rules})
	}
	return jobFile(name, b.setting, content)
}

// checkBuilt refuses a job with mistakes or with a secret in clear text. The values of variables may come later.
func (c *Client) checkBuilt(file string, text []byte, params map[string]string) error {
	_, found := jobfile.Parse(file, text, jobfile.Options{Params: params, Registry: c.registry, Site: c.config.Site, Getenv: c.config.Getenv})
	for _, d := range found {
		if d.Code == diag.CodePlainSecret {
			return usageError(strings.Replace(strings.TrimPrefix(d.Key, "job.content[0]."), ".parameter.", " ", 1),
				"write '${env:NAME}', file:/path or '${secret:ALIAS}' in its place", "it is a secret in clear text, which other users of this machine can see")
		}
	}
	if found = slices.DeleteFunc(found, func(d Diagnostic) bool { return d.Code == diag.CodeMissingVariable }); diag.Failed(found) {
		return &backend.DiagnosticsError{What: file, List: found}
	}
	return nil
}
