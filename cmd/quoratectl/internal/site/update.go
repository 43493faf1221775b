package site

import (
	"bytes"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Update is the change of a directory that init has written before.
type Update struct {
	// Write has the new and changed files by path, and Remove the files of replaced machines.
	Write  map[string]File
	Remove []string

	site   *Site
	before map[string]File
	// regions are the regions before the update.
	regions []string
	// added and retired are the processes that join and leave.
	added, retired processes
	// successors has the node that replaces each retired one.
	successors map[string]string
	// restarts are the machines whose processes must read their settings again.
	restarts processes
	// renewedForOthers are the renewed certificates that no machine uses, by path.
	renewedForOthers []string
}

type processes struct {
	coordinators []Coordinator
	agents       []Agent
}

// updater computes an Update.
type updater struct {
	*builder
	*Update
}

// NewUpdate computes what a request changes in an existing directory. It never changes the CA or a secret.
func NewUpdate(r Request) (*Update, error) {
	b, err := load(r.Dir)
	if err != nil {
		return nil, err
	}
	if time.Now().After(b.ca.Expires) {
		return nil, fmt.Errorf("the CA expired on %s; see docs/security.md#replace-the-ca",
			b.ca.Expires.Format(time.DateOnly))
	}
	if r.TrustDomain != "" && r.TrustDomain != b.ca.Domain ||
		r.Operator != "" && !b.hasCertificate("operator/"+r.Operator) {
		return nil, errors.New("it has another --trust-domain or --operator; for a new cluster choose another --dir, " +
			"and for a new operator use quoratectl certs issue")
	}
	b.APINames = r.APINames
	b.WebhookURL = r.WebhookURL
	b.TrustedProxies = r.TrustedProxies
	if err := errors.Join(b.checkBilling(), b.checkTrustedProxies()); err != nil {
		return nil, err
	}
	u := updater{b, &Update{
		site: b.Site, before: maps.Clone(b.files), regions: b.Regions, successors: map[string]string{},
	}}
	u.setSharedSettings()
	if err := u.changeMachines(r); err != nil {
		return nil, err
	}
	if err := u.renewCertificates(r.Renew); err != nil {
		return nil, err
	}
	if err := errors.Join(b.problems...); err != nil {
		return nil, err
	}
	u.compare()
	return u.Update, nil
}

// changeMachines replaces and adds machines, and then tells the others of them.
func (u updater) changeMachines(r Request) error {
	for _, spec := range r.Replace {
		if err := u.replace(spec); err != nil {
			return fmt.Errorf("--replace %s: %w", spec, err)
		}
	}
	if err := errors.Join(u.addNewCoordinators(r.Coordinators), u.addNewAgents(r.Agents, r.Redis)); err != nil {
		return err
	}
	if len(u.added.coordinators)+len(u.added.agents) > 0 {
		if err := errors.Join(u.checkLocal(), u.checkPorts(), u.checkAllRedis()); err != nil {
			return err
		}
	}
	u.spreadMembers()
	u.addRedisFiles(u.added.agents)
	u.addPrometheusFiles()
	return nil
}

// edit changes one setting in a file, and reports whether that had another value.
func (b *builder) edit(dir, name, key string, value any) (isChanged bool) {
	f := b.files[path.Join(dir, name)]
	old := settings(f.Text)
	next := old.with(key, value)
	b.add(dir, name, []byte(next), f.Mode)
	return next != old
}

// setSharedSettings applies the flags whose settings must be the same on all machines.
func (u updater) setSharedSettings() {
	for _, a := range u.Agents {
		if len(u.TrustedProxies) > 0 && u.edit(a.Folder(), agentFile, "trusted_proxies", u.TrustedProxies) {
			u.restarts.agents = append(u.restarts.agents, a)
		}
	}
	for _, c := range u.Coordinators {
		if u.WebhookURL == "" || !u.edit(c.Folder(), coordinatorFile, "webhook_url", u.WebhookURL) {
			continue
		}
		if _, isSet := u.settingsIn(c.Folder(), coordinatorFile).text("webhook_secret_file"); !isSet {
			u.edit(c.Folder(), coordinatorFile, "webhook_secret_file", path.Join(u.ConfigDir(c.Machine), "webhook.secret"))
		}
		u.restarts.coordinators = append(u.restarts.coordinators, c)
	}
}

var endpointsLine = regexp.MustCompile(`(?m)^export QUORATE_ENDPOINTS=.*$`)

// spreadMembers writes the coordinators and regions into all settings. A running process needs neither, because it
// learns them from the cluster. But its next start may, and a disaster recovery needs the same lists on all nodes.
func (u updater) spreadMembers() {
	if len(u.added.coordinators) > 0 || u.hasLostANode() {
		for _, c := range u.Coordinators {
			u.edit(c.Folder(), coordinatorFile, "initial_cluster", u.InitialCluster())
		}
		for _, a := range u.Agents {
			u.edit(a.Folder(), agentFile, "coordinators", u.Endpoints())
		}
		if ctl, ok := u.files[path.Join(OperatorFolder, "ctl")]; ok {
			line := "export QUORATE_ENDPOINTS='" + strings.Join(u.Endpoints(), ",") + "'"
			u.add(OperatorFolder, "ctl", endpointsLine.ReplaceAllLiteral(ctl.Text, []byte(line)), ctl.Mode)
		}
	}
	for _, c := range u.Coordinators {
		weights := map[string]int64{}
		old, _, _ := u.settingsIn(c.Folder(), coordinatorFile).find("regions")
		if old == nil || old.Decode(&weights) != nil {
			continue // the operator keeps the regions in another way
		}
		for _, region := range u.newRegions() {
			weights[region] = max(1, weights[region])
		}
		u.edit(c.Folder(), coordinatorFile, "regions", weights)
	}
}

// hasLostANode reports whether the settings list a node whose directory the operator has deleted.
func (u updater) hasLostANode() bool {
	list, _ := u.settingsIn(u.Coordinators[0].Folder(), coordinatorFile).text("initial_cluster")
	for member := range strings.SplitSeq(list, ",") {
		node, _, _ := strings.Cut(strings.TrimSpace(member), "=")
		if node != "" && !slices.ContainsFunc(u.Coordinators, func(c Coordinator) bool { return c.Node == node }) {
			return true
		}
	}
	return false
}

func (u *Update) newRegions() []string {
	return slices.DeleteFunc(slices.Clone(u.site.Regions), func(r string) bool { return slices.Contains(u.regions, r) })
}

// compare fills in Write and Remove.
func (u updater) compare() {
	u.Write = map[string]File{}
	for name, f := range u.files {
		if old, existed := u.before[name]; !existed || !bytes.Equal(old.Text, f.Text) {
			u.Write[name] = f
		}
	}
	for _, name := range slices.Sorted(maps.Keys(u.before)) {
		if _, isKept := u.files[name]; !isKept {
			u.Remove = append(u.Remove, name)
		}
	}
}
