package binlog

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// gtidSet names the transactions before a position. Unlike a file and an offset, it holds on each server of a replication.
// Its ranges are sorted, and do not touch each other.
type gtidSet []gtidRange

// gtidRange has transactions with consecutive numbers.
type gtidRange struct {
	// origin is a server's UUID in MySQL, and a domain in MariaDB.
	origin      string
	first, last uint64
	// writer is 0 in MySQL. In MariaDB it is the server that has written the last transaction. A domain has one range,
	// which stands for all that its log has up to that transaction, because two servers can give out one number.
	writer uint32
}

// parseGTIDSet reads gtid_executed of MySQL, or gtid_binlog_pos of MariaDB. It does not know the tags of MySQL 8.3.
func parseGTIDSet(text string) (set gtidSet, ok bool) {
	for _, entry := range strings.FieldsFunc(text, func(r rune) bool { return r == ',' || r == '\n' }) {
		uuid, intervals, isMySQL := strings.Cut(entry, ":")
		if !isMySQL {
			var domain, writer uint32
			var number uint64
			if _, err := fmt.Sscanf(entry, "%d-%d-%d", &domain, &writer, &number); err != nil || writer == 0 {
				return nil, false
			}
			set.add(domainUpTo(domain, writer, number))
			continue
		}
		for interval := range strings.SplitSeq(intervals, ":") {
			from, to, _ := strings.Cut(interval, "-")
			first, errFirst := strconv.ParseUint(from, 10, 63)
			last, errLast := strconv.ParseUint(cmp.Or(to, from), 10, 63)
			if errFirst != nil || errLast != nil {
				return nil, false
			}
			set.add(gtidRange{origin: uuid, first: first, last: last})
		}
	}
	return set, true
}

func domainUpTo(domain, writer uint32, number uint64) gtidRange {
	return gtidRange{origin: strconv.FormatUint(uint64(domain), 10), last: number, writer: writer}
}

// String returns the set as its server would, without line ends.
func (s gtidSet) String() string {
	var text strings.Builder
	for i, r := range s {
		if i > 0 && s[i-1].origin == r.origin {
			text.WriteString(r.interval())
			continue
		}
		if i > 0 {
			text.WriteByte(',')
		}
		text.WriteString(r.String())
	}
	return text.String()
}

// String returns the GTID of a single transaction, too.
func (r gtidRange) String() string {
	if r.writer != 0 {
		return fmt.Sprintf("%s-%d-%d", r.origin, r.writer, r.last)
	}
	return r.origin + r.interval()
}

func (r gtidRange) interval() string {
	if r.first == r.last {
		return ":" + strconv.FormatUint(r.first, 10)
	}
	return fmt.Sprintf(":%d-%d", r.first, r.last)
}

// add moves the position behind some transactions.
func (s *gtidSet) add(added gtidRange) {
	*s = slices.DeleteFunc(*s, func(r gtidRange) bool {
		if r.origin != added.origin || added.writer != 0 {
			return r.origin == added.origin
		}
		touches := r.first <= added.last+1 && added.first <= r.last+1
		if touches {
			added.first = min(added.first, r.first)
			added.last = max(added.last, r.last)
		}
		return touches
	})
	at, _ := slices.BinarySearchFunc(*s, added, func(a, b gtidRange) int {
		return cmp.Or(strings.Compare(a.origin, b.origin), cmp.Compare(a.first, b.first))
	})
	*s = slices.Insert(*s, at, added)
}

// remove takes out transactions that a log has shown, in the order of that log. It reports whether the set had any of them.
func (s *gtidSet) remove(shown gtidRange) (had bool) {
	var rest gtidSet
	for _, r := range *s {
		switch {
		case r.origin != shown.origin || r.last < shown.first || shown.last < r.first:
			rest = append(rest, r)
			continue
		case r.writer != 0:
			if r != shown {
				rest = append(rest, r)
			}
		default:
			if r.first < shown.first {
				rest = append(rest, gtidRange{origin: r.origin, first: r.first, last: shown.first - 1})
			}
			if shown.last < r.last {
				rest = append(rest, gtidRange{origin: r.origin, first: shown.last + 1, last: r.last})
			}
		}
		had = true
	}
	*s = rest
	return had
}

// includes reports whether the set has the numbers of all transactions of another one.
func (s gtidSet) includes(other gtidSet) bool {
	for _, inner := range other {
		isAround := func(r gtidRange) bool {
			return r.origin == inner.origin && r.first <= inner.first && inner.last <= r.last
		}
		if !slices.ContainsFunc(s, isAround) {
			return false
		}
	}
	return true
}

// gtid returns the transaction that an event begins. It returns false for one without a plain GTID.
func (e event) gtid() (gtidRange, bool) {
	switch p := e.body().Rest; {
	case e.kind() == eventMariaGTID && len(p) >= 12:
		return domainUpTo(binary.LittleEndian.Uint32(p[8:]), e.serverID(), binary.LittleEndian.Uint64(p)), e.serverID() != 0
	case e.kind() == eventGTID && len(p) >= 25:
		number := binary.LittleEndian.Uint64(p[17:])
		return gtidRange{origin: string(appendUUID(nil, p[1:17])), first: number, last: number}, true
	}
	return gtidRange{}, false
}

// earlierGTIDs reads the event that tells what was logged before its file. The first form is that of MySQL, whose
// intervals end before their second number. In that of MariaDB the newest transaction of a domain comes last.
//
//	| origins, 8 | for each: UUID, 16 | intervals, 8 | for each: first, 8 | end, 8 |
//	| entries, 4 | for each: domain, 4 | writer, 4 | number, 8 |
func (e event) earlierGTIDs() (set gtidSet, ok bool) {
	s := e.body()
	number := func(size int) uint64 { return littleEndian(s.Bytes(size)) }
	if e.kind() == eventMariaGTIDList {
		const countBits = 1<<28 - 1
		for entries := number(4) & countBits; entries > 0 && !s.Malformed; entries-- {
			set.add(domainUpTo(uint32(number(4)), uint32(number(4)), number(8)))
		}
		return set, !s.Malformed
	}
	for origins := number(8); origins > 0; origins-- {
		if len(s.Rest) < 16 { // as in a set with tags, whose count has high bits
			return nil, false
		}
		uuid := string(appendUUID(nil, s.Bytes(16)))
		for intervals := number(8); intervals > 0 && !s.Malformed; intervals-- {
			set.add(gtidRange{origin: uuid, first: number(8), last: number(8) - 1})
		}
	}
	return set, !s.Malformed
}
