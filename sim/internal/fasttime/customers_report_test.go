package fasttime

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/quorate/quorate/sim/internal/onecounter/budgetmodel"
)

// The kinds of findings: one for each question that the model asks, and a call that should have worked.
var (
	errOvershoot = errors.New("too much was admitted")
	errDenied    = errors.New("the customer did not get what is left")
	errExport    = errors.New("the export is wrong")
	errCall      = errors.New("a call failed")
)

// finding is the first difference between a customer's history and the model.
type finding struct {
	customer budgetmodel.Customer
	err      error // wraps its kind
}

func (f finding) String() string {
	return fmt.Sprintf("%s org=%d: %v", f.customer.Domain, f.customer.ID, f.err)
}

func (f finding) isLike(other finding) bool {
	return f.customer == other.customer && errors.Is(other.err, errors.Unwrap(f.err))
}

// commands records a scenario as shell commands. In them, $eu is the URL of that region's agent, which needs no token,
// as under quorate-dev. $coordinators are their process ids.
type commands struct {
	mu  sync.Mutex
	all []command
}

type command struct {
	at    time.Time
	about budgetmodel.Customer // as in a step
	text  string
}

func (c *commands) add(about budgetmodel.Customer, format string, args ...any) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.all = append(c.all, command{time.Now(), about, fmt.Sprintf(format, args...)})
}

// of returns the commands that concern one customer.
func (c *commands) of(customer budgetmodel.Customer) *commands {
	var own commands
	for _, cmd := range c.all {
		if cmd.about.Includes(customer) {
			own.all = append(own.all, cmd)
		}
	}
	return &own
}

func (c *commands) String() string {
	var text strings.Builder
	for i, cmd := range c.all {
		if pause := cmd.at.Sub(c.all[max(0, i-1)].at); pause >= time.Second {
			fmt.Fprintf(&text, "sleep %.0f\n", pause.Seconds())
		}
		fmt.Fprintln(&text, cmd.text)
	}
	return text.String()
}
