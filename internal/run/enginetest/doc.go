// Package enginetest has fake sources and targets for tests of packages am and container. They live in memory, and fail
// when the test wants it. They imitate only what the engine can see, so they prove nothing about a real server.
//
// # Copies
//
// A [Fixture] has a source with numbered rows. Its target is a folder on any fsys.FS, or a simulated [Database]. Like real
// files, sealed units are hidden until the commit renames them.
//
//	fixture := &enginetest.Fixture{FS: mem.New(mem.Options{}), Dir: "/out", Splits: 3, Rows: 100}
//	registry, err := plugins.NewRegistry(fixture.Plugin())
//	... run a job from "mem" to "mem" ...
//	got, err := fixture.Written(ctx) // by id: how often the row is in the target
//
// # Syncs by log
//
// A [Source] is a database with a log, schema changes and failovers. A [Store] is a target of syncs, in one of three kinds.
// Each simulated process gets its own plugins, whose [Hook] sees all its requests. It can delay them, or let them fail.
//
//	source, store := enginetest.NewSource(), enginetest.NewStore(enginetest.KeyedStream)
//	source.Commit(func(tx *enginetest.Tx) { tx.CreateTable("t", "id", "n") })
//	registry, err := plugins.NewRegistry(source.Plugin(hook), store.Plugin(hook))
//	... run a job from "source" to "store" ...
//	got := store.Contents().Rows("t")
package enginetest
