package page

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/weft-hadoop/weft/internal/run/timeline"
)

// Course is the data of the templates "course.chart" and "course.timeline". Both have the clock of the run as their
// axis. Places on it are percentages, so that the pictures take any width without stretching their texts.
type Course struct {
	*timeline.History
	Times    []Mark
	Restarts []Mark // of later generations

	// Line and Area are paths in a square of 100. They are empty if the run was too short for a rate.
	Line, Area string
	Rates      []Mark
	Peak       float64

	Bars       []Bar
	HiddenBars int
	Height     int // of the timeline, in pixels
	FaultMarks []Mark

	// Limit has limited the run for LimitPercent of its time.
	Limit        timeline.Limit
	LimitPercent float64
}

// Mark is a labelled place on an axis.
type Mark struct{ At, Label string }

// Bar is a span in a row of the timeline.
type Bar struct {
	timeline.Span
	X, Width string
	Y        int
	Seconds  float64
	HasLabel bool
}

const (
	rowPixels   = 22
	faultPixels = 18 // above the rows
	maxRows     = 24
)

// NewCourse lays out a history.
func NewCourse(h *timeline.History) *Course {
	c := &Course{History: h}
	c.Limit, c.LimitPercent = h.MainLimit()
	if h.Seconds <= 0 {
		return c
	}
	for step, i := timeStep(h.Seconds), 0.0; i*step <= h.Seconds; i++ {
		c.Times = append(c.Times, Mark{c.place(i * step), clockTime(i*step, step)})
	}
	for _, m := range h.Masters {
		if m.From > 0 {
			c.Restarts = append(c.Restarts, Mark{c.place(m.From), fmt.Sprint(m.Generation)})
		}
	}
	for _, f := range h.Faults {
		c.FaultMarks = append(c.FaultMarks, Mark{c.place(f.At), string(f.Kind)})
	}
	c.drawRate()
	c.drawSpans()
	return c
}

func (c *Course) share(seconds float64) float64 { return min(max(100*seconds/c.Seconds, 0), 100) }

func (c *Course) place(seconds float64) string { return fmt.Sprintf("%.2f%%", c.share(seconds)) }

// roundUp returns the next number that is 1, 2 or 5 times a power of ten.
func roundUp(n float64) float64 {
	power := math.Pow(10, math.Floor(math.Log10(n)))
	for _, factor := range []float64{1, 2, 5} {
		if factor*power >= n {
			return factor * power
		}
	}
	return 10 * power
}

// timeStep returns a round distance for at most seven marks.
func timeStep(seconds float64) float64 {
	least := seconds / 6
	for _, step := range []float64{10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600} {
		if least > 5 && step >= least {
			return step
		}
	}
	if least > 3600 {
		return 3600 * roundUp(least/3600)
	}
	return roundUp(max(least, 0.01))
}

// clockTime formats seconds as 1:05, or as 2:01:05.
func clockTime(seconds, step float64) string {
	switch n := int(math.Round(seconds)); {
	case step < 1:
		return fmt.Sprintf("0:%05.2f", seconds)
	case n < 3600:
		return fmt.Sprintf("%d:%02d", n/60, n%60)
	default:
		return fmt.Sprintf("%d:%02d:%02d", n/3600, n/60%60, n%60)
	}
}

func (c *Course) drawRate() {
	for _, s := range c.Samples {
		c.Peak = max(c.Peak, s.RowsPerSecond)
	}
	if c.Peak <= 0 || len(c.Samples) < 2 {
		return
	}
	step := roundUp(max(c.Peak/4, 1))
	top := step * math.Ceil(c.Peak/step)
	for rate := 0.0; rate <= top; rate += step {
		c.Rates = append(c.Rates, Mark{fmt.Sprintf("%.2f%%", 100-100*rate/top), Number(rate)})
	}
	var line strings.Builder
	line.WriteString("M0 100")
	for _, s := range c.Samples {
		fmt.Fprintf(&line, "L%.2f %.2f", c.share(s.To), 100-100*s.RowsPerSecond/top)
	}
	c.Line, c.Area = line.String(), line.String()+"V100z"
}

// drawSpans puts each span into the first row that is free. So the rows show how much ran at the same time.
func (c *Course) drawSpans() {
	const narrowest, labelled = 0.4, 7
	var ends []float64
	c.HiddenBars = c.OmittedSpans
	for _, s := range c.Spans {
		row := slices.IndexFunc(ends, func(end float64) bool { return end <= s.From })
		if row < 0 && len(ends) == maxRows {
			c.HiddenBars++
			continue
		}
		if row < 0 {
			row, ends = len(ends), append(ends, 0)
		}
		ends[row] = s.To
		width := max(c.share(s.To-s.From), narrowest)
		c.Bars = append(c.Bars, Bar{Span: s, X: fmt.Sprintf("%.2f%%", min(c.share(s.From), 100-width)), Width: fmt.Sprintf("%.2f%%", width),
			Y: faultPixels + row*rowPixels, Seconds: s.To - s.From, HasLabel: width >= labelled})
	}
	c.Height = faultPixels + len(ends)*rowPixels + 2
}
