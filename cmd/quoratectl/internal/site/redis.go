package site

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// defaultRedis is used for a single-host region that specifies no Redis.
const defaultRedis = "redis://127.0.0.1:6379"

var (
	redisURL = regexp.MustCompile(`^(embedded$|(rediss?(\+sentinel|\+cluster)?|unix)://.)`)
	// hostLocalRedis matches a Redis that agents on two hosts cannot share.
	hostLocalRedis = regexp.MustCompile(`^(embedded|unix:|\w+://(localhost|127\.[\d.]+|\[::1\])([:/?]|$))`)
)

// redisPasswordFile is the name of the password in an agent's directory.
const redisPasswordFile = "redis-password"

// addRedis gives each agent the Redis of its region.
func (s *Site) addRedis(specs []string) error {
	urls, err := s.parseRedis(specs)
	if err != nil {
		return err
	}
	for i := range s.Agents {
		s.Agents[i].Redis = redisOf(urls, s.Agents[i].Region)
	}
	return s.checkAllRedis()
}

func redisOf(urls map[string]string, region string) string { return cmp.Or(urls[region], defaultRedis) }

// parseRedis returns the URLs of the flag --redis, by region.
func (s *Site) parseRedis(specs []string) (map[string]string, error) {
	urls := map[string]string{}
	for _, spec := range specs {
		region, address, _ := strings.Cut(spec, "=")
		switch {
		case strings.Contains(spec, "@") || strings.Contains(spec, "password="):
			return nil, errors.New("--redis: omit the user and password; see docs/redis.md#authentication")
		case !redisURL.MatchString(address):
			return nil, errors.New("--redis: expected REGION=URL, like us=redis://redis-us.example.com:6379")
		case !slices.Contains(s.Regions, region):
			return nil, fmt.Errorf("--redis %s=…: --agents has no such region, only %s", region,
				strings.Join(s.Regions, ", "))
		case urls[region] != "":
			return nil, fmt.Errorf("--redis: region %s is specified twice, but can have only one Redis", region)
		}
		urls[region] = address
	}
	return urls, nil
}

func (s *Site) checkAllRedis() error {
	for i, a := range s.Agents {
		for _, earlier := range s.Agents[:i] {
			if err := s.checkRedis(earlier, a); err != nil {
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

// HasRedisPassword reports whether a new agent gets a password for its Redis. On one machine, a trial needs none.
func (s *Site) HasRedisPassword(a Agent) bool { return !s.Local && a.Redis != "embedded" }

func newRedisPassword() []byte { return []byte(rand.Text() + rand.Text() + "\n") }

// redisConfigOf returns the path of the lines for the redis.conf of a region.
func redisConfigOf(region string) string {
	return path.Join(RedisFolder, url.PathEscape(region)+".conf")
}

// addRedisFiles writes the lines for redis.conf for the regions of some agents, unless they exist.
func (b *builder) addRedisFiles(agents []Agent) {
	for _, a := range agents {
		name := redisConfigOf(a.Region)
		_, exists := b.files[name]
		password, hasPassword := b.files[path.Join(a.Folder(), redisPasswordFile)]
		if exists || !hasPassword {
			continue
		}
		text := b.execute("redis.conf", "", map[string]any{
			"Region": a.Region, "IsHostLocal": hostLocalRedis.MatchString(a.Redis),
			"Password": strconv.Quote(strings.TrimSpace(string(password.Text))),
		})
		b.add(RedisFolder, path.Base(name), text, secretMode)
	}
}
