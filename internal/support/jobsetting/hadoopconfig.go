package jobsetting

import "fmt"

// This file reads the setting hadoopConfig of a job: Hadoop's own settings, laid
// over those of the site. FlinkX jobs keep other things in it too, such as the login for an
// SFTP server in sftpConf.

// FlattenHadoopConfig returns the entries that are Hadoop settings, as text. Lists, objects and null are
// left out.
func FlattenHadoopConfig(config map[string]any) map[string]string {
	settings := make(map[string]string, len(config))
	for key, value := range config {
		switch value.(type) {
		case map[string]any, []any, nil:
		default:
			settings[key] = fmt.Sprint(value)
		}
	}
	return settings
}
