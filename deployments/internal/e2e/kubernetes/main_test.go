//go:build kubernetes

// Package kubernetes plays docs/kubernetes.md on a real cluster, under load. It needs kubectl, curl and Helm 4.
// With kind:
//
//	kind create cluster --kubeconfig /tmp/kind.yaml
//	make release
//	kind load image-archive bin/release/*_image.tar
//	make test-kubernetes TEST_KUBECONFIG=/tmp/kind.yaml IMAGE=ghcr.io/quorate/quorate:VERSION
//
// VERSION is in the archive's name. The upgrade also needs PREVIOUS_IMAGE, built from the commit
// harness.PreviousRelease.
//
// Each scenario installs quorate in a new namespace, changes nothing outside it, and deletes it. To run only one, add
// KUBERNETES_FLAGS='-run /recover'. A failure of CoreDNS would hit the whole cluster, so package install tests that.
package kubernetes

import (
	"flag"
	"testing"

	"github.com/quorate/quorate/deployments/internal/e2e/harness"
)

var (
	kubeconfig    = flag.String("kubeconfig", "", "absolute path of a kubeconfig whose only context is the test cluster")
	image         = flag.String("image", "", "the image of the working tree")
	previousImage = flag.String("previous-image", "", "the image of commit "+harness.PreviousRelease)
	envoyImage    = flag.String("envoy-image", "envoyproxy/envoy:v1.40.0", "an image with Envoy")
)

func TestMain(m *testing.M) {
	harness.RunIn(m, ".")
}

func TestKubernetes(t *testing.T) {
	if *kubeconfig == "" || *image == "" {
		t.Fatal("name a test cluster and an image: make test-kubernetes TEST_KUBECONFIG=FILE IMAGE=NAME")
	}
	for _, scenario := range []struct {
		name string
		play func(*namespace)
	}{
		{"upgrade", upgradeAndRollBack},
		{"checks", stopHarmfulUpgrades},
		{"agents", scaleAgents},
		{"recover", recoverTheQuorum},
		{"restore", restoreWithTLSSecrets},
		{"grow", growAndShrink},
		{"first-sync", passTheFirstSync},
	} {
		t.Run(scenario.name, func(t *testing.T) {
			t.Parallel()
			scenario.play(newNamespace(t))
		})
	}
}
