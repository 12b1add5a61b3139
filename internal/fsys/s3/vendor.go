package s3

import (
	"strings"
)

// vendor is what differs between the clouds and their connectors for Hadoop.
type vendor struct {
	// prefix begins the keys of Hadoop. The other keys are given without it.
	prefix                    string
	endpoint, region, secure  []string
	id, secret, token         string
	providers                 []string
	acl, encryption, keyOfKMS []string
	// endpointVariables and keyVariables are in the order of their rank. A set of keys has id, secret and token.
	endpointVariables []string
	keyVariables      [][3]string
	// domains are those of the public cloud.
	domains []string
	// forbidOverwrite is the header of a conditional write, if it is not If-None-Match.
	forbidOverwrite string
	// listVersion1 says that ListObjectsV2 may be missing.
	listVersion1 bool
	metadata     metadataService
}

var (
	amazon = &vendor{
		prefix: "fs.s3a.", endpoint: []string{"endpoint"}, region: []string{"endpoint.region"}, secure: []string{"connection.ssl.enabled"},
		id: "access.key", secret: "secret.key", token: "session.token", providers: []string{"aws.credentials.provider"},
		acl:               []string{"acl.default"},
		encryption:        []string{"encryption.algorithm", "server-side-encryption-algorithm"},
		keyOfKMS:          []string{"encryption.key", "server-side-encryption.key"},
		endpointVariables: []string{"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"},
		keyVariables: [][3]string{{"AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY", "AWS_SESSION_TOKEN"},
			{"AWS_ACCESS_KEY", "AWS_SECRET_KEY", "AWS_SESSION_TOKEN"}},
		domains: []string{"amazonaws.com", "amazonaws.com.cn"},
		metadata: metadataService{url: "http://169.254.169.254", roles: "/latest/meta-data/iam/security-credentials/",
			tokenHeader: "X-Aws-Ec2-Metadata-Token"},
	}
	alibaba = &vendor{
		prefix: "fs.oss.", endpoint: []string{"endpoint"}, region: []string{"region"}, secure: []string{"connection.secure.enabled"},
		id: "accessKeyId", secret: "accessKeySecret", token: "securityToken", providers: []string{"credentials.provider"},
		acl:               []string{"acl.default"},
		encryption:        []string{"server-side-encryption-algorithm"},
		endpointVariables: []string{"OSS_ENDPOINT"},
		keyVariables: [][3]string{{"OSS_ACCESS_KEY_ID", "OSS_ACCESS_KEY_SECRET", "OSS_SESSION_TOKEN"},
			{"ALIBABA_CLOUD_ACCESS_KEY_ID", "ALIBABA_CLOUD_ACCESS_KEY_SECRET", "ALIBABA_CLOUD_SECURITY_TOKEN"}},
		domains: []string{"aliyuncs.com"}, forbidOverwrite: "X-Oss-Forbid-Overwrite",
		metadata: metadataService{url: "http://100.100.100.200", roles: "/latest/meta-data/ram/security-credentials/",
			tokenHeader: "X-Aliyun-Ecs-Metadata-Token"},
	}
	huawei = &vendor{
		prefix: "fs.obs.", endpoint: []string{"endpoint"}, region: []string{"region"}, secure: []string{"connection.ssl.enabled"},
		id: "access.key", secret: "secret.key", token: "session.token", providers: []string{"credentials.provider", "security.provider"},
		acl:               []string{"acl.default"},
		encryption:        []string{"server-side-encryption-type"},
		keyOfKMS:          []string{"server-side-encryption-key"},
		endpointVariables: []string{"OBS_ENDPOINT"},
		keyVariables: [][3]string{{"OBS_ACCESS_KEY_ID", "OBS_SECRET_ACCESS_KEY", "OBS_SECURITY_TOKEN"},
			{"HUAWEICLOUD_SDK_AK", "HUAWEICLOUD_SDK_SK", "HUAWEICLOUD_SDK_SECURITY_TOKEN"}},
		domains: []string{"myhuaweicloud.com", "myhuaweicloud.eu"}, listVersion1: true,
		metadata: metadataService{url: "http://169.254.169.254", keys: "/openstack/latest/securitykey"},
	}
	tencent = &vendor{
		prefix: "fs.cosn.", endpoint: []string{"bucket.endpoint_suffix", "userinfo.endpoint_suffix"},
		region: []string{"bucket.region", "userinfo.region"}, secure: []string{"useHttps"},
		id: "userinfo.secretId", secret: "userinfo.secretKey", token: "userinfo.sessionToken", providers: []string{"credentials.provider"},
		encryption: []string{"server-side-encryption.algorithm"},
		keyOfKMS:   []string{"server-side-encryption.key"},
		keyVariables: [][3]string{{"COSN_SECRET_ID", "COSN_SECRET_KEY", "COSN_SESSION_TOKEN"},
			{"TENCENTCLOUD_SECRET_ID", "TENCENTCLOUD_SECRET_KEY", "TENCENTCLOUD_SESSION_TOKEN"}},
		domains: []string{"myqcloud.com", "tencentcos.cn"}, forbidOverwrite: "X-Cos-Forbid-Overwrite", listVersion1: true,
		metadata: metadataService{url: "http://metadata.tencentyun.com", roles: "/latest/meta-data/cam/security-credentials/"},
	}
	vendors = []*vendor{amazon, alibaba, huawei, tencent}
)

func vendorOfScheme(scheme string) *vendor {
	switch scheme {
	case "oss":
		return alibaba
	case "obs":
		return huawei
	case "cosn":
		return tencent
	}
	return amazon
}

// vendorOfHost returns the vendor in whose public cloud a host is; nil for a private store.
func vendorOfHost(host string) *vendor {
	for _, v := range vendors {
		for _, domain := range v.domains {
			if strings.HasSuffix(host, "."+domain) {
				return v
			}
		}
	}
	return nil
}

func (v *vendor) regionKey() string { return v.prefix + v.region[0] }

// regionOfHost returns the region in the name of a public endpoint, such as s3.dualstack.eu-west-1.amazonaws.com
// or oss-cn-hangzhou-internal.aliyuncs.com; "" if it has none.
func regionOfHost(host string) string {
	if vendorOfHost(host) == nil {
		return ""
	}
	for label := range strings.SplitSeq(host, ".") {
		label = strings.TrimSuffix(strings.TrimPrefix(strings.TrimPrefix(label, "s3-"), "oss-"), "-internal")
		if strings.IndexByte(label, '-') == 2 {
			return label
		}
	}
	return ""
}
