package draw

// Amounts beyond quota.MaxTokens, as when a company counts bytes.
var (
	// Billions lets some calls of a company's customers cost billions, and adds wholesalers, whose calls all do.
	Billions = add(Feature{Name: "costs of billions", OneIn: 3, Needs: all(Company)})
	// HugePeriods lets a wholesaler use 10^14 within seconds.
	HugePeriods = add(Feature{Name: "periods of 10^14", OneIn: 4, Needs: all(Billions)})
)
