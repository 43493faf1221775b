# kubectl and helm for the commands of docs/envoy-gateway.md, without Kubernetes. clusters/CONTEXT has a directory for
# each Secret, a file RELEASE.yaml for each release, and a script POD.sh that runs a command in that pod.
set -eu

kubectl() {
  [ "$1 $2 $3" = "--namespace envoy-gateway-system --context" ]
  local cluster=clusters/$4 flag source
  shift 4
  case "$1 $2" in
  "create secret")
    mkdir "$cluster/$4"
    for flag in "${@:5}"; do
      source=${flag#--from-file=}
      case $source in
      *=*) cp "${source#*=}" "$cluster/$4/${source%%=*}" ;;
      *) find "$source" -type f -exec cp {} "$cluster/$4" ';' ;;
      esac
    done
    ;;
  "get secret") cat "$cluster/$3/$(cut -d '"' -f 2 <<<"$5")" ;;
  "apply -f") cp "$3" "$cluster" ;;
  "exec "*) bash "$cluster/$2.sh" "${@:4}" ;;
  *) return 1 ;;
  esac
}

helm() {
  [ "$4 $6 $7" = "--kube-context -n envoy-gateway-system" ]
  if [[ $* == *" --set config.envoyGateway.rateLimit.backend.type=Redis "*.backend.redis.url=* ]]; then
    touch "clusters/$5/backend"
    return
  fi
  # Without a backend, Envoy Gateway serves no rules, and cannot start with our values.
  [ -e "clusters/$5/backend" ] || { echo "rateLimit.backend is not set in $5" >&2; return 1; }
  case $1 in
  install) command helm template "$2" "$3" "${@:6}" >"clusters/$5/$2.yaml" ;;
  upgrade) cp "${@: -1}" "clusters/$5/$2.yaml" ;; # Envoy Gateway's chart, of which the test needs only the values
  esac
}
