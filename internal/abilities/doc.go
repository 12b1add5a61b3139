// Package abilities is the one place where the engine asks a plugin what it can do. OfReader and OfWriter resolve all
// optional interfaces into typed fields. Code that keeps a plugin keeps that result with it.
//
//	writer := abilities.OfWriter(plugin)
//	if writer.Committer != nil {
//		err = writer.Committer.Prepare(ctx)
//	}
//
// A new ability is first of all a field of plugins.SourceInfo or plugins.TargetInfo. If it needs an interface, that gets a
// field here.
package abilities
