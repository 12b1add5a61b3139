package cli

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
	"github.com/weft-hadoop/weft/yarnrpc/yarnid"
)

// envAction names the file with the settings of the action in which Oozie's launcher has started
// this program. It is in the launcher's working folder.
const envAction = "OOZIE_ACTION_CONF_XML"

// oozieAction reads the settings of the action, and says in which folder its launcher works; nil
// outside of Oozie.
func (e *env) oozieAction() (conf *hadoopconf.Conf, folder string, err error) {
	name, _ := e.lookup(envAction)
	if name == "" {
		return nil, "", nil
	}
	conf = hadoopconf.New(e.lookup)
	return conf, filepath.Dir(name), conf.AddFile(name)
}

// actionTags returns the tags by which Oozie finds and kills the applications of an action; nil
// outside Oozie. Oozie stops a shell action before weft can kill its own application (ShellMain,
// LauncherMain).
func (e *env) actionTags() []string {
	conf, _, err := e.oozieAction()
	if err != nil {
		e.log.Warn("Oozie will not find the application: kill it by hand if its action is killed", "err", err)
	}
	if conf == nil || err != nil {
		return nil
	}
	return slices.Concat(conf.Strings("oozie.child.mapreduce.job.tags"), conf.Strings("mapreduce.job.tags"))
}

// childrenFile is where the launcher looks, when the action has ended, for the applications that it
// started (LauncherAM). Oozie shows them with the action, also with one that failed.
const childrenFile = "externalChildIDs"

// registerWithOozie adds an application to those that Oozie shows with the action. If the action
// captures its output, Oozie would give the workflow these ids in place of the output
// (DagELFunctions.setActionInfo).
func (e *env) registerWithOozie(id yarnid.Application) {
	conf, folder, err := e.oozieAction()
	if conf == nil || err != nil {
		return // actionTags has said so
	}
	if conf.String("oozie.shell.capture-output", "") == "true" {
		return
	}
	file := filepath.Join(folder, childrenFile)
	text, err := os.ReadFile(file)
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		all := strings.FieldsFunc(string(text), func(r rune) bool { return r == ',' })
		if !slices.Contains(all, id.String()) {
			all = append(all, id.String())
		}
		err = os.WriteFile(file, []byte(strings.Join(all, ",")), 0o644)
	}
	if err != nil {
		e.log.Warn("Oozie will not show the application with its action", "application", id.String(), "err", err)
	}
}
