// Package fleet plays ordinary jobs night after night, with the harmless events of a company's life between them. A model
// says which rows each target must have. The test fails on a wrong night, on a stop that no bad value explains, and on a
// warning in a night without an event.
//
// Each job meets each event that fits it. The seed chooses their order, the systems, the rows and the moments of kills.
//
//	go test -tags long ./test/fleet -run TestFleet/by-id -v
//	go test -tags long ./test/fleet -without 'kill|other port'
//
// jobs_test.go has the jobs, events_test.go the events, model_test.go the rows, and night_test.go what is checked.
package fleet
