package site

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// defaultRedis is used for a single-host region that specifies no Redis.
const defaultRedis = "redis://127.0.0.1:6379"

var (
	redisURL = regexp.MustCompile(`^(embedded$|(rediss?(\+sentinel|\+cluster)?|unix)://.)`)
	// hostLocalRedis matches a Redis that agents on two hosts cannot share.
	hostLocalRedis = regexp.MustCompile(`^(embedded|unix:|\w+://(localhost|127\.[\d.]+|\[::1\])([:/?]|$))`)
)

// addRedis gives each agent the Redis of its region.
func (s *Site) addRedis(specs []string) error {
	urls := map[string]string{}
	for _, spec := range specs {
		region, url, _ := strings.Cut(spec, "=")
		switch {
		case strings.Contains(spec, "@") || strings.Contains(spec, "password="):
			return errors.New("--redis: omit the user and password; set them in agent.yaml instead")
		case !redisURL.MatchString(url):
			return errors.New("--redis: expected REGION=URL, like us=redis://redis-us.example.com:6379")
		case !slices.Contains(s.Regions, region):
			return fmt.Errorf("--redis %s=…: --agents has no such region, only %s", region, strings.Join(s.Regions, ", "))
		case urls[region] != "":
			return fmt.Errorf("--redis: region %s is specified twice, but can have only one Redis", region)
		}
		urls[region] = url
	}
	for i := range s.Agents {
		a := &s.Agents[i]
		a.Redis = urls[a.Region]
		if a.Redis == "" {
			a.Redis = defaultRedis
		}
		for _, earlier := range s.Agents[:i] {
			if err := s.checkRedis(earlier, *a); err != nil {
				return err
			}
		}
	}
	return nil
}

// checkRedis checks that two agents share a Redis if and only if they are in the same region.
func (s *Site) checkRedis(a, b Agent) error {
	sameHost := s.Local || a.Host == b.Host
	shared := a.Redis == b.Redis && a.Redis != "embedded" && (sameHost || !hostLocalRedis.MatchString(a.Redis))
	switch {
	case a.Region == b.Region && !shared:
		return fmt.Errorf("the agents of %s need one Redis that all of them can reach; specify it with --redis %[1]s=URL",
			a.Region)
	case a.Region != b.Region && shared:
		return fmt.Errorf("%s and %s would share a Redis, but each region needs its own; specify it with --redis %[2]s=URL",
			a.Region, b.Region)
	}
	return nil
}
