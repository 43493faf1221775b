package agentapi

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"slices"
	"sync"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// A sync response must arrive within two seconds, but large rules take longer on a lossy link. The response therefore
// only lists their chunks, and the agent fetches those it lacks. Chunking is content-defined, so an edit changes only
// the chunks around it.

const (
	// minChunk and maxChunk bound a chunk's size in bytes. A configuration up to minChunk is sent inline.
	minChunk = 16 << 10
	maxChunk = 64 << 10
	// cutBits makes one in 2^cutBits positions a candidate chunk boundary.
	cutBits = 14
	// maxFetchBytes is a soft limit on a response. Larger ones would delay syncs on a slow link.
	maxFetchBytes = 32 << 10
	// maxCachedConfigs is how many configurations can be fetched. Regions may have been offered different ones.
	maxCachedConfigs = 4
)

// chunkedConfig is the sources, limits and generations of a configuration, in chunks.
type chunkedConfig struct {
	config  quota.Config
	digests [][]byte
	// gzipped holds the chunks by digest. Each is compressed on first use.
	gzipped map[string]func() []byte
}

func newChunkedConfig(config quota.Config, encoded []byte) *chunkedConfig {
	c := &chunkedConfig{config: config, gzipped: map[string]func() []byte{}}
	for len(encoded) > 0 {
		chunk := encoded[:chunkLength(encoded)]
		encoded = encoded[len(chunk):]
		digest := sha256.Sum256(chunk)
		c.digests = append(c.digests, digest[:])
		c.gzipped[string(digest[:])] = sync.OnceValue(func() []byte { return gzipChunk(chunk) })
	}
	return c
}

// chunkLength returns where the first chunk ends, by a rolling hash of the last 64 bytes.
func chunkLength(data []byte) int {
	const scatter = 0x9e3779b97f4a7c15 // 2^64 divided by the golden ratio
	data = data[:min(len(data), maxChunk)]
	var hash uint64
	for i, b := range data {
		hash = hash<<1 + uint64(b)*scatter
		if i >= minChunk && hash>>(64-cutBits) == 0 {
			return i
		}
	}
	return len(data)
}

func gzipChunk(chunk []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(chunk) // writes to a bytes.Buffer cannot fail
	_ = w.Close()
	return out.Bytes()
}

func (c *chunkedConfig) matches(other *quota.Config) bool {
	return slices.Equal(c.config.Sources, other.Sources) &&
		slices.Equal(c.config.Limits, other.Limits) &&
		slices.Equal(c.config.Generations, other.Generations)
}

// configChunks caches the large configurations sent recently, and serves their chunks.
type configChunks struct {
	quoratev1.UnimplementedConfigChunksServer

	mu     sync.Mutex
	recent []*chunkedConfig // the newest first
}

// encode is protoconv.FromResponse for an agent that fetches chunks.
func (s *configChunks) encode(r quota.SyncResponse) *quoratev1.SyncResponse {
	digests := s.digests(r.Config)
	if digests == nil {
		return protoconv.FromResponse(r)
	}
	rest := *r.Config
	rest.Sources = nil
	rest.Limits = nil
	rest.Generations = nil
	r.Config = &rest
	m := protoconv.FromResponse(r)
	m.Config.Chunks = digests
	return m
}

// digests returns the digests of a configuration's chunks, or nil if it should be sent inline.
func (s *configChunks) digests(c *quota.Config) [][]byte {
	if c == nil {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, known := range s.recent {
		if known.matches(c) {
			return known.digests
		}
	}
	large := quota.Config{Sources: c.Sources, Limits: c.Limits, Generations: c.Generations}
	encoded, err := proto.Marshal(protoconv.FromConfig(large))
	if err != nil || len(encoded) <= minChunk { // an encoding error resurfaces when it is sent
		return nil
	}
	if len(s.recent) == maxCachedConfigs {
		s.recent = s.recent[:maxCachedConfigs-1]
	}
	s.recent = slices.Insert(s.recent, 0, newChunkedConfig(large, encoded))
	return s.recent[0].digests
}

func (s *configChunks) find(digest []byte) (gzipped func() []byte, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, known := range s.recent {
		if gzipped, ok := known.gzipped[string(digest)]; ok {
			return gzipped, true
		}
	}
	return nil, false
}

// FetchChunks implements quoratev1.ConfigChunksServer.
func (s *configChunks) FetchChunks(
	_ context.Context, req *quoratev1.FetchChunksRequest,
) (*quoratev1.FetchChunksResponse, error) {
	resp := &quoratev1.FetchChunksResponse{}
	for _, digest := range req.GetDigests() {
		gzipped, ok := s.find(digest)
		if !ok {
			return nil, status.Error(codes.NotFound, "these rules have been replaced, or were offered by another node")
		}
		resp.Chunks = append(resp.Chunks, gzipped())
		if proto.Size(resp) >= maxFetchBytes {
			break
		}
	}
	return resp, nil
}
