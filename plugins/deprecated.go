package plugins

import "context"

// Plugins with these released interfaces keep working.
type (
	// Deprecated: Use SourceInfo.Locations and ReadsFile.
	FileReader interface {
		Files(s Split) ([]string, error)
		Reads(location string) (bool, error)
	}
	// Deprecated: Use SourceInfo.Locations.
	StoreReader interface{ Store(s Split) string }
	// Deprecated: Use SourceInfo.Name.
	SourceNamer interface{ SourceName() string }
	// Deprecated: Use SourceInfo.Table.
	TableNamer interface{ TableOf(s Split) string }
	// Deprecated: Use SourceInfo.Key.
	KeyNamer interface{ Key(s Split) []string }
	// Deprecated: Use SourceInfo.Bounds.
	BoundNamer interface{ Bounds(s Split) []string }
	// Deprecated: Use SourceInfo.Explain.
	Explainer interface {
		Explain(split Split) (string, error)
	}
	// Deprecated: Use Resources of SourceInfo or TargetInfo.
	DatasetNamer interface{ Datasets() []Dataset }
	// Deprecated: Use LocalFiles of SourceInfo or TargetInfo.
	LocalFileNamer interface{ Local() []string }
	// Deprecated: Use TargetInfo.Target.
	TargetNamer interface{ WritesTo() Target }
	// Deprecated: Use TargetInfo.Folder.
	FileWriter interface {
		Place(ctx context.Context) (string, error)
	}
	// Deprecated: Use TargetInfo.DeletedStore.
	StoreDeleter interface {
		Deletes(ctx context.Context) (string, error)
	}
	// Deprecated: Use TargetInfo.Removal and CountRemoved.
	Remover interface {
		Removes() Removal
		CountRemoved(ctx context.Context, most int64) (int64, error)
	}
	// Deprecated: Use TargetInfo.FindRows.
	RowFinder interface {
		FindRows(ctx context.Context) (string, error)
	}
	// Deprecated: Use TargetInfo.Guarantee.
	GuaranteeReporter interface {
		Guarantee() (level Guarantee, why string)
	}
	// Deprecated: Use TargetInfo.IrreversibleRows.
	IrreversibleWriter interface{ Keeps() string }
	// Deprecated: Use TargetInfo.KeepsOrder.
	OrderKeeper interface{ KeepsOrder() bool }
	// Deprecated: Use TargetInfo.WantsLargeBatches.
	BulkWriter interface{ WantsLargeBatches() bool }
	// Deprecated: Use TargetInfo.Audit.
	Auditor interface {
		Audit(ctx context.Context, units []Manifest) error
	}
	// Deprecated: Use TargetInfo.CheckCommit.
	CommitChecker interface {
		Foresee(ctx context.Context, ops []Op) error
	}
	// Deprecated: Use TargetInfo.DuplicateRows.
	RerunChecker interface {
		Doubled(ctx context.Context, ops []Op) (string, error)
	}
	// Deprecated: Use TargetInfo.RestoreSettings.
	SettingsRestorer interface {
		Restore(ctx context.Context) error
	}
)

// These are earlier names of interfaces.
type (
	// Deprecated: Use TargetInfo.CheckCommit.
	Foreseer = CommitChecker
	// Deprecated: Use TargetInfo.IrreversibleRows.
	Keeper = IrreversibleWriter
	// Deprecated: Use TargetInfo.DuplicateRows.
	Repeater = RerunChecker
	// Deprecated: Use IncrementComparer.
	Follower = IncrementComparer
	// Deprecated: Use ConditionWidener.
	Widener = ConditionWidener
	// Deprecated: Use TargetInfo.Target.
	Targeter = TargetNamer
	// Deprecated: Use TargetRecorder.
	Surveyor = TargetRecorder
	// Deprecated: Use TargetInfo.RestoreSettings.
	Restorer = SettingsRestorer
	// Deprecated: Use RunTracker.
	Unfinished = RunTracker
	// Deprecated: Use SelectionComparer.
	Selector = SelectionComparer
	// Deprecated: Use SourceInfo.Key.
	Keyed = KeyNamer
	// Deprecated: Use LocalFiles of SourceInfo or TargetInfo.
	Local = LocalFileNamer
	// Deprecated: Use TargetInfo.Guarantee.
	Guarantor = GuaranteeReporter
	// Deprecated: Use UnitSizer.
	Sizer = UnitSizer
	// Deprecated: Use IncrementalReader.
	Incrementer = IncrementalReader
)

