package hive

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/weft-hadoop/weft/internal/files/filetarget"
	"github.com/weft-hadoop/weft/internal/format/hivetype"
	"github.com/weft-hadoop/weft/internal/format/textfile"
	"github.com/weft-hadoop/weft/internal/hadoop/metastore"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/internal/support/naming"
	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/internal/support/spelling"
	"github.com/weft-hadoop/weft/internal/tablesync/schemachange"
	"github.com/weft-hadoop/weft/plugins"
)

// definition is the table as it was when the run was planned. It is stored in the plan.
type definition struct {
	// IsNew says that the run creates the table.
	IsNew    bool      `json:"new,omitempty"`
	Location string    `json:"location"`
	Format   format    `json:"format"`
	Buckets  bucketing `json:"buckets,omitzero"`
	// Compress and BloomFilters are what the table's properties ask for.
	Compress     string `json:"compress,omitempty"`
	BloomFilters string `json:"bloomFilters,omitempty"`
	// Timestamps is the default of parquet.timestamps.
	Timestamps string             `json:"timestamps,omitempty"`
	Columns    []metastore.Column `json:"columns"`
	Keys       []metastore.Column `json:"keys,omitempty"`
	// Static has the value of each key; "" for a dynamic one.
	Static []string `json:"static,omitempty"`
	// HasSourceKeys says that the keys are those of a source in Hive, and that the job names none.
	HasSourceKeys bool `json:"sourceKeys,omitempty"`
	// Folders has the locations of the partitions that are not at their names below Location, on an object store.
	Folders map[string]string `json:"folders,omitempty"`
	// Written has the column or key for each column of the reader.
	Written  []metastore.Column `json:"written"`
	Defaults []defaulted        `json:"defaults,omitempty"`
	// IsJulian is the default of parquet.julian.
	IsJulian bool `json:"julian,omitempty"`
	// OnlyFinite says that Hive cannot read NaN and infinity.
	OnlyFinite bool `json:"onlyFinite,omitempty"`
	// TimeFormats is the property timestamp.formats, if Hive 3 reads the times with it.
	TimeFormats string `json:"timeFormats,omitempty"`
	// IsHive1 says that Hive ignores serialization.escape.crlf, so that no value in a text table may have a line end.
	IsHive1 bool `json:"hive1,omitempty"`
	// HasOldCalendar says that Hive knows only the Julian calendar before 1582-10-15, as Hive 1 and 2 do.
	HasOldCalendar bool `json:"oldCalendar,omitempty"`
	// IsStaged says that the table is transactional. Format is then that of the staging table, and Location
	// is the folder in which the run makes its staging folder.
	IsStaged bool `json:"staged,omitempty"`
	// IsCopiedToORC says that the transactional table has ORC files.
	IsCopiedToORC bool `json:"copiedToOrc,omitempty"`
	// IsPurged says that the server allows no plain managed table. The new one is external, and DROP TABLE deletes its files.
	IsPurged bool `json:"purged,omitempty"`
	// Properties are those that a new table gets beside the job's.
	Properties map[string]string `json:"properties,omitempty"`
	// Comment is that of the source, for a new table.
	Comment string `json:"comment,omitempty"`
	// Declared are the constraints of a table that the run creates or alters.
	Declared metastore.Declarations `json:"declared,omitzero"`
	// Before are the table's columns if the run changes them to Columns.
	Before []metastore.Column `json:"before,omitempty"`
	// Way says how they change, and Changes describes that.
	Way     string                `json:"way,omitempty"`
	Changes plugins.SchemaChanges `json:"changes,omitzero"`
	// IsHalfRewritten says that an earlier run has not replaced all files that it has converted.
	IsHalfRewritten bool `json:"halfRewritten,omitempty"`
	// IsCut says that an earlier run has left the table without its last columns; see metastore.Table.
	IsCut bool `json:"cut,omitempty"`
	// Converted is the table's convertedProperty before the run.
	Converted string `json:"converted,omitempty"`
	// Redeclares says that Declared differs from what weft has declared before.
	Redeclares bool `json:"redeclares,omitempty"`
	// LostConstraints names those of the owner that a rebuild drops.
	LostConstraints []string `json:"lostConstraints,omitempty"`
	// IsImmutable says that the table takes no rows beside the old ones of a partition.
	IsImmutable bool `json:"immutable,omitempty"`
	// NewComment, if not nil, replaces the comment of an existing table.
	NewComment *string `json:"newComment,omitempty"`
	// Made is the encoded design that the run stores; nil if the table has it already, or is the user's.
	Made []byte `json:"made,omitempty"`
	// Ignored are the indexes of the reader's columns that the table does not get. Written has their own names and types.
	Ignored []int `json:"ignored,omitempty"`

	// The rest is known only while the run is planned.
	isHive4    bool
	fileType   string
	mayRebuild bool // a later plan of this run could build the table anew
	canRebuild bool // schemachange.Request.CanRebuild
	made       made
	// isWefts says that weft creates the table, has done so, or takes it over. Only such a table has numbers.
	isWefts     bool
	numbers     schemachange.NumberTypes
	wanted      []schemachange.Column // for each column of the reader
	chosenTypes []plugins.ChosenType
	serde       string
	constraints metastore.Constraints
	findings    []plugins.Finding // about the design of the table
}

