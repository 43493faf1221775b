//go:build simtools

package main

const hasTools = true
