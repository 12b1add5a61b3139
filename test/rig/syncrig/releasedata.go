package syncrig

import (
	"archive/zip"
	"bytes"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/fsys/faultpoint"
	"github.com/weft-hadoop/weft/test/rig"
)

// Release is a version of weft whose data are in testdata/sync-VERSION.
type Release struct {
	version           string
	program, killable *string
}

// The releases that have stored data.
var (
	Release040 = newRelease("0.4.0")
	Release050 = newRelease("0.5.0")
	Release060 = newRelease("0.6.0")
	Release070 = newRelease("0.7.0")
	Release080 = newRelease("0.8.0")
	Release090 = newRelease("0.9.0")
)

func newRelease(version string) Release {
	return Release{version, flag.String("release-"+version, "", "record the stored targets again with this `program`"),
		flag.String("release-"+version+"-points", "", "the same `program`, built with the tag faultpoints")}
}

// Records reports whether the test shall record its data again.
func (r Release) Records() bool { return *r.program != "" }

// StateFlag puts the state folder into the working folder.
const StateFlag = "--state-dir=" + WorkingFolder + "/state"

// The ids of the runs that today's program looks at.
const (
	KilledRun   = "killed"
	FinishedRun = "finished"
)

// StoredFolder is the working folder of one case. A release fills it, and today's program continues there.
type StoredFolder struct {
	Dir string

	t       *testing.T
	release Release
	rig     *rig.Rig
	// data is the path of its files in testdata, without their extension.
	data string
}

// NewFolder returns an empty one.
func (r Release) NewFolder(t *testing.T, program *rig.Program, kind, name string) *StoredFolder {
	f := &StoredFolder{t: t, release: r, rig: rig.New(t, nil, nil, program), data: filepath.Join("testdata", "sync-"+r.version, kind, name)}
	var err error
	f.Dir, err = filepath.EvalSymlinks(t.TempDir())
	f.must(err)
	return f
}

// Run runs today's program.
func (f *StoredFolder) Run(args ...string) rig.Ran {
	return f.Start(rig.Call{Args: args}).Wait(f.t)
}

// Start starts today's program in the folder. It may wait for a lease, so it does not count for the limit of concurrent calls.
func (f *StoredFolder) Start(call rig.Call) *rig.Running {
	call.Dir, call.Concurrent = f.Dir, true
	return f.rig.Start(f.t, call)
}

// OldCommand returns a call of the release.
func (f *StoredFolder) OldCommand(args ...string) *exec.Cmd {
	return f.commandOf(*f.release.program, args)
}

// RecordingHost is the name of the machine on which a release seems to run.
const RecordingHost = "host"

// recordingFolder is where a release seems to have its working folder.
const recordingFolder = "/srv"

// commandOf hides the name and the boot id of this machine, and the path of the folder. A ledger has them in compressed texts,
// where Pack cannot replace them. Tests would then behave differently on the machine that has recorded their data.
func (f *StoredFolder) commandOf(program string, args []string) *exec.Cmd {
	const script = `hostname ` + RecordingHost + ` && mount --bind "$0" /proc/sys/kernel/random/boot_id && ` +
		`mount --bind . ` + recordingFolder + ` && cd ` + recordingFolder + ` && exec "$@"`
	boot := rig.File(f.t, "boot_id", "boot\n")
	cmd := exec.CommandContext(f.t.Context(), "unshare", append([]string{"--map-root-user", "--uts", "--mount", "sh", "-c", script, boot, program}, args...)...)
	cmd.Dir, cmd.Env = f.Dir, []string{"HOME=" + f.t.TempDir()}
	return cmd
}

// RunOld runs the release, and expects an exit code.
func (f *StoredFolder) RunOld(code int, args ...string) { f.wantExit(f.OldCommand(args...), code) }

func (f *StoredFolder) wantExit(cmd *exec.Cmd, code int) {
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState == nil || cmd.ProcessState.ExitCode() != code {
		f.t.Fatalf("weft %s ended with %v, want %d:\n%s", f.release.version, err, code, out)
	}
}

// KillOld runs the release up to a moment. It leaves the folder of KilledRun.
func (f *StoredFolder) KillOld(at Moment, args []string) {
	points := f.t.TempDir()
	f.writeFile(points+"/armed/"+at.Point, fmt.Sprint("kill ", at.Skip))
	f.must(os.Mkdir(points+"/hit", 0o755))
	f.must(os.WriteFile(points+"/weft", append([]byte(f.readFile(*f.release.killable)), faultpoint.Trailer(points)...), 0o755))
	f.wantExit(f.commandOf(points+"/weft", append(args, StateFlag, "--run-id", KilledRun)), -1)
}

// WantFormat checks that the folder of a stored run has the format that its case is about.
func (f *StoredFolder) WantFormat(run string, want int64) {
	f.t.Helper()
	if got := gjson.Get(f.readFile(f.Dir+"/state/runs/"+run+"/format.json"), "format").Int(); got != want {
		f.t.Fatalf("the run %s has format %d, want %d", run, got, want)
	}
}

// EditJSON changes each file *.json of the folder.
func (f *StoredFolder) EditJSON(edit func(string) string) {
	f.must(filepath.WalkDir(f.Dir, func(name string, _ fs.DirEntry, err error) error {
		if err == nil && filepath.Ext(name) == ".json" {
			f.writeFile(name, edit(f.readFile(name)))
		}
		return err
	}))
}

// ownerProcess matches the host and the machine in the files that name the owner of a run or a position.
var ownerProcess = regexp.MustCompile(`(process \d+ on |"machine": ?")[^"]+`)

// Pack stores the folder in testdata, without the names of this machine.
func (f *StoredFolder) Pack() {
	f.EditJSON(strings.NewReplacer(f.Dir, "{folder}", recordingFolder, "{folder}").Replace)
	f.must(filepath.WalkDir(f.Dir, func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
		case entry.IsDir() && entry.Name() == "local": // a resume does not need it
			f.must(os.RemoveAll(name))
			return fs.SkipDir
		case entry.IsDir():
		case strings.Contains(f.readFile(name), filepath.Dir(f.Dir)):
			return fmt.Errorf("%s has a path of this machine", name)
		case strings.HasPrefix(entry.Name(), "gen-") || strings.HasSuffix(filepath.Dir(name), "owner"):
			f.writeFile(name, ownerProcess.ReplaceAllString(f.readFile(name), "${1}host"))
		}
		return err
	}))
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	f.must(archive.AddFS(os.DirFS(f.Dir)))
	f.must(archive.Close())
	f.writeFile(f.data+".zip", packed.String())
}

// Unpack fills the folder from testdata.
func (f *StoredFolder) Unpack() {
	archive, err := zip.OpenReader(f.data + ".zip")
	f.must(err)
	defer archive.Close()
	f.must(os.CopyFS(f.Dir, archive))
	f.EditJSON(strings.NewReplacer("{folder}", f.Dir).Replace)
}

func (f *StoredFolder) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *StoredFolder) readFile(name string) string {
	f.t.Helper()
	data, err := os.ReadFile(name)
	f.must(err)
	return string(data)
}

func (f *StoredFolder) writeFile(name, text string) {
	f.t.Helper()
	f.must(os.MkdirAll(filepath.Dir(name), 0o755))
	f.must(os.WriteFile(name, []byte(text), 0o644))
}
