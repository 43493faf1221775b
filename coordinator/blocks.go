package coordinator

import (
	"context"
	"errors"
)

// restoreBlocks gives a new cluster the blocks of its backup.
func (t *term) restoreBlocks(ctx context.Context) error {
	for _, ops := range t.node.cfg.Restore.Blockings() {
		res, err := t.commit(ctx, ops)
		if err = errors.Join(err, errors.Join(res.Errs...)); err != nil {
			return err
		}
	}
	return nil
}
