// Package enforce has the types of a decision: the Request, the Decision with a Status for each descriptor, and the
// Store that a request is charged to. Package regional/core/decider makes the decision.
package enforce
