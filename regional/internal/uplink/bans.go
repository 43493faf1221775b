package uplink

import (
	"context"
	"fmt"
	"time"

	"github.com/quorate/quorate/coordinator/quota"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

const (
	// offendersEvery is how often offenders are reported, if there are any.
	offendersEvery = 500 * time.Millisecond
	// offendersTimeout bounds one report.
	offendersTimeout = 3 * time.Second
	// maxClockError bounds the round trip that reads the leader's clock, and so how much too early a denial can seem.
	// Three denials of a client who obeys Retry-After span two seconds, so they never seem to be in one.
	maxClockError = 900 * time.Millisecond
)

// reportOffenders sends Config.Offenders to the leader until ctx ends. What cannot be sent at once is dropped.
func (u *Uplink) reportOffenders(ctx context.Context) {
	tick := time.NewTicker(offendersEvery)
	defer tick.Stop()
	var logged time.Time
	for {
		u.awaitOffenders(ctx)
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		denied := u.cfg.Offenders()
		to := u.follower.route.Load()
		if len(denied) == 0 || to == nil {
			continue
		}
		err := u.sendOffenders(ctx, to, denied)
		if err != nil && !lostLeader(err) && time.Since(logged) >= logInterval {
			logged = time.Now()
			u.cfg.Logger.Warn("cannot report denials for bans; the rate limits still apply",
				"coordinator", to.link.endpoint, "err", err)
		}
	}
}

// awaitOffenders returns when there may be some, or ctx has ended. Meanwhile no tick wakes the process.
func (u *Uplink) awaitOffenders(ctx context.Context) {
	if u.cfg.Offended == nil {
		return
	}
	select {
	case <-ctx.Done():
	case <-u.cfg.Offended:
	}
}

func (u *Uplink) sendOffenders(ctx context.Context, to *route, denied map[quota.Offender][]time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, offendersTimeout)
	defer cancel()
	client := quoratev1.NewBansClient(to.link.conn)
	zero, err := readBanClock(ctx, client)
	if err != nil {
		return err
	}
	req := &quoratev1.ReportOffendersRequest{
		Sender: &quoratev1.Sender{Cluster: to.cluster, Region: u.cfg.Region, Agent: u.cfg.Agent},
	}
	for o, times := range denied {
		m := &quoratev1.Offender{Key: []byte(o.Key), Rule: []byte(o.Rule), Limit: []byte(o.Limit), Shadow: o.Shadow}
		for _, at := range times {
			m.DeniedAtMs = append(m.DeniedAtMs, at.Sub(zero).Milliseconds())
		}
		req.Offenders = append(req.Offenders, m)
	}
	_, err = client.ReportOffenders(ctx, req)
	return err
}

// readBanClock returns when the leader's clock was 0, too late by at most maxClockError.
func readBanClock(ctx context.Context, client quoratev1.BansClient) (zero time.Time, err error) {
	asked := time.Now()
	clock, err := client.ReadBanClock(ctx, &quoratev1.ReadBanClockRequest{})
	if err != nil {
		return zero, err
	}
	answered := time.Now()
	if took := answered.Sub(asked); took > maxClockError {
		return zero, fmt.Errorf("read the leader's clock: it took %v, but the maximum is %v", took, maxClockError)
	}
	return answered.Add(-time.Duration(clock.GetNowMs()) * time.Millisecond), nil
}
