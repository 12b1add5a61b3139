// Package restart decides whether a run that exists starts again under its id, and carries that out.
//
// A run starts again for --again, for --from-scratch, for a changed job, and for a retry whose old plan would fail again.
// Request.FindNewStart decides, and changes nothing. It refuses a new start that would double or lose a row.
// NewStart.Begin then removes the output of the run, and moves its state aside.
package restart
