package errcode

import "github.com/weft-hadoop/weft/internal/jobfile/diag"

// Entry is one line of the table of codes.
type Entry struct {
	// Code is the code, such as "E3002".
	Code string `json:"code"`
	// Exit is the exit code of a program that ends with this error.
	Exit int `json:"exit"`
	// Meaning says what happened.
	Meaning string `json:"meaning"`
	// Remedy says what usually helps.
	Remedy string `json:"remedy"`
}

// The codes. Those of mistakes in job files and site files are in package job.
const (
	Usage        = "E2001"
	JobOption    = "E2130"
	NoHadoopConf = "E2205"
	NoKubeconfig = "E2206"

	Unreachable   = "E3001"
	Auth          = "E3002"
	Permission    = "E3003"
	NotFound      = "E3004"
	Exists        = "E3005"
	Config        = "E3006"
	Schema        = "E3007"
	Space         = "E3008"
	Changed       = "E3009"
	Deadline      = "E3010"
	SnapshotLost  = "E3020"
	Behind        = "E3021"
	MassDelete    = "E3030"
	ForeignRows   = "E3031"
	HiddenValues  = "E3032"
	RepeatedKey   = "E3033"
	OwnSource     = "E3034"
	Loss          = "E3035"
	ClosedMirror  = "E3036"
	EndTransient  = "E3098"
	EndPermanent  = "E3099"
	ErrorLimit    = "E4001"
	Mismatch      = "E4002"
	Empty         = "E4003"
	Row           = "E4100"
	DirtyRows     = "E4101"
	ClusterDenied = "E5001"
	Token         = "E5002"
	Unavailable   = "E6001"
	ManagerDown   = "E6002"
	BadRequest    = "E6003"
	UnknownApp    = "E6004"
	StoreSpace    = "E6005"
	Protocol      = "E6006"
	Launch        = "E6007"
	Remote        = "E6099"
	RunTimeout    = "E7001"
	Killed        = "E7002"
	Fenced        = "E7003"
	Running       = "E7004"
	StateUnknown  = "E7005"
	Interrupted   = "E7006"
	Terminated    = "E7007"
	Attempts      = "E7008"
	Checkpoint    = "E7009"
	Version       = "E7010"
	Gone          = "E7011"
	Unfinished    = "E7012"
	Position      = "E7013"
	Died          = "E7014"
	Late          = "E7015"
	ServerStalled = "E7016"
	Bug           = "E9001"
	Unclassed     = "E9002"
)

