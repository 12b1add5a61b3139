package increment

// Only the reader of SQL databases has these interfaces. Other incremental readers have one position for each job.
