// Package ownsource tests copies whose source is their own target, behind a tunnel or on a replica.
package ownsource
