package syncrig

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"syscall"

	"github.com/tidwall/gjson"

	"github.com/weft-hadoop/weft/internal/support/testenv"
	"github.com/weft-hadoop/weft/test/rig"
)

// Shop syncs a database of MariaDB by log, in which deletes cascade and one table has no key. It proves that a small
// event makes weft read no whole table from the source.
type Shop struct{ *User }

// UseShop creates the source. The target of the user is a database without tables.
func (u *User) UseShop() *Shop {
	u.UseLoggedSource().UseAllTables()
	u.command = append(u.command, "--by=log")
	u.Exec(`DROP TABLE t;
		CREATE TABLE customers (id int PRIMARY KEY, name varchar(9));
		CREATE TABLE orders (id bigint PRIMARY KEY, customer int, agent int,
			FOREIGN KEY (customer) REFERENCES customers (id) ON DELETE CASCADE, FOREIGN KEY (agent) REFERENCES customers (id) ON DELETE SET NULL);
		CREATE TABLE items (id varchar(9) PRIMARY KEY, o bigint, n int, FOREIGN KEY (o) REFERENCES orders (id) ON DELETE CASCADE);
		CREATE TABLE events (n int, what varchar(9));
		INSERT INTO customers SELECT seq, 'a' FROM seq_1_to_100;
		INSERT INTO orders SELECT seq, ceil(seq / 2), NULL FROM seq_1_to_200;
		INSERT INTO items SELECT concat('i', seq), ceil(seq / 2), 0 FROM seq_1_to_400;
		INSERT INTO events SELECT seq % 50, 'login' FROM seq_1_to_100`)
	return &Shop{u}
}

const noGap = "--on-gap=fail"

// Follows changes the source, and expects a sync that compares no table and leaves no difference.
func (s *Shop) Follows(statements string, flags ...string) rig.Ran {
	s.t.Helper()
	const fewRows = 20
	s.Exec(statements)
	ran := s.Sync(append(flags, noGap)...)
	ran.Want(s.t, 0)
	if rows := gjson.Get(ran.Stdout, "rows_read").Int(); rows > fewRows {
		s.t.Fatalf("the sync has read %d rows after %s: %s", rows, statements, ran.Stdout)
	}
	s.diffJob(flags...).Want(s.t, 0)
	return ran
}

// Compares changes the source, and expects a sync that gives a reason for a comparison and leaves no difference.
func (s *Shop) Compares(statements, why string, flags ...string) {
	s.t.Helper()
	s.Exec(statements)
	s.Sync(flags...).Want(s.t, 0, why)
	s.diffJob(flags...).Want(s.t, 0)
}

// Prove begins with the initial load. It follows inserts without a key, and cascades over two levels.
func (s *Shop) Prove() {
	s.Sync().Want(s.t, 0)
	s.Follows(`INSERT INTO events (n, what) VALUES (1, 'login'), (1, 'login'), (NULL, NULL);
		UPDATE orders SET agent = 2 WHERE id IN (1, 50); DELETE FROM customers WHERE id = 1`)
	s.Follows("DELETE FROM customers WHERE id = 2; INSERT INTO events (n, what) VALUES (1, 'login')")

	// Order 5 leaves its customer in time, order 20 joins it, and order 201 is new. The customer and order 6 come back.
	s.Follows(`UPDATE orders SET customer = 50 WHERE id = 5; UPDATE orders SET customer = 3 WHERE id = 20;
		INSERT INTO orders VALUES (201, 3, NULL); INSERT INTO items VALUES ('new', 201, 0);
		DELETE FROM customers WHERE id = 3;
		INSERT INTO customers VALUES (3, 'back'); INSERT INTO orders VALUES (6, 3, NULL); UPDATE orders SET customer = 3 WHERE id = 30`)
}

// ProveFollower follows Prove. Each delete may come before the round of the last one has ended, and no table is compared.
func (s *Shop) ProveFollower() {
	s.Follows("DO 0")
	follower := s.Start("--every=100ms", noGap)
	for customer := 60; customer < 63; customer++ {
		s.Exec(fmt.Sprintf("INSERT INTO events (n, what) VALUES (1, 'login'); DELETE FROM customers WHERE id = %d", customer))
		follower.Until(s.t, rig.Timeout, "the changes in the target", func(context.Context) error {
			if ran := s.diffJob(); ran.Code != 0 {
				return errors.New(ran.Stdout)
			}
			return nil
		})
	}
	follower.Signal(s.t, syscall.SIGTERM)
	follower.Wait(s.t)
	s.Sync().Want(s.t, 0)
}

