package rpc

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
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// The answer to a sync must arrive within two seconds, and large rules on a lossy link take longer. So the answer only
// lists their chunks, and the agent fetches those that it lacks. Chunks end where their content says, so an edit
// changes only the chunks around it.

const (
	// minChunk and maxChunk bound the bytes of a chunk. What fits the smallest one stays in the answer.
	minChunk, maxChunk = 16 << 10, 64 << 10
	// cutBits makes one in 2^cutBits positions the possible end of a chunk.
	cutBits = 14
	// fetchBytes is the size from which an answer takes no more chunks. More would delay syncs on a slow link.
	fetchBytes = 32 << 10
	// keptConfigs is how many configurations can be fetched. Regions may have been offered different ones.
	keptConfigs = 4
)

// chunkedConfig is the sources, limits and generations of a configuration, in chunks.
type chunkedConfig struct {
	config  quota.Config
	digests [][]byte
	// gzipped has each chunk by its digest, and compresses it at its first use.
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
	_, _ = w.Write(chunk) // a buffer does not fail
	_ = w.Close()
	return out.Bytes()
}

func (c *chunkedConfig) matches(other *quota.Config) bool {
	return slices.Equal(c.config.Sources, other.Sources) &&
		slices.Equal(c.config.Limits, other.Limits) &&
		slices.Equal(c.config.Generations, other.Generations)
}

// configChunks has the large configurations that were sent lately, and serves their chunks.
type configChunks struct {
	quoratev1.UnimplementedConfigChunksServer

	mu     sync.Mutex
	recent []*chunkedConfig // the newest first
}

// encode is quoratev1.FromResponse for an agent that fetches chunks.
func (s *configChunks) encode(r quota.SyncResponse) *quoratev1.SyncResponse {
	digests := s.digests(r.Config)
	if digests == nil {
		return quoratev1.FromResponse(r)
	}
	rest := *r.Config
	rest.Sources = nil
	rest.Limits = nil
	rest.Generations = nil
	r.Config = &rest
	m := quoratev1.FromResponse(r)
	m.Config.Chunks = digests
	return m
}

// digests returns those of a configuration's chunks, nil if it is to be sent whole.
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
	encoded, err := proto.Marshal(quoratev1.FromConfig(large))
	if err != nil || len(encoded) <= minChunk { // sending it reports the error
		return nil
	}
	if len(s.recent) == keptConfigs {
		s.recent = s.recent[:keptConfigs-1]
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
		if proto.Size(resp) >= fetchBytes {
			break
		}
	}
	return resp, nil
}
