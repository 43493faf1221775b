package tolerance

import "github.com/quorate/quorate/coordinator/quota"

// TooLarge lets a call wait for ever that costs more than a sliding window has beside the other regions' shares.
var TooLarge = add("a call needs the shares of other regions", "| a sliding window is nearly full |")

// LateTurn is what a turn may take beyond the time for its tokens. A region keeps a small burst for ten seconds.
const LateTurn = 15 * quota.Second
