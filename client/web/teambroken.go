package web

// markBroken lets the jobs count as failed whose next scheduled start cannot load its file.
func (c *call) markBroken(jobs []*homeJob) {
	for _, j := range jobs {
		if !j.IsBroken || j.PausedBy != "" || j.isIn("failed") {
			continue
		}
		j.Look, j.Lead, j.Cause = "failed", &homeRun{Look: "failed"}, c.text("nights.mistakes")
	}
}