// adaptDeprecated adds the answers of deprecated interfaces. They have priority, because a released plugin may embed a
// built-in reader and replace one of its methods.
func (info *SourceInfo) adaptDeprecated(reader any) {
	if old, ok := reader.(StoreReader); ok {
		info.Locations = func(s Split) ([]string, error) { return []string{old.Store(s)}, nil }
	}
	if old, ok := reader.(FileReader); ok {
		info.Locations, info.ReadsFile = old.Files, old.Reads
	}
	if old, ok := reader.(SourceNamer); ok {
		info.Name = old.SourceName()
	}
	if old, ok := reader.(TableNamer); ok {
		info.Table = old.TableOf
	}
	if old, ok := reader.(KeyNamer); ok {
		info.Key = old.Key
	}
	if old, ok := reader.(BoundNamer); ok {
		info.Bounds = old.Bounds
	}
	if old, ok := reader.(Explainer); ok {
		info.Explain = old.Explain
	}
	if old, ok := reader.(LocalFileNamer); ok {
		info.LocalFiles = old.Local()
	}
	if old, ok := reader.(DatasetNamer); ok {
		info.Resources = withDatasets(info.Resources, old)
	}
}

func (info *TargetInfo) adaptDeprecated(writer any) {
	if old, ok := writer.(TargetNamer); ok {
		info.Target = old.WritesTo()
	}
	if old, ok := writer.(FileWriter); ok {
		info.Folder = old.Place
	}
	if old, ok := writer.(StoreDeleter); ok {
		info.DeletedStore = old.Deletes
	}
	if old, ok := writer.(Remover); ok {
		info.Removal, info.CountRemoved = old.Removes(), old.CountRemoved
	}
	if old, ok := writer.(RowFinder); ok {
		info.FindRows = old.FindRows
	}
	if old, ok := writer.(GuaranteeReporter); ok {
		info.Guarantee = old.Guarantee
	}
	if old, ok := writer.(IrreversibleWriter); ok {
		info.WritesAtOnce, info.IrreversibleRows = true, old.Keeps()
	}
	if old, ok := writer.(OrderKeeper); ok {
		info.KeepsOrder = old.KeepsOrder()
	}
	if old, ok := writer.(BulkWriter); ok {
		info.WantsLargeBatches = old.WantsLargeBatches()
	}
	if old, ok := writer.(Auditor); ok {
		info.Audit = old.Audit
	}
	if old, ok := writer.(CommitChecker); ok {
		info.CheckCommit = old.Foresee
	}
	if old, ok := writer.(RerunChecker); ok {
		info.DuplicateRows = old.Doubled
	}
	if old, ok := writer.(SettingsRestorer); ok {
		info.RestoreSettings = old.Restore
	}
	if old, ok := writer.(LocalFileNamer); ok {
		info.LocalFiles = old.Local()
	}
	if old, ok := writer.(DatasetNamer); ok {
		info.Resources = withDatasets(info.Resources, old)
	}
}

// withDatasets gives resources the names of a DatasetNamer, in their order. resources may be nil.
func withDatasets(resources func() []Resource, namer DatasetNamer) func() []Resource {
	return func() (list []Resource) {
		if resources != nil {
			list = resources()
		}
		for i, d := range namer.Datasets() {
			if i == len(list) {
				list = append(list, Resource{})
			}
			list[i].Dataset = d
		}
		return list
	}
}
