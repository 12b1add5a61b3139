package s3

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/weft-hadoop/weft/internal/fsys"
	"github.com/weft-hadoop/weft/internal/support/fault"
	"github.com/weft-hadoop/weft/plugins"
)

// tool says whose plugin a job means. A native job has the settings of the first two.
type tool int

const (
	addax   tool = iota // s3reader and s3writer
	dataX               // ossreader and osswriter
	chunJun             // s3reader and s3writer
)

// Store has the settings that reader and writer share.
type Store struct {
	Endpoint  string         `json:"endpoint" doc:"The address of the store, such as https://s3.example.com. Default in native jobs: that of the site."`
	Bucket    string         `json:"bucket" level:"required" doc:"The bucket."`
	AccessID  string         `json:"accessId" doc:"The id of the key. Without it and accessKey, weft takes the keys of the site."`
	AccessKey plugins.Secret `json:"accessKey" doc:"The secret of the key."`
	SecretKey plugins.Secret `json:"secretKey" level:"hidden" doc:"In ChunJun jobs, the secret of the key."`
	Region    string         `json:"region" level.oss:"hidden" doc:"The region of the bucket."`
	PathStyle bool           `json:"pathStyleAccessEnabled" weft:"alias=disableBucketNameInEndpoint" level.oss:"hidden" doc:"Puts the bucket into the path of requests, not into the host name."`
	Protocol  string         `json:"Protocol" level:"hidden" doc:"In ChunJun jobs with an empty region, the protocol of an endpoint that names none."`

	FieldDelimiter string `json:"fieldDelimiter" when:"fileType!=orc,parquet fileFormat!=orc,parquet" doc:"The character between the fields. \\t and \\u0001 are understood."`
	Encoding       string `json:"encoding" when:"fileType!=orc,parquet fileFormat!=orc,parquet" level:"advanced" default:"UTF-8" doc:"The character set of the content, such as GBK."`

	ProxyPassword plugins.Secret `json:"proxyPassword" level:"hidden" doc:"DataX does not use it. It is a setting so that it is masked."`

	tool    tool
	dialect plugins.Dialect
	given   []string // the keys that the job has
}

// Given implements plugins.KeyedConfig.
func (s *Store) Given(key string) { s.given = append(s.given, key) }

// ownKeys lists for each tool the settings that not all tools have, separated by spaces.
type ownKeys map[tool]string

var storeKeys = ownKeys{addax: "region pathStyleAccessEnabled", chunJun: "region pathStyleAccessEnabled Protocol", dataX: "proxyPassword"}

// reportForeign reports the settings that only another tool has. An old job runs without them, as it does in its tool.
func (s *Store) reportForeign(f *fault.Findings, own ownKeys) {
	for _, key := range s.given {
		has := func(t tool) bool { return slices.Contains(strings.Fields(own[t]), key) }
		switch {
		case has(s.tool) || !has(addax) && !has(dataX) && !has(chunJun):
		case s.dialect == plugins.DialectNative:
			f.Fail(key, "remove it", "%s is no setting of this plugin in a native job", key)
		default:
			*f = append(*f, plugins.Finding{Severity: plugins.Warn, Key: key, Text: key + " has no effect: the tool of this job does not use it either", Hint: "remove it"})
		}
	}
}

func newStore(usual tool) Store {
	return Store{tool: usual, dialect: plugins.DialectNative, FieldDelimiter: ","}
}

func (s *Store) useDialect(d plugins.Dialect) {
	if s.dialect = d; d == plugins.DialectFlinkX && s.tool == addax {
		s.tool, s.Region, s.Protocol = chunJun, "cn-north-1", "HTTP"
	}
}

// addRenamed adds the findings about the settings of a reader or writer of files. renamed has their keys in this plugin.
func addRenamed(f *fault.Findings, more []plugins.Finding, renamed map[string]string) {
	for _, found := range more {
		key, _, _ := strings.Cut(found.Key, "[")
		found.Key = cmp.Or(renamed[key], found.Key)
		*f = append(*f, found)
	}
}

