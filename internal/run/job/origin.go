package job

// Origin says which saved job a Spec is. Its name does not say that, because two files may have one name.
type Origin struct {
	// File is the absolute path of the job's file. It is empty for a command, and if it is unknown.
	File string `json:"job_file,omitempty"`
	// TeamFile is the job's file within the job folder of a team. It is empty for any other job.
	TeamFile string `json:"team_file,omitempty"`
	// JobID stays the same when the file is renamed. It is empty unless weft has created or renamed the file.
	JobID string `json:"job_id,omitempty"`
	// FirstFile is the path that the job had while it had no JobID. It is empty if weft has created the file.
	FirstFile string `json:"first_file,omitempty"`
}