// Table returns every code of weft in ascending order.
func Table() []Entry {
	return []Entry{
		{Usage, ExitUsage, "the command line is wrong", "see the command's --help"},
		{diag.CodeUnreadable, ExitUsage, "the job file cannot be read", "check its path and permissions"},
		{diag.CodeSyntax, ExitUsage, "the job file is not valid JSON", "correct the place that the caret shows"},
		{diag.CodeEncoding, ExitUsage, "the job file is neither UTF-8 nor UTF-16", "save it as UTF-8"},
		{diag.CodeDuplicate, ExitUsage, "a key appears twice in one object", "remove one; FlinkX and DataX jobs use the last one"},
		{diag.CodeMissingVariable, ExitUsage, "a variable has no value", "set it with -p name=value, or write a default: ${name:-value}"},
		{diag.CodeBadVariable, ExitUsage, "an expression in ${} is not valid, or its value does not fit in this place", "write $${ for the text ${"},
		{diag.CodeSkeleton, ExitUsage, "reader, writer or content is missing", `{"job": {"content": [{"reader": ..., "writer": ...}]}}`},
		{diag.CodeContents, ExitUsage, "\"content\" has more than one element", "select many tables with \"tables\", or write one job for each"},
		{diag.CodeUnknownPlugin, ExitUsage, "no plugin has this name", "weft plugins list"},
		{diag.CodeUnknownKey, ExitUsage, "the key is unknown (a warning in FlinkX and DataX jobs)", "weft plugins show NAME lists the keys"},
		{diag.CodeType, ExitUsage, "a value has the wrong type", "the message names the right one"},
		{diag.CodeValue, ExitUsage, "a value is out of range or contradicts another one", "the message names the allowed values"},
		{diag.CodeUnsupportedPlugin, ExitUsage, "weft does not have this plugin of FlinkX or DataX", "weft plugins list"},
		{diag.CodeUnsupported, ExitUsage, "weft does not support this setting", "remove it if the job does not need it"},
		{diag.CodeIgnored, ExitUsage, "the setting has no effect (a note or warning)", "remove it, or correct the setting that the message names"},
		{diag.CodeApproximated, ExitUsage, "the setting works differently than in the old tool, or its meaning was guessed (a note or warning)", "read the message"},
		{diag.CodePlainSecret, ExitUsage, "the job file contains a secret in clear text (a note; an error with --strict)", "use ${env:NAME}, ${secret:ALIAS} or file:/path"},
		{diag.CodeSecretRef, ExitUsage, "a reference to a secret or to the environment cannot be resolved", "set the variable, make the file readable, or create the alias"},
		{diag.CodeDecrypt, ExitFailed, "an encrypted secret of the run folder cannot be decrypted", "the key file of the run is missing, or belongs to another run"},
		{JobOption, ExitUsage, "two settings contradict each other", "the message names them"},
		{diag.CodeSiteFile, ExitUsage, "a site file cannot be read or parsed", "weft check prints which files it reads"},
		{diag.CodeSiteKey, ExitUsage, "the site setting is unknown", "conf/weft-site.json lists all settings"},
		{diag.CodeSiteValue, ExitUsage, "a site setting has the wrong type or is out of range", "conf/weft-site.json names the allowed values"},
		{diag.CodeSiteFinal, ExitUsage, "the site file declares this setting final, and the job, the environment or the command line changes it", "remove the change, or ask the owner of the site file"},
		{NoHadoopConf, ExitUsage, "Hadoop's configuration cannot be found or read", "set HADOOP_CONF_DIR to the folder of core-site.xml and yarn-site.xml"},
		{NoKubeconfig, ExitUsage, "the kubeconfig cannot be found or used", "set KUBECONFIG, so that kubectl works; check kubernetes.context"},
		{Unreachable, ExitTemporary, "the source or target server does not answer", "check that it runs, and check host, port and firewall"},
		{Auth, ExitDenied, "the source or target server refuses the user or password", "check user and password; the account may be limited to certain hosts"},
		{Permission, ExitDenied, "the user has no permission for this", "grant the permission that the message names"},
		{NotFound, ExitUsage, "a database, table, column, file or folder does not exist", "check the spelling and the database"},
		{Exists, ExitFailed, "something exists that must not exist", "remove it, or choose another writeMode"},
		{Config, ExitUsage, "the settings of the reader or writer are wrong", "weft check shows all mistakes"},
		{Schema, ExitUsage, "columns or types of source and target do not match", "weft plan shows the mapping"},
		{Space, ExitFailed, "a disk is full or a quota is used up at the source or target", "free space"},
		{Changed, ExitFailed, "the source or target changed during the run", "run again when nobody changes it"},
		{Deadline, ExitTemporary, "the source or target server did not answer in time", "the message names the time limit and its setting"},
		{SnapshotLost, ExitFailed, "the snapshot of the source that consistency: snapshot needs is lost", "weft resume RUN --consistency split reads the remaining rows as they are now, --from-scratch starts again; onSnapshotLoss: degrade continues automatically"},
		{Behind, ExitTemporary, "rows are missing in the source that were there when the run was planned; it may be a replica that lags behind", "weft resume RUN when the replica has caught up, or weft resume RUN --from-scratch"},
		{MassDelete, ExitUsage, "the run would empty a table, delete most of its rows, or drop most tables", "check the source and the filter; if they are right, run it once with --allow-mass-delete"},
		{ForeignRows, ExitFailed, "the target of a sync, or a partition that a run replaces, has rows that do not come from its source", "check the target; if the run may change them, run it once with --take-over"},
		{HiddenValues, ExitUsage, "values that the job masks or drops would reach the target in another column, or stay in its old rows", "hide that column too, or follow the hint"},
		{RepeatedKey, ExitUsage, "different rows of the source have one key in the target", "name a key that is unique in all rows"},
		{OwnSource, ExitUsage, "the job would write into its own source", "choose another target"},
		{Loss, ExitUsage, "following a change of the source would lose something that only the target has", "read what it is; to accept that, run it once with --rebuild TABLE"},
		{ClosedMirror, ExitUsage, "a cut-over has closed the mirror, so its target belongs to an application", "remove the sync from its scheduler; --take-over overwrites the target again"},
		{EndTransient, ExitTemporary, "temporary errors of the source or target occurred too often", "run again; accepted rows are not moved twice"},
		{EndPermanent, ExitFailed, "the source or target reported an error", "read the message of the server"},
		{ErrorLimit, ExitErrorLimit, "more dirty rows than errorLimit tolerates", "look at the dirty rows; repair them or raise the limit"},
		{Mismatch, ExitMismatch, "source and target differ", "do not use the output"},
		{Empty, ExitEmpty, "no row was moved, and --fail-on-empty was given", "check the reader's condition; run again when the source has its rows"},
		{Row, ExitFailed, "rows were refused because of their content", "see the reasons in the summary"},
		{DirtyRows, ExitTemporary, "the dirty rows could not be written to their table or folder; nothing was lost", "make sure that metastore and folder can be reached, then weft resume RUN"},
		{ClusterDenied, ExitDenied, "the cluster refuses this user", "check user, Kerberos login, queue and folder permissions; on Kubernetes, weft role prints the privileges"},
		{Token, ExitDenied, "a token of the cluster has expired or is not valid", "get new credentials with kinit, or use --principal and --keytab; then submit again"},
		{Unavailable, ExitTemporary, "HDFS is temporarily unavailable (down, standby, safe mode)", "wait and run again"},
		{ManagerDown, ExitTemporary, "a Hadoop daemon, the Kerberos server (KDC) or the API server of Kubernetes does not answer", "check that it runs, and check its address in HADOOP_CONF_DIR or the kubeconfig"},
		{BadRequest, ExitUsage, "the cluster refuses the request, or cannot start it: queue, label, size, quota or image", "read the message of the cluster"},
		{UnknownApp, ExitUnknown, "the cluster does not know the application, or has forgotten it", "weft list shows the known ones"},
		{StoreSpace, ExitFailed, "no space or quota is left in HDFS or on a local disk", "free space, then run again"},
		{Protocol, ExitFailed, "the server does not speak Hadoop RPC as expected", "check that the port is the RPC port"},
		{Launch, ExitFailed, "the ApplicationMaster did not start, or failed each time", "weft logs shows why"},
		{Remote, ExitFailed, "a Hadoop daemon refused the request", "read the message of the daemon"},
		{RunTimeout, ExitTimeout, "the run took longer than timeout.run", "raise timeout.run, or give the job more channels"},
		{Killed, ExitKilled, "the run was killed", "run again; accepted rows are not moved twice"},
		{Fenced, ExitFailed, "another ApplicationMaster or attempt has taken over the work; this one changed nothing", "look at the log of the other one"},
		{Running, ExitRunning, "the run is already active, or its id belongs to another job", "weft status RUN"},
		{StateUnknown, ExitUnknown, "the result of the run is unknown", "weft status RUN, when the cluster answers again"},
		{Interrupted, ExitInterrupted, "ended by Ctrl-C", "run again; accepted rows are not moved twice"},
		{Terminated, ExitTerminated, "ended by SIGTERM", "run again; accepted rows are not moved twice"},
		{Attempts, ExitFailed, "a split failed too often, or too many containers failed in a row", "read the message of the last attempt"},
		{Checkpoint, ExitFailed, "the run would overwrite newer rows or add its rows twice, or its stored state cannot be used", "follow the hint: --allow-older loads an older day all the same, and weft resume RUN --from-scratch starts a damaged run again"},
		{Version, ExitFailed, "the run folder belongs to another version of weft", "continue with that version, or use a new --run-id"},
		{Gone, ExitFailed, "rows that the run had written are gone from its target", "restore them and resume, or weft resume RUN --from-scratch"},
		{Unfinished, ExitFailed, "an unfinished run has already written some of these rows into the target", "weft resume continues that run; for a database, --give-up RUN starts a new one and keeps the old rows"},
		{Position, ExitUsage, "weft cannot decide which rows the incremental run must read: the job has changed, the writer removes rows of other runs, or the numbers in the table start from a low one again. Or a history has a gap", "follow the hint, which names a command of weft position or a setting. The target is unchanged, except that a history has the changes before its gap"},
		{Died, ExitUnknown, "a run of a team's server has lost its process", "nothing, if the server's next try succeeds. Otherwise look at the memory and the log of the machine"},
		{Late, ExitTemporary, "a scheduled run of a team's server has not started in time", "look for a run that hangs, or raise the limits of the server"},
		{ServerStalled, ExitTemporary, "the scheduler of a team's server cannot store its state, as on a full disk, or it hangs", "make room on the disk of the job folder. The server then makes up the missed runs"},
		{Bug, ExitFailed, "an internal error of weft", "please report it with the log"},
		{Unclassed, ExitFailed, "an error without a code of its own", "the message says what happened"},
	}
}

// lookup returns the entry of a code. An unknown code has ExitFailed.
func lookup(code string) Entry {
	for _, e := range Table() {
		if e.Code == code {
			return e
		}
	}
	return Entry{Code: code, Exit: ExitFailed}
}

// ExitOf returns the exit code of a code.
func ExitOf(code string) int { return lookup(code).Exit }

// MeaningOf returns the fixed text that says what a code means.
func MeaningOf(code string) string { return lookup(code).Meaning }
