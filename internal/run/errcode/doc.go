// Package errcode turns every error into what the user sees: a code such as E3002, the
// message, what to do, and the exit code of the program.
//
// Table lists all codes, and the folder details explains some of them further. weft help CODE and
// docs/reference/codes.md show both. The meaning of a code never changes, because scripts may depend on it.
//
//	2xxx  the job, its variables and the site settings; nothing was changed
//	3xxx  source and target
//	4xxx  rows: error limit, verification
//	5xxx  login and permissions on the cluster
//	6xxx  HDFS and YARN
//	7xxx  the run itself
//	9xxx  defects of weft
//
// ReportOf accepts any error. An *errcode.Error contains its code. The code of a
// *plugins.Error follows from its class and reason, that of other errors from the values
// of yarnrpc, fsys and io/fs that they wrap.
//
//	if err != nil {
//		report := errcode.ReportOf(err)
//		report.Text(os.Stderr, false)
//		os.Exit(report.Exit)
//	}
package errcode
