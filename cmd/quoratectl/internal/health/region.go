package health

import quoratev1 "github.com/quorate/quorate/proto/quorate/v1"

// AwaitsBooking reports whether a removed region is still listed only because it may have unreported usage.
func AwaitsBooking(r *quoratev1.Region) bool { return r.GetRemoved() && r.GetSession() == 0 }
