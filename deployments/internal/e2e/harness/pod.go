package harness

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"
)

// Pod is the part of a pod's spec with which a test can run its first container as a plain process.
type Pod struct {
	Containers []Container
	Volumes    []Volume
}

// Container is a container of a Pod.
type Container struct {
	Command, Args []string
	Env           []struct{ Name, Value string }
	VolumeMounts  []struct {
		Name      string
		MountPath string `yaml:"mountPath"`
	} `yaml:"volumeMounts"`
}

// Volume is a volume of a Pod, or one source of a projected volume.
type Volume struct {
	Name      string
	Secret    *volumeSource
	ConfigMap *volumeSource `yaml:"configMap"`
	Projected struct{ Sources []Volume }
}

type volumeSource struct {
	Name       string
	SecretName string `yaml:"secretName"`
	Items      []volumeItem
}

type volumeItem struct{ Key, Path string }

// Workload returns the pod and the replicas of the first object of a kind among manifests, such as Helm prints.
func Workload(t *testing.T, manifests, kind string) (pod Pod, replicas int) {
	t.Helper()
	for d := yaml.NewDecoder(strings.NewReader(manifests)); ; {
		var object struct {
			Kind string
			Spec struct {
				Replicas int
				Template struct{ Spec Pod }
			}
		}
		if err := d.Decode(&object); err != nil {
			t.Fatalf("find a %s: %v", kind, err)
		}
		if object.Kind == kind {
			return object.Spec.Template.Spec, object.Spec.Replicas
		}
	}
}

// Local returns the command and the variables of the pod with a name, with its volumes in temporary directories.
//
// objects has a directory for each Secret and ConfigMap. The volumes link to their files, so that the process sees
// changes, as under a kubelet. hosts are pairs of an address that the pod names and the local one that replaces it.
func (p Pod) Local(t *testing.T, name, objects string, hosts ...string) (command, env []string) {
	t.Helper()
	c := p.Containers[0]
	var paths []string
	for _, m := range c.VolumeMounts {
		dir := t.TempDir()
		if i := slices.IndexFunc(p.Volumes, func(v Volume) bool { return v.Name == m.Name }); i >= 0 {
			p.Volumes[i].link(t, objects, dir)
		}
		paths = append(paths, "="+m.MountPath, "="+dir)
	}
	local := strings.NewReplacer(slices.Concat(hosts, paths)...)
	expand := func(text string) string { return local.Replace(strings.ReplaceAll(text, "$(QUORATE_NODE)", name)) }
	for _, v := range c.Env {
		if v.Name == "QUORATE_NODE" { // from the pod's name
			v.Value = name
		}
		env = append(env, expand(v.Name+"="+v.Value))
	}
	command = []string{Binary(t, c.Command[0])}
	for _, arg := range slices.Concat(c.Command[1:], c.Args) {
		command = append(command, expand(arg))
	}
	return command, env
}

// link links the files of the volume into dir. Like a kubelet, it fails if one is missing.
func (v Volume) link(t *testing.T, objects, dir string) {
	t.Helper()
	for _, source := range v.Projected.Sources {
		source.link(t, objects, dir)
	}
	source := cmp.Or(v.Secret, v.ConfigMap)
	if source == nil {
		return
	}
	object := filepath.Join(objects, cmp.Or(source.SecretName, source.Name))
	items := source.Items
	if len(items) == 0 {
		files, err := os.ReadDir(object)
		Must(t, err)
		for _, f := range files {
			items = append(items, volumeItem{f.Name(), f.Name()})
		}
	}
	for _, item := range items {
		file := filepath.Join(object, item.Key)
		_, err := os.Stat(file)
		Must(t, err)
		Must(t, os.Symlink(file, filepath.Join(dir, item.Path)))
	}
}