func (d *definition) isDynamic() bool { return slices.Contains(d.Static, "") }

// staticName is the partition that gets all rows unless the load is dynamic; "" in a table without partitions.
func (d *definition) staticName() string { return metastore.Directory(d.Keys, d.Static) }

// define asks the metastore. source is nil as long as the reader's columns are unknown.
func (w *writer) define(ctx context.Context, source []plugins.Column) (*definition, error) {
	if listed := len(w.config.Column); source != nil && listed > 0 && listed != len(source) {
		return nil, w.fatal(plugins.ReasonSchema, "", "the reader delivers %d columns, and the writer lists %d", len(source), listed)
	}
	d := &definition{}
	var t *metastore.Table
	var release int
	err := w.withMetastore(func(client *metastore.Client) (err error) {
		if release, err = client.Release(ctx); err != nil {
			return err
		}
		d.IsHive1, d.HasOldCalendar = release < 2, release < 3
		t, err = w.tableForPlan(ctx, client)
		if d.IsNew = errors.Is(err, metastore.ErrNotFound) && w.config.Create != createNever; d.IsNew {
			err = cmp.Or(w.refuseCreating(), w.placeNew(ctx, client, d))
		} else if err == nil {
			d.isHive4 = t.IsOfHive4()
			d.IsHalfRewritten = t.Parameters[rewritingProperty] != "" && canRewrite(t)
			d.IsCut = t.IsCut
			d.IsImmutable = properties(t.Parameters).isTrue("immutable")
			d.Converted = t.Parameters[convertedProperty]
			d.HasSourceKeys = properties(t.Parameters).isTrue(sourceKeysProperty) && len(w.config.Partition) == 0 && !t.Transactional()
		}
		return err
	})
	switch {
	case err != nil:
	case d.IsNew:
		t, err = w.designTable(ctx, d, source, release)
	case source != nil:
		source = w.nameFields(t, source)
		t, err = w.designChanges(ctx, d, t, source, release)
	}
	if err == nil && t.Transactional() && t.Kind == metastore.Managed {
		d.IsStaged, d.IsCopiedToORC = true, fileTypeOf(t) == orc
		t, err = w.defineStaging(ctx, t)
	}
	if err == nil {
		err = w.checkServer(ctx, d)
	}
	if err != nil {
		return nil, err
	}
	if d.Format, err = w.writableFormat(t); err != nil {
		return nil, err
	}
	d.Location, d.Columns, d.Keys = filetarget.TableFolder(t.Storage.Location), t.Storage.Columns, t.PartitionKeys
	d.Buckets, d.serde = bucketingOf(t, t.Storage), t.Storage.Serializer
	d.OnlyFinite = d.Format.Rows == jsonRows && !d.isHive4
	if d.Format.parsesTexts() && !d.isHive4 && hasType(d.Columns, plugins.KindDatetime) {
		d.TimeFormats = tableProperties(t)[timestampFormats]
	}
	switch d.Format.FileType {
	case orc:
		d.Compress, d.BloomFilters = t.Parameters["orc.compress"], t.Parameters["orc.bloom.filter.columns"]
	case parquet:
		d.Compress = strings.Replace(strings.ToLower(t.Parameters["parquet.compression"]), "uncompressed", "none", 1)
		// Hive 4 takes INT96 for Julian before 1582. Hive 3 cannot read INT64, and Spark takes it for UTC.
		// CDP looks like Hive 4, but has engines of the time of Hive 3.
		if d.IsJulian = d.isHive4; release >= 4 && hivetype.IsUTC(w.setup.Zone) && w.config.Parquet["timezone"] == nil {
			d.Timestamps = "int64"
		}
	}
	if err := w.keepReadable(d, t); err != nil {
		return nil, err
	}
	if d.Static, err = w.staticValues(d.Keys); err == nil && d.IsStaged {
		err = w.checkPartitionClause(d)
	}
	if err != nil || source == nil {
		return d, err
	}
	if err := w.matchColumns(d, source); err != nil || d.IsNew {
		return d, err
	}
	if err := w.findFolders(ctx, d, t); err != nil {
		return nil, err
	}
	return d, w.constrain(ctx, d, t)
}

