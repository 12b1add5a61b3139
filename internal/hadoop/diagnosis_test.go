package hadoop

import (
	"testing"

	"github.com/google/go-cmp/cmp"
)

// What NodeManagers of Hadoop 3.4 say, shortened where it goes on.
const (
	overVirtual = `[2026-12-17 06:26:23.725]Container [pid=8945,containerID=container_1_0012_01_000003] is running 195897856B beyond the 'VIRTUAL' memory limit. Current usage: 559.7 MB of 1 GB physical memory used; 2.3 GB of 2.1 GB virtual memory used. Killing container.
Dump of the process-tree for container_1_0012_01_000003 :
	|- PID PPID PGRPID SESSID CMD_NAME USER_MODE_TIME(MILLIS) SYSTEM_TIME(MILLIS) VMEM_USAGE(BYTES) RSSMEM_USAGE(PAGES) FULL_CMD_LINE
	|- 8945 8943 8945 8945 (weft) 39 26 2450755584 143287 ./weft container 

[2026-12-17 06:26:26.140]Container killed on request. Exit code is 137
`
	failedStart = `[2026-12-17 06:25:37.413]Exception from container-launch.
Container id: container_1_0006_02_000001
Exit code: 126

[2026-12-17 06:25:37.432]Container exited with a non-zero exit code 126. Error file: prelaunch.err.
Last 4096 bytes of prelaunch.err :
`
	otherProcessor = failedStart + `Last 4096 bytes of stderr :
/bin/bash: line 1: /nm/container_1_0006_02_000001/weft: cannot execute binary file: Exec format error
/bin/bash: line 1: /nm/container_1_0006_02_000001/weft: Success


[2026-12-17 06:25:37.436]Container exited with a non-zero exit code 126. Error file: prelaunch.err.
Last 4096 bytes of prelaunch.err :
Last 4096 bytes of stderr :
`
	noexec = failedStart + `Last 4096 bytes of stderr :
/bin/bash: line 1: /nm/container_1_0006_02_000001/weft: Permission denied
/bin/bash: line 1: exec: /nm/container_1_0006_02_000001/weft: cannot execute: Permission denied

`
	ownWords = failedStart + `Last 4096 bytes of stderr :
time=2026-12-17T06:25:54Z level=WARN msg="waiting"
error[E3004]: read spec of the run: open /runs/r2/spec.json: file does not exist
   = note: nothing was changed
   = help: weft resume r2 --from-scratch

`
	removed = `[2026-12-17 06:25:55.984]File does not exist: hdfs://nn/user/ann/.weft/runs/r1/conf/yarn-site.xml
java.io.FileNotFoundException: File does not exist: hdfs://nn/user/ann/.weft/runs/r1/conf/yarn-site.xml
	at org.apache.hadoop.hdfs.DistributedFileSystem$29.doCall(DistributedFileSystem.java:1842)
`
)