// ProveKills follows Prove. Each of its rounds kills a sync at a random step, and goes on as an operator or a scheduler might.
func (s *Shop) ProveKills(rounds int) {
	seed := testenv.Seed(s.t)
	random, points := rand.New(rand.NewPCG(seed, 55)), s.program.PointsFor(s.t)
	change := func() {
		for range 6 {
			s.Exec(randomChange(random))
		}
		s.Exec("INSERT INTO events (n, what) VALUES (1, 'login')")
	}
	change()
	points.Trace(s.t)
	s.Sync().Want(s.t, 0)
	steps := len(points.Passed(s.t, "sync"))

	for round := range rounds {
		change()
		state := s.t.TempDir()
		points.Kill(s.t, "sync.*", steps/4+random.IntN(steps-steps/4)) // the first steps only write the run folder
		s.Sync("--state-dir", state, "--run-id", "killed")
		points.Disarm(s.t)
		resume := func() rig.Ran { return s.rig.Weft(s.t, "resume", "killed", "--state-dir", state) }
		switch round % 3 {
		case 0:
			resume().Want(s.t, 0)
		case 1:
			change()
			s.Sync().Want(s.t, 0)
		default: // the killed run may refuse to go on, but must not change the rows
			s.syncBesideWriter(random)
			s.Sync().Want(s.t, 0)
			resume()
		}
		s.diffJob().Want(s.t, 0)
	}
}

// syncBesideWriter syncs while the source changes, so that the rows of a comparison are newer than its position.
func (s *Shop) syncBesideWriter(random *rand.Rand) {
	statements := make(chan string)
	var writer sync.WaitGroup
	writer.Go(func() {
		for statement := range statements {
			if _, err := s.source.Exec(statement + "; DO SLEEP(0.05)"); err != nil {
				s.t.Error(err)
			}
		}
	})
	own, ended := rand.New(rand.NewPCG(random.Uint64(), 0)), make(chan struct{})
	writer.Go(func() {
		defer close(statements)
		for {
			select {
			case statements <- randomChange(own):
			case <-ended:
				return
			}
		}
	})
	defer writer.Wait()
	defer close(ended)
	s.Sync().Want(s.t, 0)
}

// randomChange returns a statement that may fit no row, but never fails.
func randomChange(random *rand.Rand) string {
	customer, order := 1+random.IntN(30), 1+random.IntN(60)
	return []string{
		fmt.Sprintf("DELETE FROM customers WHERE id = %d", customer),
		fmt.Sprintf("REPLACE INTO customers VALUES (%d, 'again')", customer),
		fmt.Sprintf("DELETE FROM orders WHERE id = %d", order),
		fmt.Sprintf("INSERT IGNORE INTO orders VALUES (%d, %d, NULL)", order, customer),
		fmt.Sprintf("UPDATE IGNORE orders SET customer = %d WHERE id = %d", customer, order),
		fmt.Sprintf("UPDATE IGNORE orders SET agent = %d WHERE id %% 20 = %d", customer, order%20),
		fmt.Sprintf("INSERT IGNORE INTO items VALUES ('r%d', %d, 1)", random.IntN(1000), order),
		fmt.Sprintf("UPDATE IGNORE items SET o = %d WHERE id = 'i%d'", order, 1+random.IntN(120)),
		fmt.Sprintf("INSERT INTO events (n, what) VALUES (%d, 'login')", customer%3),
	}[random.IntN(9)]
}

// ProveKilledAppends follows Prove. It kills the run of the table without a key before its rows become visible, after that,
// and after its position is stored.
func (s *Shop) ProveKilledAppends() {
	const insert, onlyEvents = "INSERT INTO events (n, what) VALUES (7, 'twice')", "--table=events"
	s.Sync(onlyEvents).Want(s.t, 0)
	points := s.program.PointsFor(s.t)
	s.Exec(insert)
	points.Trace(s.t)
	s.Sync(onlyEvents, noGap).Want(s.t, 0, `"inserted":1,`)
	steps := points.Passed(s.t, "sync")
	committing := slices.Index(steps, "sync.rename.commit.after")
	killAt := func(point string, skip int) (resume func() rig.Ran) {
		state := s.t.TempDir()
		points.Kill(s.t, point, skip)
		if ran := s.Sync(onlyEvents, "--state-dir", state, "--run-id", "killed"); !points.Hit(point) {
			s.t.Fatalf("not killed at %s: %s", point, ran.Stderr)
		}
		return func() rig.Ran { return s.rig.Weft(s.t, "resume", "killed", "--state-dir", state) }
	}

	// The first file after the plan of the commit notes that the rows are visible.
	for _, at := range []int{committing, committing + 1, slices.Index(steps, "sync.create.result.before")} {
		point := steps[at]
		skip := len(slices.DeleteFunc(slices.Clone(steps[:at]), func(name string) bool { return name != point }))
		s.Exec(insert)
		killAt(point, skip)().Want(s.t, 0)
		s.diffJob(onlyEvents).Want(s.t, 0)
		s.Exec(insert)
		killAt(point, skip)
		s.Sync(onlyEvents).Want(s.t, 0)
		s.diffJob(onlyEvents).Want(s.t, 0)
	}
}
