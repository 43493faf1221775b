// Package budgetmodel says what a budget does in a healthy cluster, as one counter for each customer. It follows the
// manual, knows nothing of allowances or reports, and imports no package of the product.
//
// Draw makes a random Scenario. A driver plays its steps on a cluster and on the model's Rule and Account, and compares
// what callers see: admissions, denials and the export. The driver is in package sim/internal/fasttime.
package budgetmodel
