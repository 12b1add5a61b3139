package client

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/jobfile/diag"
	"github.com/weft-hadoop/weft/internal/run/errcode"
	"github.com/weft-hadoop/weft/internal/support/remedy"
)

// renewPasswords puts the passwords of the ResumeOptions into the job, and among the changes that the run stores.
func (s *starter) renewPasswords(ctx context.Context) error {
	isGiven := s.resume.SourcePassword+s.resume.TargetPassword != ""
	if !isGiven && !s.resume.RereadSecrets {
		return nil
	}
	secrets, err := s.Spec.EncryptedSecrets() // they are in clear here
	if err != nil {
		return err
	}
	if s.resume.RereadSecrets {
		stored := maps.Clone(secrets)
		s.op.Secrets = s.op.clientPasswordsOf(s.Spec)
		maps.DeleteFunc(s.op.Secrets, func(variable, _ string) bool {
			value, _ := s.op.Getenv(variable)
			return value != ""
		})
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
			problem := errcode.New(errcode.Usage, "resume "+s.Run, fmt.Errorf("want one stored password of the %s to replace, but it has %d", role(side), count))
			problem.Hint, problem.Advice = remedy.Hint("%s; give no password for the %s, or correct the job and repeat its command with %s",
				remedy.NothingChanged, role(side), remedy.RunID.To(s.Run)).Fields()
			return problem
		}
	}
	renewed, err := s.Spec.Renewed(secrets)
	if err != nil {
		return err
	}
	renewed.Resolved, renewed.Key = s.Spec.Resolved, s.Spec.Key
	changes, err := changesOfJob(ctx, s.Folder, s.Spec, renewed)
	s.Spec, s.Changes.Secrets = renewed, changes.Secrets
	return err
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
