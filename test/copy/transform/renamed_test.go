package transform

import (
	"fmt"
	"testing"
)

// newMaskedSite has a second table with the masked column, so that *.mail stays valid.
func newMaskedSite(t *testing.T) *site {
	s := newLoggedSite(t, customers...)
	s.exec("ALTER TABLE orders ADD mail TEXT")
	return s
}

func (s *site) loseState() { s.home = s.TempDir() }

func TestARenamedColumnWaitsForTheJob(t *testing.T) {
	for _, mode := range [][]string{{"sync", "--drop=*.mail"}, {"copy", "--replace", "--drop=*.mail"}} {
		s, target := newMaskedSite(t), newLoggedSite(t)
		command := append(mode, s.url(), target.url())
		s.weft(command...).Want(t, 0)
		s.exec("ALTER TABLE customer CHANGE mail address VARCHAR(40), ADD age INT", "INSERT INTO orders (id) VALUES (7)")
		for range 2 {
			s.weft(command...).Want(t, 1, "the hidden column mail is gone", "--column 'customer.address=`address`'")
			s.nowhere()
			s.loseState()
		}
		s.same(target.rows("SELECT id FROM orders"), "7")
		s.weft(append(command, "--mask=customer.address")...).Want(t, 0)
		s.same(target.rows("SELECT address FROM customer"), "xxxxxx")
		s.weft(command...).Want(t, 0)
		s.same(target.rows("SELECT address FROM customer"), planted)
	}
}

func TestAColumnThatIsFilledLaterWaitsForTheJob(t *testing.T) {
	for _, mode := range [][]string{{"sync"}, {"sync", "--by=log"}, {"copy", "--history", "--on-gap=restart"}} {
		s, target := newMaskedSite(t), newLoggedSite(t)
		command := append(mode, s.url(), target.url(), "--mask=customer.mail")
		s.weft(command...).Want(t, 0)
		s.exec("ALTER TABLE customer ADD login TEXT, ADD note TEXT", "UPDATE customer SET note = 'harmless'")
		s.weft(command...).Want(t, 0)
		s.exec("UPDATE customer SET login = mail")
		for range 2 {
			s.weft(command...).Want(t, 1, "login would reach the target", "copied values of the hidden column mail")
		}
		s.nowhere()
		s.same(target.rows("SELECT login FROM customer WHERE login IS NOT NULL"))
		s.weft(append(command, "--column=customer.login=`login`")...).Want(t, 0)
		s.same(target.rows("SELECT DISTINCT login FROM customer WHERE login IS NOT NULL"), planted)
	}
}

func TestMasksSurviveInANewFolderEachDay(t *testing.T) {
	s, folder := newMaskedSite(t), t.TempDir()
	night := func(day int) []string {
		return []string{"sync", s.url(), folder + "/${day}/{table}/", "--format=csv", "--mask=*.mail", fmt.Sprint("-pday=", day)}
	}
	s.weft(night(1)...).Want(t, 0)
	s.exec("ALTER TABLE customer CHANGE mail address VARCHAR(40)")
	s.weft(night(2)...).Want(t, 1, "the hidden column mail is gone")
	s.weft(night(3)...).Want(t, 1, "the hidden column mail is gone")
}

func TestATargetWithoutARecordTellsTheOldColumns(t *testing.T) {
	s, target := newMaskedSite(t), newLoggedSite(t, customers[0])
	s.exec("ALTER TABLE customer CHANGE mail address VARCHAR(40)")
	s.weft("sync", s.url(), target.url(), "--mask=*.mail", "--writer=schemaChange=add").Want(t, 1, "the hidden column mail is gone")
}

func TestARenamedTableWaitsForTheJob(t *testing.T) {
	s, target := newMaskedSite(t), newLoggedSite(t)
	command := []string{"sync", s.url(), target.url(), "--mask=*.mail"}
	s.weft(command...).Want(t, 0)
	s.exec("ALTER TABLE customer CHANGE mail address VARCHAR(40), RENAME TO client", "CREATE TABLE tag (id INT PRIMARY KEY, label TEXT)")
	for range 2 {
		s.weft(command...).Want(t, 1, "the new table client looks like the vanished table")
	}
	target.hasTables("customer", "orders", "tag")
	s.weft(append(command, "--mask=client.address")...).Want(t, 0)
}

func TestACopiedTableIsFoundWithoutTheStateFolder(t *testing.T) {
	s, target := newLoggedSite(t, customers...), newLoggedSite(t)
	s.duplicate("customer", "supplier")
	s.exec("UPDATE supplier SET mail = 'sales@supplier.example'") // the first run would refuse the addresses of the customers
	command := []string{"sync", s.url(), target.url(), "--mask=customer.mail"}
	s.weft(command...).Want(t, 0)
	s.duplicate("customer", "backup")
	s.exec("UPDATE supplier SET city = 'Rome'")
	s.loseState()
	for range 2 {
		s.weft(command...).Want(t, 1, "the new table backup looks like a copy")
	}
	s.same(target.rows("SELECT city FROM supplier"), "Rome")
}

func TestOnlyListedColumnsPass(t *testing.T) {
	s, target := newLoggedSite(t, customers...), newLoggedSite(t)
	command := []string{"sync", s.url() + "/customer", target.url(), "--reader", `column=["id","mail"]`, "--mask=mail"}
	s.weft(command...).Want(t, 0)
	s.exec("ALTER TABLE customer ADD login TEXT", "UPDATE customer SET login = mail")
	s.weft(command...).Want(t, 0, "0 updated")
}

func TestAColumnThatHadOnlyItsDefaultMayReplaceAHiddenOne(t *testing.T) {
	s, target := newMaskedSite(t), newLoggedSite(t)
	command := []string{"sync", s.url(), target.url(), "--mask=*.mail"}
	s.weft(command...).Want(t, 0)
	s.exec("ALTER TABLE customer ADD address VARCHAR(40) DEFAULT 'none'", "INSERT INTO customer (id, mail) VALUES (9, 'other')")
	s.weft(command...).Want(t, 0)
	s.exec("UPDATE customer SET address = mail", "ALTER TABLE customer DROP mail")
	s.weft(command...).Want(t, 1, "the hidden column mail is gone")
	s.same(target.rows("SELECT DISTINCT address FROM customer"), "none")
}
