package uplink

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"google.golang.org/protobuf/proto"

	"github.com/quorate/quorate/coordinator/quota"
	"github.com/quorate/quorate/coordinator/quota/protoconv"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// fetchTimeout bounds one call for chunks. After a failure, the download goes on from the chunks that it has.
const fetchTimeout = 15 * time.Second

// download has the chunks of the large configuration that the leader has offered last. It is safe for concurrent use.
type download struct {
	due chan struct{} // holds a token when chunks are missing

	mu       sync.Mutex
	endpoint string            // that has made the offer
	chunks   map[string][]byte // by digest; nil for one that is missing
}

// complete fills in a configuration that has come as a list of chunks. While some are missing, it takes the
// configuration out of the message, whose rest still renews the leases. The leader repeats its offer in each answer.
func (d *download) complete(endpoint string, m *quoratev1.SyncResponse) error {
	digests := m.GetConfig().GetChunks()
	if len(digests) == 0 {
		return nil
	}
	chunks := d.offer(endpoint, digests)
	if len(chunks) < len(digests) {
		m.Config = nil
		signal(d.due)
		return nil
	}
	return proto.UnmarshalOptions{Merge: true}.Unmarshal(bytes.Join(chunks, nil), m.GetConfig())
}

// offer notes which chunks are needed, and forgets all others. It returns those that are there.
func (d *download) offer(endpoint string, digests [][]byte) (present [][]byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	needed := make(map[string][]byte, len(digests))
	for _, digest := range digests {
		chunk := d.chunks[string(digest)]
		needed[string(digest)] = chunk
		if chunk != nil {
			present = append(present, chunk)
		}
	}
	d.endpoint = endpoint
	d.chunks = needed
	return present
}

// missing returns the chunks to fetch, and from where.
func (d *download) missing() (endpoint string, digests [][]byte) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for digest, chunk := range d.chunks {
		if chunk == nil {
			digests = append(digests, []byte(digest))
		}
	}
	return d.endpoint, digests
}

// add checks and keeps a chunk.
func (d *download) add(digest, gzipped []byte) error {
	r, err := gzip.NewReader(bytes.NewReader(gzipped))
	if err != nil {
		return err
	}
	chunk, err := io.ReadAll(io.LimitReader(r, maxRecvBytes))
	if err != nil {
		return err
	}
	if have := sha256.Sum256(chunk); !bytes.Equal(have[:], digest) {
		return errors.New("digest mismatch")
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.chunks[string(digest)] = chunk
	return nil
}

// fetch gets the first few of some chunks.
func (d *download) fetch(ctx context.Context, conn connection, digests [][]byte) error {
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	m, err := quoratev1.NewConfigChunksClient(conn).FetchChunks(ctx, &quoratev1.FetchChunksRequest{Digests: digests})
	if err != nil {
		return err
	}
	if n := len(m.GetChunks()); n == 0 || n > len(digests) {
		return fmt.Errorf("%w: %d chunks for %d digests", protoconv.ErrMalformed, n, len(digests))
	}
	for i, gzipped := range m.GetChunks() {
		if err := d.add(digests[i], gzipped); err != nil {
			return fmt.Errorf("read chunk: %w", err)
		}
	}
	return nil
}

// downloadConfigs fetches the chunks that offers lack, until ctx ends.
func (u *Uplink) downloadConfigs(ctx context.Context) {
	var logged time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-u.download.due:
		}
		err := u.downloadConfig(ctx)
		if err == nil || ctx.Err() != nil {
			continue
		}
		if time.Since(logged) >= logInterval {
			logged = time.Now()
			u.cfg.Logger.Warn("cannot download the new rules, trying again", "err", err)
		}
		_ = pause(ctx, quota.MicrosOf(followPause))
	}
}

// downloadConfig fetches until no chunk is missing, or another node leads. It opens a connection of its own: on that of
// the sync loop, TCP would deliver an answer only after all chunks before it.
func (u *Uplink) downloadConfig(ctx context.Context) error {
	endpoint, _ := u.download.missing()
	conn, err := u.dial(endpoint)
	if err != nil {
		return err
	}
	defer conn.Close()
	for {
		from, digests := u.download.missing()
		if len(digests) == 0 || from != endpoint {
			u.Urgent() // the answer repeats the offer
			return nil
		}
		if err := u.download.fetch(ctx, conn, digests); err != nil {
			return fmt.Errorf("fetch from %s: %w", endpoint, err)
		}
	}
}
