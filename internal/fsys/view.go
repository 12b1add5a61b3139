package fsys

// View is implemented by file systems that are made of mount points, such as Hadoop's ViewFS. Use
// [Stored] and [CheckOneMount].
type View interface {
	// Stored returns the location behind a name.
	Stored(name string) (Path, error)
	// CheckOneMount returns an error unless the names, and all names below them, belong to one mount
	// point.
	CheckOneMount(names ...string) error
}

// Stored returns the location of at, which is on f, in a form that needs no mount table.
func Stored(f FS, at Path) (Path, error) {
	if v, ok := f.(View); ok {
		return v.Stored(at.Name)
	}
	return at, nil
}

// CheckOneMount returns an error unless files can be renamed within these folders and between them.
func CheckOneMount(f FS, dirs ...string) error {
	if v, ok := f.(View); ok {
		return v.CheckOneMount(dirs...)
	}
	return nil
}
