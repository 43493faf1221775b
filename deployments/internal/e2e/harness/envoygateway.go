package harness

import "strings"

// EnvoyGatewayEnv returns the variables that Envoy Gateway 1.10.1 gives the container of envoyproxy/ratelimit, except
// for REDIS_URL. It mounts the Secret envoy-rate-limit at /certs.
func EnvoyGatewayEnv() []string {
	return strings.Fields(`
		RUNTIME_ROOT=/data RUNTIME_SUBDIRECTORY=ratelimit RUNTIME_IGNOREDOTFILES=true RUNTIME_WATCH_ROOT=false
		LOG_LEVEL=info USE_STATSD=false FORCE_START_WITHOUT_INITIAL_CONFIG=true REDIS_SOCKET_TYPE=tcp
		CONFIG_TYPE=GRPC_XDS_SOTW CONFIG_GRPC_XDS_SERVER_URL=envoy-gateway:18001 CONFIG_GRPC_XDS_NODE_ID=envoy-ratelimit
		GRPC_SERVER_USE_TLS=true GRPC_SERVER_TLS_CERT=/certs/tls.crt GRPC_SERVER_TLS_KEY=/certs/tls.key
		GRPC_CLIENT_TLS_CACERT=/certs/ca.crt GRPC_CLIENT_TLS_SAN=*.envoy-gateway-system
		CONFIG_GRPC_XDS_SERVER_USE_TLS=true CONFIG_GRPC_XDS_CLIENT_TLS_CERT=/certs/tls.crt
		CONFIG_GRPC_XDS_CLIENT_TLS_KEY=/certs/tls.key CONFIG_GRPC_XDS_SERVER_TLS_CACERT=/certs/ca.crt
		USE_PROMETHEUS=true PROMETHEUS_ADDR=:19001 PROMETHEUS_MAPPER_YAML=/etc/statsd-exporter/conf.yaml`)
}