// writableFormat returns the format of a table into which weft may put files.
func (w *writer) writableFormat(t *metastore.Table) (format, error) {
	if err := w.refuseSpecial(t, w.loadWorkaround(t)); err != nil {
		return format{}, err
	}
	f, err := w.formatOf(t, t.Storage, w.loadWorkaround(t))
	var why string
	switch bucketErr := w.checkBuckets(t, f); {
	case err != nil:
		return f, err
	case t.Kind != metastore.External && t.Kind != metastore.Managed:
		why = "it is a " + t.Kind
	case bucketErr != nil:
		why = bucketErr.Error()
	case t.Storage.IsSkewed:
		why = "it keeps skewed values in their own folders"
	case isPattern(t.Storage.Location):
		return f, w.fatal(plugins.ReasonConfig, patternHint, "%s", patternProblem(t.Storage.Location))
	case f.FileType == avro || f.FileType == sequence:
		why = "weft does not write " + f.FileType + " files"
	case !suitsHive(f.Encoding):
		why = "Hive does not read " + f.Encoding + " as weft writes it (serialization.encoding)"
	case f.HeaderLines > 1, f.HeaderLines == 1 && f.Rows == jsonRows:
		why = "Hive would skip the first rows of each file (skip.header.line.count)"
	default:
		return f, w.refuseWriting(t, f)
	}
	return f, w.fatal(plugins.ReasonConfig, "", "%s; %s", why, w.loadWorkaround(t))
}

// suitsHive is false for a known character set whose files Hive would misread.
func suitsHive(encoding string) bool {
	charset, err := textfile.FindCharset(encoding)
	return err != nil || charset.SuitsHive()
}

// staticValues returns the job's value for each key.
func (w *writer) staticValues(keys []metastore.Column) ([]string, error) {
	values := make([]string, len(keys))
	for _, name := range w.config.keys {
		at, key, err := keyIn(keys)(name)
		if value := cmp.Or(w.config.static[name], w.config.clockPartition(time.Now())); err == nil && value != "" {
			values[at], err = canonical(key, value)
		}
		if err != nil {
			return nil, w.fatal(plugins.ReasonSchema, "", "%w", err)
		}
	}
	if _, problem := partitionName(keys, values); problem != nil {
		return nil, w.fatal(plugins.ReasonConfig, "", "%s", problem.Cause)
	}
	return values, nil
}

// nameFields gives the fields of a file without a header the names of the table's columns. As in an INSERT, the dynamic
// partition keys come last.
func (w *writer) nameFields(t *metastore.Table, source []plugins.Column) []plugins.Column {
	if w.config.Column != nil {
		return source
	}
	isStatic := func(key string) bool { return w.config.static[key] != "" }
	return naming.NameByPosition(w.setup, source, slices.Concat(namesOf(t.Storage.Columns), slices.DeleteFunc(namesOf(t.PartitionKeys), isStatic)))
}

// columnsFor returns the job's entry for each column of the reader.
func (w *writer) columnsFor(source []plugins.Column) []Column {
	list := make([]Column, len(source))
	for i, c := range source {
		list[i].Name = strings.ToLower(strings.Trim(c.Name, "`"))
	}
	copy(list, w.config.Column)
	return list
}

