package main

import (
	"context"
	"errors"
	"io"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/coordinator/backup"
	quoratev1 "github.com/quorate/quorate/proto/quorate/v1"
)

// fetchBackup returns the parts of a backup as one. The timeout is for each part, because all can have hundreds of megabytes.
func (t *tool) fetchBackup(command context.Context) (*quoratev1.BackupPart, error) {
	same := func(conn grpc.ClientConnInterface) grpc.ClientConnInterface { return conn }
	fetch := func(conn grpc.ClientConnInterface, attempt context.Context, q *quoratev1.StreamRequest, _ ...grpc.CallOption) (*quoratev1.BackupPart, error) {
		ctx, cancel := context.WithCancel(context.WithoutCancel(attempt))
		defer cancel()
		defer context.AfterFunc(command, cancel)()
		deadline, _ := attempt.Deadline()
		silent := time.AfterFunc(time.Until(deadline), cancel)
		defer silent.Stop()
		whole, err := joinParts(ctx, conn, q, func() { silent.Reset(t.Timeout) })
		switch {
		case status.Code(err) == codes.Unimplemented:
			answer, err := quoratev1.NewAdminClient(conn).Backup(attempt, &quoratev1.BackupRequest{})
			return &quoratev1.BackupPart{Json: answer.GetJson()}, err
		case err != nil && ctx.Err() != nil && command.Err() == nil:
			return nil, status.FromContextError(context.DeadlineExceeded).Err()
		}
		return whole, err
	}
	return askService(command, t, reads, same, fetch, &quoratev1.StreamRequest{})
}

func joinParts(ctx context.Context, conn grpc.ClientConnInterface, q *quoratev1.StreamRequest, arrived func()) (*quoratev1.BackupPart, error) {
	stream, err := quoratev1.NewBackupsClient(conn).Stream(ctx, q)
	if err != nil {
		return nil, err
	}
	whole, err := stream.Recv()
	for err == nil {
		arrived()
		var part *quoratev1.BackupPart
		if part, err = stream.Recv(); errors.Is(err, io.EOF) {
			return whole, nil
		}
		whole.Accounts = append(whole.Accounts, part.GetAccounts()...)
	}
	return nil, err
}

// assemble returns a backup and its file.
func assemble(whole *quoratev1.BackupPart) (b *backup.Backup, text []byte, err error) {
	if b, err = backup.Read(whole.GetJson()); err != nil || len(whole.GetAccounts()) == 0 {
		return b, whole.GetJson(), err
	}
	b.Accounts = make([]backup.Account, len(whole.GetAccounts()))
	for i, a := range whole.GetAccounts() {
		if err := b.Accounts[i].UnmarshalText([]byte(a)); err != nil {
			return nil, nil, err
		}
	}
	text, err = b.Encode(whole.GetRelease())
	return b, text, err
}
