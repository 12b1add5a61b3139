// Package oci writes container images as archives in the OCI image layout, without a container runtime. The same input
// gives the same bytes. scripts/image and the test cluster use it.
package oci
