package start

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/client/internal/connect"
	"github.com/weft-hadoop/weft/client/internal/location"
	"github.com/weft-hadoop/weft/client/internal/operation"
	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/checkpoint"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/run/job"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// renewPasswords puts the passwords of the ResumeOptions into the job, and among the changes that the run stores.
func (s *starter) renewPasswords(ctx context.Context) error {
	isGiven := s.resume.SourcePassword+s.resume.TargetPassword != ""
	if !isGiven && !s.resume.RereadSecrets {
		return s.followConnections(ctx)
	}
	secrets, err := s.Spec.EncryptedSecrets() // they are in clear here
	if err != nil {
		return err
	}
	if s.resume.RereadSecrets {
		stored := maps.Clone(secrets)
		s.op.Secrets = connect.ClientPasswordsOf(s.op, s.Spec)
		maps.DeleteFunc(s.op.Secrets, func(variable, _ string) bool {
			value, _ := s.op.Getenv(variable)
			return value != ""
		})
		if err := connect.CheckClientTLS(s.op, s.Spec, s.op.Secrets); err != nil {
			return err
		}
		maps.Copy(secrets, s.op.RereadSecrets(ctx, s.Spec))
		if !isGiven && maps.Equal(stored, secrets) {
			return s.noNewPasswordError()
		}
	}
	for side, password := range map[string]string{"reader": s.resume.SourcePassword, "writer": s.resume.TargetPassword} {
		if password == "" {
			continue
		}
		s.op.Mask.Add(password)
		if count := replacePasswords(secrets, side, password); count != 1 {
			problem := errcode.New(errcode.Usage, "resume "+s.Run, fmt.Errorf("want one stored password of the %s to replace, but it has %d", location.Role(side), count))
			problem.Hint, problem.Advice = remedy.Hint("%s; give no password for the %s, or correct the job and repeat its command with %s",
				remedy.NothingChanged, location.Role(side), remedy.RunID.To(s.Run)).Fields()
			return problem
		}
	}
	renewed, err := s.Spec.WithSecrets(secrets)
	if err != nil || renewed == s.Spec {
		return err
	}
	s.Spec, s.Changes.FollowsReferences = renewed, !isGiven
	s.Changes.Secrets, err = encryptedSecrets(ctx, s.Folder, renewed)
	return err
}

// followConnections puts the present passwords of its named connections into the job.
func (s *starter) followConnections(ctx context.Context) error {
	renewed, err := s.op.WithConnectionPasswords(ctx, s.Folder, s.Spec)
	if err == nil {
		s.hasNewPasswords, s.Spec = renewed != s.Spec, renewed
	}
	return err
}

// storeNewPasswords puts the passwords of followConnections among the changes of the run. It hands all new passwords to an
// active follower on a cluster.
func (s *starter) storeNewPasswords(ctx context.Context, what decision) (err error) {
	if s.hasNewPasswords && what != report && what != startNew {
		s.Changes.FollowsReferences = true
		if s.Changes.Secrets, err = encryptedSecrets(ctx, s.Folder, s.Spec); err != nil {
			return err
		}
	}
	if what != attach || !s.changesOnlyPasswordsOfFollower() {
		return nil
	}
	seen, last, err := s.Folder.NewestSubmission(ctx)
	if err != nil {
		return err
	}
	if last == nil || last.Application != s.active.Info().Application {
		return errcode.New(errcode.Running, "run "+s.Run, job.Overlap.Mark(errors.New("another client is working on it; repeat this command")))
	}
	next := *last
	next.Changes = last.Changes.Then(s.Changes)
	if err := s.Folder.PutSubmission(ctx, seen+1, next); err != nil {
		return fmt.Errorf("store the new password: %w", err)
	}
	s.op.Step("run %s takes the new password in its next round", s.Run)
	return nil
}

// changesOnlyPasswordsOfFollower reports whether an active run can take the changes of a resume.
func (s *starter) changesOnlyPasswordsOfFollower() bool {
	others := s.Changes
	others.Secrets, others.FollowsReferences = nil, false
	return s.Changes.Secrets != nil && others.IsZero() && s.Spec.Repeats() && s.at.Backend != operation.Local
}

// encryptedSecrets returns the secrets of a job for the Changes of a run folder.
func encryptedSecrets(ctx context.Context, folder checkpoint.Folder, open *job.Spec) (map[string]string, error) {
	key, err := folder.Key(ctx)
	if err != nil {
		return nil, err
	}
	encrypted, err := job.Encrypt(open, key)
	if err != nil {
		return nil, err
	}
	return encrypted.EncryptedSecrets()
}

func (s *starter) noNewPasswordError() error {
	problem := errcode.New(diag.CodeSecretRef, "resume "+s.Run, errors.New("there is no new password"))
	problem.Hint = "put it into the environment variable WEFT_SOURCE_PASSWORD or WEFT_TARGET_PASSWORD"
	if references := slices.Compact(slices.Sorted(maps.Values(s.Spec.References))); len(references) > 0 {
		problem.Hint += ", or correct " + strings.Join(references, " or ")
	}
	return problem
}

// replacePasswords replaces the passwords with which a side logs in, and returns how many different ones it had.
func replacePasswords(secrets map[string]string, side, password string) int {
	old := map[string]bool{}
	for pointer, value := range secrets {
		isOfConnection := strings.HasPrefix(pointer, "/"+side+"/connection/") && strings.HasSuffix(pointer, "/password")
		if isOfConnection || pointer == "/"+side+"/password" {
			old[value], secrets[pointer] = true, password
		}
	}
	return len(old)
}
