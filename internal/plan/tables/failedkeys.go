package tables

// FailedKeys begins the cause of a run whose tables have all succeeded, and whose foreign keys have failed.
//
// Deprecated: The words of a cause may change. Read the step in the facts of the result.
const FailedKeys = "all rows are copied, but foreign keys are missing or do not hold"
