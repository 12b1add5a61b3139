package yarn

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/backend"
	"github.com/weft-hadoop/weft/yarnrpc/hadoopconf"
)

// envAction names the file with the settings of the action in which Oozie's launcher has started
// this program. It is in the launcher's working folder.
const envAction = "OOZIE_ACTION_CONF_XML"

// oozieAction reads the settings of the action, and says in which folder its launcher works; nil
// outside of Oozie.
func oozieAction(s *backend.Session) (conf *hadoopconf.Conf, folder string, err error) {
	name, _ := s.Getenv(envAction)
	if name == "" {
		return nil, "", nil
	}
	conf = hadoopconf.New(s.Getenv)
	return conf, filepath.Dir(name), conf.AddFile(name)
}

// actionTags returns the tags by which Oozie finds and kills the applications of an action; nil
// outside Oozie. Oozie stops a shell action before weft can kill its own application (ShellMain,
// LauncherMain).
func actionTags(s *backend.Session) []string {
	conf, _, err := oozieAction(s)
	if err != nil {
		s.Log.Warn("Oozie will not find the application: kill it by hand if its action is killed", "err", err)
	}
	if conf == nil || err != nil {
		return nil
	}
	return slices.Concat(conf.Strings("oozie.child.mapreduce.job.tags"), conf.Strings("mapreduce.job.tags"))
}

// childrenFile is where the launcher looks, when the action has ended, for the applications that it
// started (LauncherAM). Oozie shows them with the action, also with one that failed.
const childrenFile = "externalChildIDs"

// Followed implements backend.Cluster. It adds an application to those that Oozie shows with the action. If the action
// captures its output, Oozie would give the workflow these ids in place of the output
// (DagELFunctions.setActionInfo).
func (Cluster) Followed(s *backend.Session, application string) {
	conf, folder, err := oozieAction(s)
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
		if !slices.Contains(all, application) {
			all = append(all, application)
		}
		err = os.WriteFile(file, []byte(strings.Join(all, ",")), 0o644)
	}
	if err != nil {
		s.Log.Warn("Oozie will not show the application with its action", "application", application, "err", err)
	}
}
