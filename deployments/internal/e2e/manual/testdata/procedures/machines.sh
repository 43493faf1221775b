# Stand-ins for the machines of docs/install.md, and for the tools that reach them. Nothing leaves this computer.
#
# The machine NAME.example.com is a loopback address and the directory machines/NAME. That has etc for /etc/quorate and
# data for /var/lib/quorate, and the files log, pid and status (the exit code) of the machine's only service.
# The test sets $network and $first_address, and $first_page for install.sh.

machines=$PWD/machines
declare -A addresses
resolve= # a sed script that replaces host names by addresses
for name in c{1..6} {us,eu,ap}-{1,2} sa-1 redis-{us,eu,ap,sa}; do
  addresses[$name]=$network.$((first_address + ${#addresses[@]}))
  resolve+="s/$name\.example\.com/${addresses[$name]}/g;"
  mkdir -p "$machines/$name"/{etc,data}
done

# on NAME COMMAND... runs a command on a machine, without the operator's variables.
on() (
  machine=$1
  cd "$machines/$machine" || exit
  unset "${!QUORATE_@}"
  "${@:2}"
)

# machine_of root@NAME.example.com[:PATH] prints NAME.
machine_of() {
  local host=${1#root@}
  echo "${host%%.example.com*}"
}

# A machine's files have addresses in place of host names, so ssh adapts its command too.
ssh() { on "$(machine_of "$1")" eval "$(sed -E "$resolve" <<<"${*:2}")"; }

# scp also adapts the settings that it copies to the machine's address and directories.
scp() {
  local target=${!#}
  local name=$(machine_of "$target")
  cp "${@:1:$#-1}" "$machines/$name/${target#*:}"
  sed -i -E -e "s/_addr: \"(127\.0\.0\.1)?:/_addr: \"${addresses[$name]}:/" -e "/^admin_hosts/,/^\$/!{$resolve}" \
    -e 's|/etc/quorate|./etc|; s|/var/lib/quorate|./data|' "$machines/$name"/etc/*.yaml
}

chown() { test "$1 $2" = '-R quorate' && test -d "$3"; }
runuser() { test "$1 $2 $3" = '-u quorate --' && "${@:4}"; }

systemctl() {
  local unit=${!#}
  if [[ $* = 'restart redis-server' ]]; then
    stop_service && start_service redis-server etc/redis.conf --bind "${addresses[$machine]}" --save ''
    return
  fi
  local config=etc/${unit#quorate-}.yaml
  test -f "$config" || fail "$machine does not run $unit"
  case ${*:1:$#-1} in
    start | 'enable --now') start_service "$unit" --config "$config" ;;
    stop | 'disable --now') stop_service ;;
    restart) stop_service && start_service "$unit" --config "$config" ;;
    *) fail "no stand-in for systemctl $*" ;;
  esac
}

# curl connects to the machine that the URL names, which must be its last argument.
curl() {
  local url=${!#}
  local host=${url#*://}
  local name=${host%%[.:]*}
  if [[ $name = localhost ]]; then name=$machine; fi
  command curl --noproxy '*' --connect-to "::${addresses[$name]:?}:" "$@"
}

quoratectl() {
  local args=("$@") i
  for i in "${!args[@]}"; do
    if [[ ${args[i]} = --endpoints ]]; then args[i + 1]=$(sed "$resolve" <<<"${args[i + 1]}"); fi
  done
  if [[ $1 = init ]]; then
    command quoratectl "$@" >printed-steps && cat printed-steps
  else
    QUORATE_ENDPOINTS=$(sed "$resolve" <<<"$QUORATE_ENDPOINTS") command quoratectl "${args[@]}"
  fi
}

# follow_steps runs the commands that init has printed last, but for its final doctor.
follow_steps() {
  eval "$(grep '^export QUORATE_ENDPOINTS=' cluster/operator/ctl)"
  eval "$(sed -nE '/ctl doctor$|^  curl /d; s|cluster/operator/ctl|quoratectl|; s|/etc/quorate|./etc|g; s/^  //p' printed-steps)"
}

journalctl() { cat log; }

start_redis() { ssh "root@redis-$1.example.com" 'cat >>./etc/redis.conf && systemctl restart redis-server' <"cluster/redis/$1.conf"; }

fail() {
  echo "$*" >&2
  exit 1
}

# check_services fails if a service has exited by itself, unless its machine has the file removed.
check_services() {
  local dir
  for dir in "$machines"/*; do
    if [[ -s $dir/pid && -s $dir/status && ! -e $dir/removed ]]; then fail "${dir##*/} has exited"; fi
  done
}

# The following functions run on a machine.

is_running() { [[ -s pid && ! -s status ]]; }

start_service() {
  if is_running; then return 0; fi
  rm -f pid status ready
  QUORATE_REDIS_TIMEOUT=3s QUORATE_DRAIN_DELAY=100ms bash -c '"$@" & echo $! >pid; wait $!; echo $? >status' service "$@" >>log 2>&1 &
  until [[ -s pid ]]; do sleep 0.02; done
}

# end_service SIGNAL removes the pid file first, so that the background load expects no more answers.
end_service() {
  is_running || return 0
  local pid=$(<pid)
  rm pid
  kill "-$1" "$pid" || true # it may just have exited
  until [[ -s status ]]; do sleep 0.05; done
}

stop_service() {
  is_running || return 0
  end_service TERM
  [[ $(<status) = 0 || -e removed ]] || fail "$machine exited with $(<status)"
}

crash() { end_service KILL; }
hang() { kill -STOP "$(<pid)"; }

lose_disk() {
  crash
  rm -r data
  mkdir data
}

shut_down() {
  local status=$? name
  touch stop-load
  for name in "${!addresses[@]}"; do on "$name" crash & done
  wait
  if [[ $status != 0 ]]; then tail -n 8 "$machines"/*/log awaited; fi
}
trap shut_down EXIT
trap 'exit 1' INT
