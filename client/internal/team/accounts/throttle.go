package accounts

import "time"

// After its free failures, a name or an address must wait. The pause doubles with each further failure.
const (
	freeFailuresOfName    = 5
	freeFailuresOfAddress = 30
	firstPause            = 2 * time.Second
	longestPause          = 5 * time.Minute
	forgetAfter           = time.Hour
	maxThrottled          = 10_000
)

// throttle counts the failed logins of names, or of addresses.
type throttle struct {
	free  int
	byKey map[string]failures
}

type failures struct {
	count int
	last  time.Time
}

// wait returns the time until a key may try again.
func (t *throttle) wait(key string, now time.Time) time.Duration {
	f := t.byKey[key]
	if f.count < t.free {
		return 0
	}
	const mostDoublings = 10
	pause := min(firstPause<<min(f.count-t.free, mostDoublings), longestPause)
	return max(f.last.Add(pause).Sub(now), 0)
}

func (t *throttle) add(key string, now time.Time) {
	f, isKnown := t.byKey[key]
	if !isKnown && len(t.byKey) >= maxThrottled {
		t.makeRoom(now)
	}
	if now.Sub(f.last) > forgetAfter {
		f.count = 0
	}
	t.byKey[key] = failures{f.count + 1, now}
}

// takeBack undoes one add.
func (t *throttle) takeBack(key string) {
	if f := t.byKey[key]; f.count > 1 {
		t.byKey[key] = failures{f.count - 1, f.last}
	} else {
		delete(t.byKey, key)
	}
}

// makeRoom forgets the old keys, and the one with the fewest failures. So new names cannot push out one that is guessed at.
func (t *throttle) makeRoom(now time.Time) {
	var mildest string
	fewest := 0
	for key, f := range t.byKey {
		if now.Sub(f.last) > forgetAfter {
			delete(t.byKey, key)
		} else if fewest == 0 || f.count < fewest {
			mildest = key
			fewest = f.count
		}
	}
	delete(t.byKey, mildest)
}
