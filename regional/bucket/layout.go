package bucket

import "fmt"

// UnknownLayout is the error of a store whose data has a layout that this release does not know. It
// is the number of that layout. The store neither reads nor changes such data.
type UnknownLayout string

func (number UnknownLayout) Error() string {
	return fmt.Sprintf("the region's Redis has layout %.20q, which a newer release of quorate wrote and this agent cannot read: upgrade this agent", string(number))
}
