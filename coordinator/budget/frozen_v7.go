package budget

import "github.com/quorate/quorate/coordinator/quota"

// version7 begins an account's periods with an empty timeline, so a waiting refund can then cancel later charges.
type version7 struct{ newestVersion }

func (version7) beginTimeline(*account, quota.Tokens) {}
