// Command partner is a worker that sends made-up jobs to a partner's API, each in its turn. Its arguments are the URLs
// of an agent and of the partner. See docs/partner.md.
package main

import (
	"bytes"
	"context"
	"fmt"
	"log"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"time"

	"github.com/quorate/quorate/regional/client"
)

const (
	defaultPause = 5 * time.Second // after a 429 that does not say how long
	longestPause = time.Hour       // so that one wrong header cannot stop all workers for days
)

func main() {
	if len(os.Args) != 3 {
		log.Fatal("expected two arguments: the agent URL and the partner URL")
	}
	quorate, err := client.New(client.Config{
		URL: os.Args[1], Domain: "partner", OnFailure: client.Deny, Token: os.Getenv("QUORATE_CLIENT_TOKEN"),
	})
	for err == nil {
		job := bytes.Repeat([]byte("x"), 50+rand.IntN(200))
		err = send(context.Background(), quorate, os.Args[2], job)
	}
	log.Fatal(err)
}

func awaitTurn(ctx context.Context, quorate *client.Client, tokens uint64) error {
	request := client.Request{
		Descriptors: []client.Descriptor{{"requests": "acme"}, {"tokens": "acme"}},
		HitsEach:    []uint64{1, tokens},
	}
	for {
		decision, err := quorate.Wait(ctx, request, time.Minute)
		if err != nil || decision.Allowed {
			return err
		}
		if decision.Never {
			return fmt.Errorf("a job of %d tokens can never be admitted: %s", tokens, decision.Reason)
		}
		time.Sleep(decision.RetryAfter)
	}
}

func send(ctx context.Context, quorate *client.Client, partner string, job []byte) error {
	for {
		if err := awaitTurn(ctx, quorate, uint64(len(job))); err != nil {
			return err
		}
		answer, err := http.Post(partner+"/call", "text/plain", bytes.NewReader(job))
		if err != nil {
			return err
		}
		_ = answer.Body.Close() // it is empty
		if answer.StatusCode != http.StatusTooManyRequests {
			return nil
		}
		pauseAll(ctx, pauseOf(answer.Header.Get("Retry-After")))
	}
}

// pauseOf reads Retry-After, which has seconds or a date, and may be missing.
func pauseOf(retryAfter string) time.Duration {
	pause := defaultPause
	if date, err := http.ParseTime(retryAfter); err == nil {
		pause = time.Until(date)
	} else if seconds, err := time.ParseDuration(retryAfter + "s"); err == nil {
		pause = seconds
	}
	pause = min(max(pause, time.Second), longestPause)
	return (pause + time.Second - 1).Truncate(time.Second) // rounded up
}

func pauseAll(ctx context.Context, pause time.Duration) {
	block := []string{"block", "--domain", "partner", "requests=acme", "--for", pause.String()}
	if out, err := exec.CommandContext(ctx, "quoratectl", block...).CombinedOutput(); err != nil {
		log.Printf("cannot pause the other workers: %v: %s", err, out)
	}
	time.Sleep(pause)
}
