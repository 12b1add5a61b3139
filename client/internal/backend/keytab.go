package backend

import (
	"cmp"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/jobsetting"
	"github.com/weft-hadoop/weft/yarnrpc/login"
)

// OfferKeytabs lets the process log in with the keytabs that a job names, if the caller gives no credentials.
func (s *Session) OfferKeytabs(spec *job.Spec) {
	var found []login.Keytab
	for _, side := range []struct {
		name   string
		config json.RawMessage
	}{{"the writer", spec.Writer.Config}, {"the reader", spec.Reader.Config}} {
		var config map[string]any
		if json.Unmarshal(side.config, &config) != nil {
			continue // the plugin says what is wrong with it
		}
		settings := jobsetting.FlattenHadoopConfig(config)
		hadoop, _ := config["hadoopConfig"].(map[string]any)
		hbase, _ := config["hbaseConfig"].(map[string]any)
		nested := []map[string]string{jobsetting.FlattenHadoopConfig(hadoop), jobsetting.FlattenHadoopConfig(hbase)}
		if file := settings["kerberosKeytabFilePath"]; file != "" && !strings.EqualFold(settings["haveKerberos"], "false") {
			found = append(found, login.Keytab{File: absolute(file), Principal: settings["kerberosPrincipal"], Origin: "kerberosKeytabFilePath of " + side.name,
				Conf: absolute(cmp.Or(settings["kerberosConfFilePath"], nested[0][krb5Key], nested[1][krb5Key])), Hint: otherCredentials})
			if strings.EqualFold(settings["haveKerberos"], "true") && exists(file) {
				s.Files.AssumeKerberos(settings["defaultFS"])
			}
		}
		for _, settings := range nested {
			found = append(found, flinkxKeytab(side.name, settings)...)
		}
	}
	if len(found) == 0 {
		found = flinkxKeytab("setting.dirty", spec.Setting.Dirty.HadoopConfig)
	}
	s.Login.Offer(found)
}

const (
	krb5Key          = "java.security.krb5.conf"
	otherCredentials = "kinit, or --principal and --keytab, take the place of the job's keytab"
)

// flinkxKeytab returns the keytab of a hadoopConfig or hbaseConfig, if there is one. FlinkX downloads the files
// from remoteDir unless useLocalFile is set. weft looks for that folder on this machine.
func flinkxKeytab(of string, settings map[string]string) []login.Keytab {
	if settings["principalFile"] == "" {
		return nil
	}
	k := login.Keytab{Principal: settings["principal"], Origin: "principalFile of " + of, Hint: otherCredentials}
	dir := settings["remoteDir"]
	if strings.EqualFold(settings["useLocalFile"], "true") {
		dir = ""
	}
	if dir != "" {
		k.Hint = "weft does not download files: copy them to " + dir + " on this machine; " + k.Hint
	}
	find := func(name string) string {
		if there := filepath.Join(dir, filepath.Base(name)); name != "" && dir != "" && (exists(there) || !exists(name)) {
			name = there
		}
		return absolute(name)
	}
	k.File, k.Conf = find(settings["principalFile"]), find(settings[krb5Key])
	return []login.Keytab{k}
}

// absolute makes a path absolute, unless it is empty.
func absolute(name string) string {
	if abs, err := filepath.Abs(name); name != "" && err == nil {
		return abs
	}
	return name
}

// keytabNote is the file that names the keytabs of a run on the cluster. The job of that run is in HDFS, which
// cannot be read without a login.
func (s *Session) keytabNote(run string) string {
	home := s.Home()
	if home == "" {
		return ""
	}
	return filepath.Join(home, ".weft", "keytabs", job.ID(run)+".json")
}

// NoteKeytabs stores the paths of the job's keytabs, if the run is submitted with them.
func (s *Session) NoteKeytabs(run string) {
	taken, note := s.Login.Taken(), s.keytabNote(run)
	if len(taken) == 0 || note == "" {
		return
	}
	text, err := json.Marshal(taken)
	if err == nil {
		err = os.MkdirAll(filepath.Dir(note), 0o700)
	}
	if err == nil {
		err = os.WriteFile(note, text, 0o600)
	}
	if err != nil {
		s.Log.Warn("weft resume and weft status will not know the keytab of the job", "err", err, "hint", otherCredentials)
	}
}

// ForgetKeytabs removes the note of a run. The note is needed as long as the run has its folder.
func (s *Session) ForgetKeytabs(run string) error {
	return IgnoreMissing(os.Remove(s.keytabNote(run)))
}

// OfferNotedKeytabs offers the keytabs that a run was submitted with from this account.
func (s *Session) OfferNotedKeytabs(run string) {
	var noted []login.Keytab
	if text, err := os.ReadFile(s.keytabNote(run)); err == nil && json.Unmarshal(text, &noted) == nil {
		s.Login.Offer(noted)
	}
}

func exists(path string) bool {
	_, err := os.Lstat(path)
	return err == nil
}
