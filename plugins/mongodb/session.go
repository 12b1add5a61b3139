package mongodb

import (
	"context"
	"errors"
	"slices"
	"strings"

	"go.mongodb.org/mongo-driver/v2/bson"
	"go.mongodb.org/mongo-driver/v2/mongo"
	"go.mongodb.org/mongo-driver/v2/mongo/options"
	"go.mongodb.org/mongo-driver/v2/mongo/readpref"

	"github.com/weft-hadoop/weft/internal/support/remedy"
	"github.com/weft-hadoop/weft/plugins"
)

// Names of columns with a meaning.
const (
	idField        = "_id"
	documentColumn = "_document" // the whole document as JSON
	bsonColumn     = "_bson"     // the whole document as the server stores it
)

// session is the connection of one reader or writer.
type session struct {
	*Connection
	// mayReadSecondary is set in the source of a job.
	mayReadSecondary bool

	// Set by connect.
	collection *mongo.Collection
	server     member
	preference *readpref.ReadPref
	isDirect   bool // all commands go to that server
}

// specification connects and describes the collection. It returns nil if that is missing.
func (s *session) specification(ctx context.Context) (*mongo.CollectionSpecification, error) {
	return s.specificationOf(ctx, s.Collection)
}

// specificationOf has only the name and the type for a user with no privilege but find.
func (s *session) specificationOf(ctx context.Context, name string) (*mongo.CollectionSpecification, error) {
	if err := s.connect(ctx); err != nil {
		return nil, err
	}
	database, filter := s.collection.Database(), bson.M{"name": name}
	list, err := database.ListCollectionSpecifications(ctx, filter)
	if denied := err; hasCode(err, codeUnauthorized) && s.mayReadSecondary {
		if list, err = database.ListCollectionSpecifications(ctx, filter, onlyOwnNames()); len(list) == 0 {
			err = denied
		}
	}
	if err != nil || len(list) == 0 {
		return nil, s.failure("describe", err)
	}
	return &list[0], nil
}

// onlyOwnNames lists the collections in which the user has any privilege. That needs none of its own.
func onlyOwnNames() *options.ListCollectionsOptionsBuilder {
	return options.ListCollections().SetNameOnly(true).SetAuthorizedCollections(true)
}

// Check implements plugins.Checker.
func (s *session) Check(ctx context.Context) []plugins.Finding {
	if _, err := s.specification(ctx); err != nil {
		return []plugins.Finding{plugins.FindingOf("", err)}
	}
	return []plugins.Finding{{Text: "the server answers for collection " + s.namespace()}}
}

// isPlain reports whether a collection keeps its documents, and has an ordinary index of _id.
func isPlain(c *mongo.CollectionSpecification) bool { return peculiarityOf(c) == "" }

// peculiarityOf says why a collection is not plain.
func peculiarityOf(c *mongo.CollectionSpecification) string {
	has := func(option string) bool { return !c.Options.Lookup(option).IsZero() }
	switch {
	case c.Type == "timeseries":
		return "is a time series"
	case c.Type != "collection":
		return "is a " + c.Type
	case has("capped"):
		return "is capped"
	case has("clusteredIndex"):
		return "is clustered"
	case has("collation"):
		return "has a collation"
	}
	return ""
}

// first returns one document, or nil if there is none.
func (s *session) first(ctx context.Context, o *options.FindOneOptionsBuilder) (bson.Raw, error) {
	if err := s.connect(ctx); err != nil {
		return nil, err
	}
	document, err := s.collection.FindOne(ctx, bson.D{}, o).Raw()
	if errors.Is(err, mongo.ErrNoDocuments) {
		return nil, nil
	}
	return document, s.failure("read", err)
}

// Error codes of the server.
const (
	codeUnauthorized    = 13
	codeNamespaceExists = 48
	codeValidation      = 121
	codeDuplicateKey    = 11000
)

// failoverCodes say that a member has stepped down, is shutting down, or lacks a cursor of the last primary.
var failoverCodes = []int{43, 91, 189, 10107, 11600, 11602, 13435, 13436}

func hasCode(err error, code int) bool {
	var server mongo.ServerError
	return errors.As(err, &server) && server.HasErrorCode(code)
}

// failure classifies an error of the driver, which may be nil.
func (s *session) failure(verb string, err error) error {
	if err == nil {
		return nil
	}
	e := &plugins.Error{Op: verb + " collection " + s.namespace(), Err: err}
	switch known, isKnown := errors.AsType[*plugins.Error](err); {
	case isKnown:
		e.Class, e.Reason, e.Hint = known.Class, known.Reason, known.Hint
	case isLoginRefused(err):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonAuth
		e.Hint, e.Advice = remedy.Hint("check username, %s and authDb", remedy.Password).Fields()
	case strings.Contains(err.Error(), "x509:"): // the driver keeps only the text
		e.Class, e.Reason, e.Hint = plugins.Fatal, plugins.ReasonAuth, "the parameter tlsCAFile names the authority that has signed the server's certificate"
	case hasCode(err, codeUnauthorized):
		e.Class, e.Reason = plugins.Fatal, plugins.ReasonPermission
	case errors.Is(err, context.Canceled):
		e.Class = plugins.Transient
	case mongo.IsNetworkError(err), mongo.IsTimeout(err), slices.ContainsFunc(failoverCodes, func(code int) bool { return hasCode(err, code) }):
		e.Class, e.Reason = plugins.Transient, plugins.ReasonUnreachable
	}
	return e
}
