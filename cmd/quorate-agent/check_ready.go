package main

import (
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/cmd/internal/cli"
	"github.com/quorate/quorate/cmd/internal/settings"
)

func checkReadyCommand(s *settings.Settings, o *options) *cobra.Command {
	return &cobra.Command{
		Use: "check-ready", Short: "Check whether the agent on this machine is ready", Args: cobra.NoArgs,
		Long: "check-ready queries /readyz on admin_addr. It is for Docker's health checks, because the image\n" +
			"has no curl.\n\n" +
			"Exit codes: 0 the agent is ready, 1 it is not.",
		RunE: func(*cobra.Command, []string) error {
			if err := s.Load(); err != nil {
				return cli.Fail(cli.Usage, err, whatToDo)
			}
			if o.AdminAddr == "" {
				return cli.Usagef("admin_addr is empty, so the agent has no /readyz")
			}
			if err := checkReady(o.AdminAddr); err != nil {
				return cli.Fail(cli.No, err, "")
			}
			return nil
		},
	}
}

func checkReady(address string) error {
	if address[0] == ':' {
		address = "127.0.0.1" + address
	}
	withoutProxy := http.Client{Transport: &http.Transport{DisableKeepAlives: true}, Timeout: 20 * time.Second}
	response, err := withoutProxy.Get("http://" + address + "/readyz")
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		reason, _ := io.ReadAll(io.LimitReader(response.Body, 1024)) // on error, the status alone is enough
		return fmt.Errorf("%s: %s", response.Status, reason)
	}
	return nil
}
