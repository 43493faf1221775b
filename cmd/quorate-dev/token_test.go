package main

import (
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/quorate/quorate/deployments/quoratetest"
)

func TestUnauthorizedSettlementNamesTheDevToken(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "shop.yaml", allKinds)
	agent := start(t, dir, "shop.yaml").firstAgent(t)
	resp, err := http.Post(agent+"/v1/settle?domain=shop&address=a&estimate=1&actual=0", "", nil)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	if want := "quorate-dev's token is `" + quoratetest.ClientToken + "`"; !strings.Contains(string(body), want) {
		t.Errorf("have %s, want %s", body, want)
	}
}
