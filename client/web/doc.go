// Package web is the server of weft ui. It shows what the packages in client/internal return, and has no rules of its own.
//
// Each area adds its routes from its own file; see route.go. It has its own files in templates, texts, styles
// and scripts; see internal/ui/page. Every request passes guard.go first. scripts/ui.js lists the attributes
// by which a template fetches fragments.
//
// The files team*.go add what the server of a team needs. roles.go says what each role sees.
package web
