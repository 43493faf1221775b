package quota

// LargerUnits ends an error about a limit or an amount of credit above MaxWhole.
const LargerUnits = "for more, count in larger units: with `hits_per_request: 1000000` in the rule's `quota`, " +
	"limits and top-ups are in millions of hits"
