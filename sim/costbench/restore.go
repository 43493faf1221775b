package main

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"time"

	"github.com/quorate/quorate/coordinator"
	"github.com/quorate/quorate/coordinator/backup"
	"github.com/quorate/quorate/coordinator/rpc"
)

// measureRestore starts a coordinator from a backup, in this process.
func measureRestore(ctx context.Context, file []byte, customers int) ([]figure, error) {
	dir, err := os.MkdirTemp("", "costbench")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, "backup.json")
	if err := os.WriteFile(path, file, 0o600); err != nil {
		return nil, err
	}
	empty := ownHeap()
	began := ownCPU()
	node, addr, err := restoringNode(path, filepath.Join(dir, "data"))
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() {
		ended <- node.Run(ctx)
		cancel()
	}()
	accounts := 0
	for ctx.Err() == nil && node.Read(ctx, func(v rpc.View) { accounts = v.Ledger.Books().Len() }) != nil {
		time.Sleep(20 * time.Millisecond)
	}
	cpu := ownCPU() - began
	time.Sleep(2 * time.Second) // for the node to notice that it needs the backup no more
	heap := func() float64 { return (ownHeap() - empty) / float64(customers) }
	figures := []figure{
		{"restore, CPU µs", float64(cpu.Microseconds()) / float64(customers)},
		{"live heap of a record after the restore, bytes", heap()},
	}
	// Until the regions connect, the leader also queues the hints and allowances that they lack.
	err = newCluster(ctx, customers).withRegions(addr, func(*cluster) {
		figures = append(figures, figure{"the same once regions have their allowances, bytes", heap()})
	})
	cancel()
	if accounts != customers {
		err = fmt.Errorf("the restore has %d accounts, not %d", accounts, customers)
	}
	return figures, errors.Join(<-ended, err)
}

func restoringNode(path, dataDir string) (node *coordinator.Node, grpcAddr string, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, "", err
	}
	defer file.Close()
	cfg := coordinator.Config{Node: "n1", DataDir: dataDir}
	if cfg.Restore, err = backup.Decode(file); err != nil {
		return nil, "", err
	}
	for _, addr := range []*string{&cfg.RaftAddr, &cfg.GRPCAddr, &cfg.AdminAddr} {
		free, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			return nil, "", err
		}
		defer free.Close()
		*addr = free.Addr().String()
	}
	cfg.InitialCluster = "n1=" + cfg.RaftAddr
	node, err = coordinator.New(cfg)
	return node, cfg.GRPCAddr, err
}