func (s *Store) validate(f *fault.Findings) {
	if s.tool == dataX && s.dialect == plugins.DialectFlinkX {
		f.Fail("", "for a job of DataX add --dialect datax; otherwise use hdfswriter with an oss:// path", "the oss plugin of FlinkX is not supported")
	}
	if s.Bucket = strings.TrimSpace(s.Bucket); s.Bucket == "" || strings.ContainsAny(s.Bucket, ":/@?#% \t\r\n") {
		f.Fail("bucket", "endpoint and object are settings of their own", "bucket must be the name of a bucket")
		s.Bucket = "invalid" // the objects are checked all the same
	}
	if strings.Contains(s.Endpoint, "@") {
		f.Fail("endpoint", "", "an endpoint has no user and no password")
	}
	switch isChunJun := s.tool == chunJun; {
	case isChunJun && s.AccessID != "":
		f.Fail("accessId", "for a job of Addax add --dialect datax", "ChunJun has the id of the key in accessKey, and its secret in secretKey")
	case !isChunJun && !s.SecretKey.Empty():
		f.Fail("secretKey", "for a job of ChunJun add --dialect flinkx", "here the id of the key is accessId, and its secret is accessKey")
	case isChunJun && s.AccessKey.Empty() != s.SecretKey.Empty():
		f.Fail("secretKey", "", "accessKey and secretKey belong together")
	case !isChunJun && s.AccessKey.Empty() != (s.AccessID == ""):
		f.Fail("accessKey", "", "accessId and accessKey belong together")
	}
	s.reportForeign(f, storeKeys)
	s.FieldDelimiter = cmp.Or(s.FieldDelimiter, ",")
}

// root returns the location of the bucket.
func (s *Store) root() string {
	if s.tool == dataX {
		return "oss://" + s.Bucket
	}
	return "s3a://" + s.Bucket
}

// name returns the name of an object in the bucket's file system. It refuses a key that would mean another object there.
func (s *Store) name(f *fault.Findings, key, object string) string {
	name := "/" + object
	clean, err := fsys.Clean(name)
	switch {
	case strings.TrimSpace(object) == "":
		f.Fail(key, "", "the name of an object is empty")
	case err != nil:
		f.Fail(key, "", "%q: %v", object, err)
	case strings.HasPrefix(object, "/") || clean != strings.TrimSuffix(name, "/"):
		f.Fail(key, "write it as folder/name", "%q begins with a slash, or has a part that is empty, . or ..", object)
	default:
		return name
	}
	return "/invalid"
}

// hadoopKeys returns the job's settings as those of Hadoop's connectors, without their prefix.
func (s *Store) hadoopKeys() (prefix string, keys map[string]string) {
	endpoint := strings.TrimSpace(s.Endpoint)
	if s.tool == dataX {
		keys = map[string]string{"endpoint": endpoint, "accessKeyId": s.AccessID, "accessKeySecret": s.AccessKey.Reveal()}
		if s.AccessID != "" {
			keys["credentials.provider"] = "org.apache.hadoop.fs.aliyun.oss.AliyunCredentialsProvider"
		}
		return "fs.oss.", keys
	}
	keys = map[string]string{"endpoint": endpoint, "endpoint.region": strings.TrimSpace(s.Region), "access.key": s.AccessID, "secret.key": s.AccessKey.Reveal()}
	if s.tool == chunJun {
		keys["access.key"], keys["secret.key"] = s.AccessKey.Reveal(), s.SecretKey.Reveal()
		keys["endpoint"] = cmp.Or(endpoint, "s3.amazonaws.com") // not that of the site, which the job's keys do not belong to
		keys["connection.ssl.enabled"] = strconv.FormatBool(keys["endpoint.region"] != "" || s.Protocol != "HTTP" && s.Protocol != "")
	}
	if s.PathStyle || endpoint != "" {
		keys["path.style.access"] = strconv.FormatBool(s.PathStyle)
	}
	if keys["access.key"] != "" {
		keys["aws.credentials.provider"] = "org.apache.hadoop.fs.s3a.SimpleAWSCredentialsProvider"
	}
	return "fs.s3a.", keys
}

// reach returns find with the job's settings for its bucket. more has further keys of Hadoop, without their prefix.
func (s *Store) reach(find fsys.Find, more map[string]string) fsys.Find {
	return func(settings fsys.Settings) (*fsys.Opener, error) {
		prefix, keys := s.hadoopKeys()
		maps.Copy(keys, more)
		settings.Hadoop = make(map[string]string)
		for key, value := range keys {
			if value != "" {
				settings.Hadoop[prefix+"bucket."+s.Bucket+"."+key] = value
			}
		}
		return find(settings)
	}
}
