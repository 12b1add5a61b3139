package expr

import (
	"cmp"
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"hash"
	"hash/crc32"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// algorithm returns nil for an unknown name.
func algorithm(name string) func() hash.Hash {
	switch name {
	case "md5":
		return md5.New
	case "sha1":
		return sha1.New
	case "sha224":
		return sha256.New224
	case "sha256":
		return sha256.New
	case "sha384":
		return sha512.New384
	case "sha512":
		return sha512.New
	}
	return nil
}

func (c *compiler) hexDigest(a *node, h hash.Hash) *node {
	sum := make([]byte, 0, h.Size())
	return c.mapTexts(stringOf(2*h.Size()), a, func(dst, text []byte) []byte {
		h.Reset()
		h.Write(text)
		return hex.AppendEncode(dst, h.Sum(sum))
	})
}

func digest(name string) builder {
	return func(c *compiler, args []*node) *node { return c.hexDigest(args[0], algorithm(name)()) }
}

func sha2(c *compiler, args []*node) *node {
	bits := cmp.Or(c.fixedInt(args, 1, "number of bits", 0), 256)
	newHash := algorithm("sha" + strconv.FormatInt(bits, 10))
	if newHash == nil || bits == 1 {
		return c.refuse(args[1].at, "sha2 takes 224, 256, 384 or 512 bits")
	}
	return c.hexDigest(args[0], newHash())
}

func checksum(c *compiler, args []*node) *node {
	return c.measure(typeBigint, args[0], func(text []byte) int64 { return int64(crc32.ChecksumIEEE(text)) })
}

// secretKey returns the key that the second argument names.
func (c *compiler) secretKey(args []*node) []byte {
	key, ok := c.env.Keys[c.fixedText(args, 1, "name of the key", "")]
	if !ok {
		// The message does not repeat the name, because it may be the key itself.
		names := "there are none"
		if len(c.env.Keys) > 0 {
			names = strings.Join(slices.Sorted(maps.Keys(c.env.Keys)), ", ")
		}
		c.refuse(args[1].at, "%s takes the name of one of the transform's keys (%s), not the key itself", c.what, names)
	} else if key.Empty() {
		c.refuse(args[1].at, "this key is empty")
	}
	return []byte(key.Reveal())
}

func keyedDigest(c *compiler, args []*node) *node {
	key := c.secretKey(args)
	if c.err != nil {
		return c.nullOf(typeString)
	}
	newHash := algorithm(strings.ToLower(c.fixedText(args, 2, "algorithm", "sha256")))
	if newHash == nil {
		return c.refuse(args[2].at, "hmac takes the algorithm md5, sha1, sha224, sha256, sha384 or sha512")
	}
	return c.hexDigest(args[0], hmac.New(newHash, key))
}
