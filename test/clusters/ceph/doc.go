// Package ceph tests weft against a real Ceph, whose gateway differs from MinIO and SeaweedFS in listings, permissions and errors.
// All its tests are long.
package ceph
