package main

import "github.com/quorate/quorate/cmd/quoratectl/internal/show"

// Many commands count things in their messages, so this goes without the name of its package.
var plural = show.Plural
