package fileformat

// A column may take its value from the location of its file. A key selects the folder key=value. No
// folder has these keys.
const (
	// FileName is the key of the file's name.
	FileName = "/name"
	// FilePath is the key of the file's absolute path, without the file system.
	FilePath = "/path"
)
