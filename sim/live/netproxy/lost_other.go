//go:build !linux

package netproxy

import "errors"

func (*conn) lose() error { return errors.ErrUnsupported }
