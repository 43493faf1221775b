package main

import "github.com/quorate/quorate/coordinator/quota"

// This file names each behaviour of the package that depends on the cluster version.

// refusesStranding reports whether an edit that leaves records without a rule needs --strand-accounts.
func refusesStranding(v quota.ClusterVersion) bool { return v >= quota.InvoiceVersion }
