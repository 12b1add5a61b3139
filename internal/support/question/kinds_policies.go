package question

// UnprotectedStaging: a target has a row policy or a mask, which the staging table of its new rows would lack.
// It is a kind of its own, because the answer about a source must not hold for the target of the job.
const UnprotectedStaging Kind = "unprotected-staging"

var policyKinds = map[Kind]guard{
	UnprotectedStaging: {AllLoads, []answer{
		{name: AlwaysLoad, lasts: true, effect: says("all later runs stage their rows without the policies of the target, and whoever may read the whole schema sees them there")},
	}},
}
