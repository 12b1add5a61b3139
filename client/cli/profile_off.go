//go:build !profile

package cli

// startProfile does nothing in the released program; see profile.go.
func startProfile() (stop func()) { return func() {} }
