package main

import (
	"context"

	"google.golang.org/grpc"

	"github.com/quorate/quorate/cmd/internal/cli"
)

// askIdempotent is askService for a change that takes effect once, however often it is sent. Like a read, it is sent
// again if its outcome is unknown. resent then warns that the answer leaves out what the earlier try may have done.
func askIdempotent[C, Q, A any](
	ctx context.Context, t *tool, client func(grpc.ClientConnInterface) C,
	call func(C, context.Context, Q, ...grpc.CallOption) (A, error), q Q,
) (answer A, resent bool, err error) {
	try := func(c C, ctx context.Context, q Q, options ...grpc.CallOption) (A, error) {
		a, err := call(c, ctx, q, options...)
		if transient(err) && !isDryRun(q) {
			resent = true
		}
		return a, err
	}
	answer, err = askService(ctx, t, reads, client, try, q)
	if err != nil && resent {
		err = cli.Fail(cli.CodeOf(err), err,
			"The change may or may not have been applied. It is safe to repeat the command, perhaps with a longer --timeout.")
	}
	return answer, resent, err
}

func isDryRun(request any) bool {
	q, ok := request.(interface{ GetDryRun() bool })
	return ok && q.GetDryRun()
}
