package backend

import (
	"context"
	"maps"
	"path/filepath"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/job"
)

// A run stores its secrets, but follows the password files of named connections:
//
//	a resume, and other commands    read the files
//	a local follower                reads them before each round
//	a follower on a cluster         cannot reach them. Before each round it takes what a client has stored in its folder

// FileOf returns the file of a text that is one reference to a file, or else "".
func (c *Config) FileOf(reference string) string {
	path, isFile := strings.CutPrefix(reference, "file:")
	if !isFile {
		path, isFile = strings.CutPrefix(reference, "${file:")
		path = strings.TrimSuffix(path, "}")
		isFile = isFile && !strings.Contains(path, "}")
	}
	absolute, err := filepath.Abs(path)
	if !isFile || err != nil {
		return ""
	}
	return job.FindStoredSecret(absolute, c.SecretsDir)
}

// ConnectionFiles returns those of spec.References that name a file of a connection. It returns none if the run has got its
// passwords in another way since.
func (s *Session) ConnectionFiles(ctx context.Context, folder checkpoint.Folder, spec *job.Spec) (map[string]string, error) {
	if len(spec.References) == 0 {
		return nil, nil
	}
	isOfConnection := map[string]bool{}
	for _, named := range s.Site.Latest().Connections {
		for _, value := range named.Settings() {
			if text, isText := value.(string); isText {
				isOfConnection[s.FileOf(text)] = true
			}
		}
	}
	delete(isOfConnection, "")
	found := maps.Clone(spec.References)
	maps.DeleteFunc(found, func(_, reference string) bool { return !isOfConnection[s.FileOf(reference)] })
	if len(found) == 0 {
		return nil, nil
	}
	changes, err := folder.Changes(ctx)
	if err != nil || changes.Secrets != nil && !changes.FollowsReferences {
		return nil, err
	}
	return found, nil
}

// WithReread returns a job with the present values of some references. It returns open itself if none has a new value.
func (s *Session) WithReread(ctx context.Context, open *job.Spec, references map[string]string) (*job.Spec, error) {
	if len(references) == 0 {
		return open, nil
	}
	return open.WithSecrets(s.RereadSecrets(ctx, &job.Spec{References: references}))
}

// WithConnectionPasswords is WithReread for the ConnectionFiles of a run.
func (s *Session) WithConnectionPasswords(ctx context.Context, folder checkpoint.Folder, open *job.Spec) (*job.Spec, error) {
	references, err := s.ConnectionFiles(ctx, folder, open)
	if err != nil {
		return nil, err
	}
	return s.WithReread(ctx, open, references)
}

// CurrentSpec is StoredSpec with the present passwords of its connections.
func (s *Session) CurrentSpec(ctx context.Context, folder checkpoint.Folder, run string) (*job.Spec, error) {
	stored, err := s.StoredSpec(ctx, folder, run)
	if err != nil {
		return nil, err
	}
	return s.WithConnectionPasswords(ctx, folder, stored)
}

// WithStoredPasswords returns a job with the newest secrets of its folder. It returns open itself if none has a new value.
func (s *Session) WithStoredPasswords(ctx context.Context, folder checkpoint.Folder, run string, open *job.Spec) (*job.Spec, error) {
	changes, err := folder.Changes(ctx)
	if err != nil || changes.Secrets == nil {
		return open, err
	}
	stored, err := s.StoredSpec(ctx, folder, run)
	if err != nil {
		return open, err
	}
	secrets, err := stored.EncryptedSecrets() // they are in clear here
	if err != nil {
		return open, err
	}
	return open.WithSecrets(secrets)
}
