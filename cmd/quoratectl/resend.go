package main

import (
	"context"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// askIdempotent is like askService for an idempotent change, which is retried if its outcome is unknown. resent reports
// such a retry: the response may then omit what an earlier attempt did.
func askIdempotent[C, Q, A any](
	ctx context.Context, t *tool, client func(grpc.ClientConnInterface) C,
	call func(C, context.Context, Q, ...grpc.CallOption) (A, error), q Q,
) (resp A, resent bool, err error) {
	attempt := func(c C, ctx context.Context, q Q, options ...grpc.CallOption) (A, error) {
		a, err := call(c, ctx, q, options...)
		if transient(err) && !isDryRun(q) {
			resent = true
		}
		return a, err
	}
	resp, err = askService(ctx, t, reads, client, attempt, q)
	if err != nil && resent {
		err = cli.Fail(cli.CodeOf(err), err,
			"The change may or may not have been applied. It is safe to repeat the command, perhaps with a longer --timeout.")
	}
	return resp, resent, err
}

func isDryRun(request any) bool {
	q, ok := request.(interface{ GetDryRun() bool })
	return ok && q.GetDryRun()
}
