package question

// The kinds of questions about evidence in a database, a topic or a metastore.
const (
	// OpenTransaction: a copy of a Kafka topic would lack the records that follow an open transaction.
	OpenTransaction Kind = "open-transaction"
	// ForgottenChanges: a sync would fill an empty target from a topic that has deleted its first records.
	ForgottenChanges Kind = "forgotten-changes"
	// UnsearchedKeys: an upsert could not search all rows for duplicate keys.
	UnsearchedKeys Kind = "unsearched-keys"
	// WiderKey: an upsert or a sync by a column finds rows by a key with more columns than that of the source, so a change there adds
	// a second row.
	WiderKey Kind = "wider-key"
	// UncheckedRows: a Hive table has a CHECK constraint that weft does not test.
	UncheckedRows Kind = "unchecked-rows"
	// PublishedStaging: a subscriber of a PostgreSQL target may stop at the staging tables of a sync.
	PublishedStaging Kind = "published-staging"
	// BypassedPolicies: a job would read the files of a Hive table, to which Ranger's row filters and masks do not apply.
	BypassedPolicies Kind = "bypassed-policies"
	// ForbiddenTables: the account may no longer read tables that the job has synced or replaced, so their targets would keep old
	// rows.
	ForbiddenTables Kind = "forbidden-tables"
)

var storeKinds = map[Kind]guard{
	OpenTransaction: {NextLoad, []answer{
		{name: Load, effect: says("the next run reads each partition up to its first open transaction, and the target lacks the later records")},
		{name: AlwaysLoad, lasts: true, effect: says("all later runs read each partition up to a transaction that stays open, and the target lacks the later records")},
	}},
	ForgottenChanges: {NextLoad, []answer{
		{name: Load, effect: says("the next run begins with the records that the topic still has, and the target lacks each row that has not changed since")},
		{name: AlwaysLoad, lasts: true, effect: says("the topic has all rows that count, so all later runs may fill an empty target from it")},
	}},
	UnsearchedKeys: {NextLoad, []answer{
		{name: Load, effect: says("the next run upserts all rows, and of rows with one key the target keeps only one")},
		{name: AlwaysLoad, lasts: true, effect: says("the key is unique, so later runs stop only if they find different rows with one key")},
	}},
	WiderKey: {AllLoads, []answer{{name: AlwaysLoad, lasts: true, effect: func(q Question) string {
		return "the target keeps versions, or " + q.Subject + " never changes, so all later runs add a row that has another value there"
	}}}},
	UncheckedRows: {NextLoad, []answer{
		{name: Load, effect: says("the next run writes its rows, even if they violate these constraints")},
		{name: AlwaysLoad, lasts: true, effect: says("the rows of this job fulfil these constraints, so no later run asks about them")},
	}},
	PublishedStaging: {AllLoads, []answer{
		{name: AlwaysLoad, lasts: true, effect: says("the subscribers skip tables that they do not know, so all later syncs may stage their rows there")},
	}},
	BypassedPolicies: {AllLoads, []answer{
		{name: AlwaysLoad, lasts: true, effect: says("all later runs read the files of the table, without the row filters and the masks of Ranger")},
	}},
	ForbiddenTables: {AllLoads, []answer{{name: AlwaysSkip, lasts: true, effect: func(q Question) string {
		return "all later runs go on without " + q.Subject + ", whose old rows stay in the target"
	}}}},
}

// Asker is a reader or a writer that refuses with questions of its own. Only the plan of a native job gives it the answers.
// Anywhere else it must not ask, because nobody could answer.
type Asker interface {
	// UseAnswers precedes the methods that may ask. The function returns "" for an open question.
	UseAnswers(answerTo func(Kind) string)
}

// Answers implements Asker for a plugin that embeds it.
type Answers struct{ answerTo func(Kind) string }

// UseAnswers implements Asker.
func (a *Answers) UseAnswers(answerTo func(Kind) string) { a.answerTo = answerTo }

// MustAsk reports whether the plugin may ask, and nobody has answered.
func (a *Answers) MustAsk(kind Kind) bool { return a.answerTo != nil && a.answerTo(kind) == "" }

// IsAnswered reports whether a person has answered.
func (a *Answers) IsAnswered(kind Kind) bool { return a.answerTo != nil && a.answerTo(kind) != "" }
