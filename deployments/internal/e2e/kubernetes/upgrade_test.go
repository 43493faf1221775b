//go:build kubernetes

package kubernetes

import (
	"strings"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

const quoratePods = "quorate-coordinator,quorate-agent"

func upgradeAndRollBack(n *namespace) {
	if *previousImage == "" {
		n.t.Skip("name the image of commit " + harness.PreviousRelease + " in PREVIOUS_IMAGE")
	}
	oldCharts := harness.ReleasedCharts(n.t, harness.PreviousRelease)
	coordinators, agents := n.installations()
	for _, chart := range []installation{coordinators, agents} {
		n.run(chart.secrets)
		// Without a memory limit, the new charts add no GOMEMLIMIT to the pods.
		n.run(strings.Replace(chart.helm, "deployments/helm", oldCharts, 1) +
			"--set resources.limits=null,image=" + *previousImage)
	}
	n.applyRules()
	load := n.startLoad("us")

	n.keepsPods(quoratePods+",redis", func() { // the new charts, whose checks get the old image
		n.run(changeCoordinators)
		n.run(changeAgents)
	})
	n.keepsPods("redis", func() {
		n.run(n.page("Upgrade")[0])
		n.wantImage(*image)
		n.awaitHealth()
		n.await(ctl + "cluster upgrade --dry-run")

		n.run("helm rollback us 1 --wait; helm rollback quorate 1 --wait")
		n.wantImage(*previousImage)
	})
	load.wantBilled()
}

func (n *namespace) wantImage(want string) {
	n.t.Helper()
	for _, have := range n.pods(quoratePods, "(index .spec.containers 0).image") {
		if have != want {
			n.t.Errorf("a pod has the image %s, want %s", have, want)
		}
	}
}

func stopHarmfulUpgrades(n *namespace) {
	const (
		skip  = "--set skipUpgradeCheck=true"
		rules = `--set-file 'rules.shop\.yaml'=`
	)
	coordinators, agents := n.installations()
	n.run(coordinators.secrets + coordinators.helm + rules + "shop.yaml")
	n.run(agents.secrets + agents.helm)
	n.awaitHealth()
	load := n.startLoad("us-headless")

	n.keepsPods(quoratePods, func() {
		n.run("sed s/second/secnd/ shop.yaml >invalid.yaml; sed s/100,/123,/ shop.yaml >valid.yaml")
		n.fails(changeCoordinators+rules+"invalid.yaml", "secnd", skip)
		n.run("kubectl get configmap quorate-rules -o yaml | grep second")
		n.run(changeCoordinators + rules + "valid.yaml")

		wrong := "missing." + n.name + ".svc:7600"
		n.fails(changeAgents+"--set 'coordinators={"+wrong+"}'", wrong, "no coordinator answered", skip)
	})

	n.loseVolumes("quorate-1")
	n.keepsPods(quoratePods, func() {
		n.fails(changeCoordinators+"--set settings.log_level=debug", "cluster replace quorate-1", skip)
		// The missing coordinator holds up neither a repair, a rollback, nor the agents.
		n.run(changeCoordinators + skip)
		n.run("helm rollback quorate 3")
		n.run(changeAgents)
	})
	n.await(ctl + "cluster replace quorate-1")
	n.awaitHealth()
	n.await(ctl + "rules get | grep 123,")
	load.wantBilled()
}

// Argo CD runs the upgrade hooks before anything else of a new release exists, even its Secrets.
func passTheFirstSync(n *namespace) {
	coordinators, agents := n.installations()
	for _, install := range []string{coordinators.helm, agents.helm} {
		render := strings.Replace(install, "helm install", "helm template", 1)
		n.run(render + "--show-only templates/check.yaml | kubectl create -f -")
	}
	n.await("kubectl wait --for condition=Complete job/quorate-check job/us-check")
}