// matchColumns finds each column of the reader in the table.
func (w *writer) matchColumns(d *definition, source []plugins.Column) error {
	const listHint = `add it with "schemaChange": "add", or let the writer's column list name the table's column for each column of the reader`
	all := slices.Concat(d.Columns, d.Keys)
	hasData := false
	for i, c := range w.columnsFor(source) {
		if slices.Contains(d.Ignored, i) {
			natural, _ := hivetype.Of(source[i])
			d.Written = append(d.Written, metastore.Column{Name: c.Name, Type: natural})
			continue
		}
		at := indexOf(all, c.Name)
		if at < 0 {
			return w.noColumn(c.Name, all, listHint)
		}
		if indexOf(d.Written, c.Name) >= 0 {
			return w.fatal(plugins.ReasonSchema, w.renameHint(c.Name), "the reader has two columns %q, because Hive ignores the case of names", c.Name)
		}
		d.Written, hasData = append(d.Written, all[at]), hasData || at < len(d.Columns)
	}
	if !hasData {
		return w.fatal(plugins.ReasonSchema, "", "the reader has only partition columns")
	}
	for i, key := range d.Keys {
		switch isRead := indexOf(d.Written, key.Name) >= 0; {
		case isRead && d.Static[i] != "" && !w.canCheck(key.Name):
			hint := "keep both with " + w.renameSetting(key.Name, "source_"+key.Name) + ", give the key another name, or leave out its value to partition by the column"
			return w.fatal(plugins.ReasonSchema, hint, "partition key %q has a value in the job and a column in the reader", key.Name)
		case !isRead && d.Static[i] == "":
			return w.fatal(plugins.ReasonSchema, `give it a value: "partition": ["`+key.Name+`=..."]`, "partition key %q has no value, and the reader has no such column", key.Name)
		case !hasTypeOfKey(key):
			return w.fatal(plugins.ReasonSchema, "", "partition key %q has the type %s, which is not supported for partitions", key.Name, key.Type)
		}
	}
	return nil
}

// hasTypeOfKey reports whether weft can write the values of a column as names of partitions.
func hasTypeOfKey(key metastore.Column) bool {
	column, err := columnOf(key)
	kinds := []plugins.Kind{plugins.KindString, plugins.KindInt64, plugins.KindDate, plugins.KindDatetime, plugins.KindDecimal, plugins.KindBool}
	return err == nil && slices.Contains(kinds, column.Kind)
}

func (w *warehouse) noColumn(name string, all []metastore.Column, hint string) error {
	names := namesOf(all)
	if guess := spelling.DidYouMean(name, names); guess != "" && hint != "" {
		hint = guess + " If not, " + hint
	} else {
		hint = cmp.Or(guess, hint)
	}
	cause := fmt.Errorf("it has no column %q; it has %.500s", name, strings.Join(names, ", "))
	return w.fatal(plugins.ReasonSchema, hint, "%w", fault.OfMissingColumns(cause, name))
}

// unaltered returns an error if the files of the run do not fit the table any more. Columns that were
// added at the end do no harm.
func (w *writer) unaltered(t *metastore.Table) (err error) {
	d := w.planned
	if d.Way == byRebuild && d.isOnTheWay(t.Storage.Columns, true) {
		t = new(*t)
		t.Storage.Columns = d.altered(t.Storage.Columns)
	}
	if d.IsStaged {
		if !t.Transactional() {
			return w.altered("it is not transactional any more")
		}
		if t, err = w.stagingTable(t, d.Location); err != nil {
			return err
		}
	}
	f, err := w.writableFormat(t)
	var change string
	switch {
	case err != nil:
		return err
	case !sameLocation(filetarget.TableFolder(t.Storage.Location), d.Location):
		change = "its location is " + t.Storage.Location + ", and was " + d.Location
	case f != d.Format:
		change = "its file format or delimiters have changed"
	case bucketingOf(t, t.Storage) != d.Buckets:
		change = "its buckets have changed"
	case !beginsWith(t.Storage.Columns, d.Columns):
		change = "its columns were " + columnList(d.Columns, ", ")
	case len(t.PartitionKeys) != len(d.Keys) || !beginsWith(t.PartitionKeys, d.Keys):
		change = "its partition keys were " + columnList(d.Keys, ", ")
	default:
		return nil
	}
	return w.altered(change)
}

func (w *writer) altered(change string) error {
	return w.fatalWith(plugins.ReasonChanged, remedy.Hint("undo the change, then %s; before the commit has begun, %s loads the table as it is now",
		remedy.Resume.Of(w.setup.Run), remedy.FromScratch),
		"it was altered during the run: %.1000s", change)
}
