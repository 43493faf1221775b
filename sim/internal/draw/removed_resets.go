package draw

// RemovedResets ends resets at any time, as `quoratectl limits rm` does.
var RemovedResets = add(Feature{Name: "resets that are removed", Needs: all(RateResets)})