func TestOneLineOfYARNsTells(t *testing.T) {
	const again = "program or settings of the run were removed or replaced after the submission: weft resume r1 puts them there again"
	for name, tt := range map[string]struct {
		text string
		want diagnosisTexts
	}{
		"virtual memory": {overVirtual, diagnosisTexts{"559.7 MB of 1 GB physical memory used; 2.3 GB of 2.1 GB virtual memory used",
			"weft resume r1 --memory N continues with containers of that many MiB; fewer yarn.slots or a smaller maxRowBytes need less memory; " +
				"yarn.nodemanager.vmem-check-enabled=false stops the nodes from counting addresses"}},
		"other processor": {otherProcessor, diagnosisTexts{"/bin/bash: line 1: /nm/container_1_0006_02_000001/weft: cannot execute binary file: Exec format error",
			"this weft is built for other processors than the node has: set the site key programs.arm64 or programs.amd64 to the weft for that node, or choose nodes with yarn.nodeLabel"}},
		"noexec": {noexec, diagnosisTexts{"/bin/bash: line 1: /nm/container_1_0006_02_000001/weft: Permission denied",
			"the node does not run programs in its local folders: see that none of yarn.nodemanager.local-dirs is mounted noexec"}},
		"own words": {ownWords, diagnosisTexts{"error[E3004]: read spec of the run: open /runs/r2/spec.json: file does not exist", "weft resume r2 --from-scratch"}},
		"removed":   {removed, diagnosisTexts{"File does not exist: hdfs://nn/user/ann/.weft/runs/r1/conf/yarn-site.xml", again}},
		"silent":    {failedStart, diagnosisTexts{}},
		"one line":  {"Container released on a *lost* node", diagnosisTexts{Cause: "Container released on a *lost* node"}},
		"nothing":   {"", diagnosisTexts{}},
	} {
		if diff := cmp.Diff(tt.want, textsOf(DiagnoseContainer(tt.text, "r1"))); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestApplicationWithoutAWordOfItsMaster(t *testing.T) {
	const begin = "Application application_1_0006 failed 2 times (global limit =4; local limit is =2) due to AM Container for appattempt_1_0006_000002 exited with  exitCode: "
	for text, want := range map[string]diagnosisTexts{
		begin + "-1000\nFailing this attempt.Diagnostics: " + removed: {
			"the ApplicationMaster of application_1_0006 ended 2 times, the last time with exit status -1000 (no exit status): " +
				"File does not exist: hdfs://nn/user/ann/.weft/runs/r1/conf/yarn-site.xml",
			"program or settings of the run were removed or replaced after the submission: weft resume r1 puts them there again"},
		begin + "-103\nFailing this attempt.Diagnostics: " + overVirtual: {
			"the ApplicationMaster of application_1_0006 ended 2 times, the last time with exit status -103 (killed: virtual memory limit): " +
				"559.7 MB of 1 GB physical memory used; 2.3 GB of 2.1 GB virtual memory used",
			"submit it again with a larger yarn.masterMemoryMiB"},
		"split 0 failed\nweft resume r1": {Cause: "split 0 failed\nweft resume r1"},
	} {
		if diff := cmp.Diff(want, textsOf(DiagnoseApplication(text, "r1"))); diff != "" {
			t.Errorf("%.60s: %s", text, diff)
		}
	}
}

// What CapacityScheduler of Hadoop 3.4 says, without when and how full everything is.
func TestDiagnoseWaiting(t *testing.T) {
	for text, want := range map[string]string{
		"": "",
		"[Thu Dec 17 07:15:58 +0000 2026] Application is Activated, waiting for resources to be assigned for AM.  Details : AM Partition = <DEFAULT_PARTITION> ; Queue's Absolute capacity = 30.000002 % ; ": "Application is Activated, waiting for resources to be assigned for AM",
		"[Thu Dec 17 07:15:58 +0000 2026] Application is added to the scheduler and is not yet activated. Queue's AM resource limit exceeded.  Details : AM Partition = x; ":                                 "Application is added to the scheduler and is not yet activated. Queue's AM resource limit exceeded",
		"AM container is launched, waiting for AM container to Register with RM": "AM container is launched, waiting for AM container to Register with RM",
	} {
		if got := DiagnoseWaiting(text); got != want {
			t.Errorf("%q\n got %q\nwant %q", text, got, want)
		}
	}
}

// Who kills with a reason has given the cause; YARN's frame around it adds nothing to weft's own.
func TestDiagnoseKilledApplication(t *testing.T) {
	const frame = "Application application_1_0001 was killed by user ann at 10.0.0.1"
	for text, want := range map[string]string{
		frame + " with diagnostic message: killed by user ann: wrong day": "killed by user ann: wrong day",
		frame + " with diagnostic message: queue is drained":              frame + " with diagnostic message: queue is drained",
		frame: frame,
	} {
		if got := textsOf(DiagnoseApplication(text, "r")); got.Cause != want {
			t.Errorf("%q\n got %q\nwant %q", text, got.Cause, want)
		}
	}
}

// diagnosisTexts is what a user reads of a Diagnosis.
type diagnosisTexts struct{ Cause, Hint string }

func textsOf(d Diagnosis) diagnosisTexts { return diagnosisTexts{d.Cause, d.Hint} }
