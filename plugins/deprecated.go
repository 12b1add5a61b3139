package plugins

// These are earlier names of optional interfaces. Programs that use them keep working.
type (
	// Foreseer is an earlier name.
	//
	// Deprecated: Use CommitChecker.
	Foreseer = CommitChecker
	// Keeper is an earlier name.
	//
	// Deprecated: Use IrreversibleWriter.
	Keeper = IrreversibleWriter
	// Repeater is an earlier name.
	//
	// Deprecated: Use RerunChecker.
	Repeater = RerunChecker
	// Follower is an earlier name.
	//
	// Deprecated: Use IncrementComparer.
	Follower = IncrementComparer
	// Widener is an earlier name.
	//
	// Deprecated: Use ConditionWidener.
	Widener = ConditionWidener
	// Targeter is an earlier name.
	//
	// Deprecated: Use TargetNamer.
	Targeter = TargetNamer
	// Surveyor is an earlier name.
	//
	// Deprecated: Use TargetRecorder.
	Surveyor = TargetRecorder
	// Restorer is an earlier name.
	//
	// Deprecated: Use SettingsRestorer.
	Restorer = SettingsRestorer
	// Unfinished is an earlier name.
	//
	// Deprecated: Use RunTracker.
	Unfinished = RunTracker
	// Selector is an earlier name.
	//
	// Deprecated: Use SelectionComparer.
	Selector = SelectionComparer
	// Keyed is an earlier name.
	//
	// Deprecated: Use KeyNamer.
	Keyed = KeyNamer
	// Local is an earlier name.
	//
	// Deprecated: Use LocalFileNamer.
	Local = LocalFileNamer
	// Guarantor is an earlier name.
	//
	// Deprecated: Use GuaranteeReporter.
	Guarantor = GuaranteeReporter
	// Sizer is an earlier name.
	//
	// Deprecated: Use UnitSizer.
	Sizer = UnitSizer
	// Incrementer is an earlier name.
	//
	// Deprecated: Use IncrementalReader.
	Incrementer = IncrementalReader
)
