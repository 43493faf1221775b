package main

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"time"

	"golang.org/x/crypto/x509roots/fallback/bundle"
)

const (
	// repository is where images are published.
	repository = "ghcr.io/quorate/quorate"
	// nobody is the user of the processes in a container. Images without a distribution usually have it.
	nobody = 65532
)

// image returns a container image as `docker save` writes it: docker, podman, containerd and crane read
// that. The binaries are static, so there is nothing else in it but what they look for: the CAs that a
// Redis in a cloud has, time zones, and folders that the user can write to.
func (r release) image(p platform) ([]byte, error) {
	files := tree{
		"etc/passwd":                        {text: fmt.Appendf(nil, "root:x:0:0::/:\nquorate:x:%d:%d::/var/lib/quorate:\n", nobody, nobody)},
		"etc/group":                         {text: fmt.Appendf(nil, "root:x:0:\nquorate:x:%d:\n", nobody)},
		"etc/ssl/certs/ca-certificates.crt": {text: authorities()},
		"var/lib/quorate":                   {mode: 0o700, owner: nobody},
		"tmp":                               {mode: 0o1777},
	}
	if err := p.install(files, "quorate-coordinator", "quorate-agent", "quoratectl", "quorate-dev"); err != nil {
		return nil, err
	}
	if r.zones != "" {
		if err := addZones(files, r.zones); err != nil {
			return nil, err
		}
	}
	layer, err := r.tar(files)
	if err != nil {
		return nil, err
	}
	config, err := json.Marshal(map[string]any{
		"os": p.os, "architecture": p.arch, "created": r.date.Format(time.RFC3339),
		"config": map[string]any{
			"User": fmt.Sprintf("%d:%d", nobody, nobody), "WorkingDir": "/var/lib/quorate",
			"Env": []string{"PATH=/usr/bin"}, "Cmd": []string{"quoratectl", "--help"},
			"Labels": map[string]string{
				"org.opencontainers.image.source":   "https://github.com/quorate/quorate",
				"org.opencontainers.image.version":  r.version,
				"org.opencontainers.image.licenses": "Apache-2.0",
			},
		},
		"rootfs": map[string]any{"type": "layers", "diff_ids": []string{fmt.Sprintf("sha256:%x", sha256.Sum256(layer))}},
	})
	if err != nil {
		return nil, err
	}
	manifest, err := json.Marshal([]any{map[string]any{
		"Config": "config.json", "RepoTags": []string{repository + ":" + r.version, repository + ":latest"}, "Layers": []string{"layer.tar.gz"},
	}})
	if err != nil {
		return nil, err
	}
	if layer, err = compress(layer); err != nil {
		return nil, err
	}
	return r.tar(tree{"manifest.json": {text: manifest}, "config.json": {text: config}, "layer.tar.gz": {text: layer}})
}

// authorities returns the CAs that browsers trust. It leaves out those that are trusted only for older
// certificates, because a file cannot say that.
func authorities() []byte {
	var all bytes.Buffer
	for root := range bundle.Roots() {
		if root.Constraint == nil {
			_ = pem.Encode(&all, &pem.Block{Type: "CERTIFICATE", Bytes: root.Certificate}) // a buffer takes everything
		}
	}
	return all.Bytes()
}
