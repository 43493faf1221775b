package main

import "os"

// archived says which file of the repository the archive has beside the binaries, under which name.
var archived = map[string]string{
	"LICENSE":             "LICENSE",
	"README.txt":          "deployments/pack/readme.txt",
	"coordinator.yaml":    "deployments/coordinator.yaml",
	"agent.yaml":          "deployments/agent.yaml",
	"agent-sentinel.yaml": "deployments/agent-sentinel.yaml",
	"agent-cluster.yaml":  "deployments/agent-cluster.yaml",
	"redis-users.acl":     "deployments/redis-users.acl",
	"rules/api.yaml":      "deployments/rules/api.yaml",
}

// archive returns all binaries in one folder, with what a first start needs.
func (r release) archive(name string, p platform) ([]byte, error) {
	files := tree{}
	for path, source := range archived {
		text, err := os.ReadFile(source)
		if err != nil {
			return nil, err
		}
		files[name+"/"+path] = entry{text: text}
	}
	for binary, text := range p.binaries {
		files[name+"/"+binary] = entry{mode: 0o755, text: text}
	}
	return r.gzip(files)
}
