//go:build !linux

package agentbench

import "errors"

type reservedCore struct{}

func reserveCore() (*reservedCore, error) { return nil, errors.New("reserving a core requires Linux") }

func (*reservedCore) run(start func() error) error { return start() }

func (*reservedCore) release() error { return nil }

func runOnlyWhenIdle(int) error { return errors.New("yielding the cores requires Linux") }
