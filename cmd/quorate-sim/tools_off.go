//go:build !simtools

package main

const hasTools = false
