# shellcheck shell=bash disable=SC2029,SC2032,SC2033 # ssh is a function here
# The reader's machines, for Terminal. It runs as root of private namespaces, with $clone set.
# A machine is a network namespace with its own copy of the Debian package's directories, under ./NAME/.
export clone machines=$PWD HOME=$PWD TMPDIR=$PWD PATH=$PWD/programs:$clone/bin:$PATH:/usr/sbin:/sbin
export package_directories="/etc/vigil /etc/default /var/lib/vigil /var/lib/vigil-backup /var/log/vigil"
unset REDISCLI_AUTH
mkdir programs
ln -s "$clone/bin" bin
ln -s "$clone/bin/launch" programs/vigil

# Each of these becomes a directory of links to its former entries, so that we can add some.
mount -t tmpfs none /run
for directory in /etc /var/lib /var/log; do
  mkdir -p "/run/host$directory" "/run/links$directory"
  mount --rbind "$directory" "/run/host$directory"
  find "/run/host$directory" -mindepth 1 -maxdepth 1 ! -name 'vigil*' ! -name default ! -name hosts \
    -exec ln -s -t "/run/links$directory" {} +
  mount --bind "/run/links$directory" "$directory"
done
ln -s /usr /run/host/usr
for directory in $package_directories; do mkdir "$directory"; done
echo "127.0.0.1 localhost $(hostname)" > /etc/hosts
ip link set lo up
ip link add switch up address 02:00:00:00:00:01 type bridge
ip address add 198.18.1.254/24 dev switch

# machine NAME...: new machines, at 198.18.1.1 and the following addresses, with the package installed.
machine() {
  local name address directory
  for name; do
    address=198.18.1.$(wc -l < /etc/hosts)
    echo "$address $name" >> /etc/hosts
    ip netns add "$name"
    ip link add "to-$name" master switch up type veth peer name eth0 netns "$name"
    ip -n "$name" address add "$address/24" dev eth0
    ip -n "$name" link set eth0 up
    ip -n "$name" link set lo up
    for directory in $package_directories; do mkdir -p "$machines/$name$directory"; done
    sed 's,^dir .*,dir /var/lib/vigil,; s,^logfile .*,logfile /var/log/vigil/vigil.log,' \
      "$clone/packaging/conf/vigil.conf" > "$machines/$name/etc/vigil/vigil.conf"
    cp "$clone/packaging/conf/backup.env" "$machines/$name/etc/default/vigil-backup"
  done
}

# configure NAME... < LINES: appends to their vigil.conf.
configure() {
  local name lines
  lines=$(cat)
  for name; do echo "$lines" >> "$machines/$name/etc/vigil/vigil.conf"; done
}

start() { local name; for name; do ssh "$name" systemctl start --no-block vigil-server; done; }
crash() { local name; for name; do ssh "$name" end_service KILL vigil-server; done; }
destroy() { local name; crash "$@"; for name; do find "$machines/$name/var/lib/vigil" -mindepth 1 -delete; done; }

# drop NAME MATCH: that machine loses the incoming packets that match, in the syntax of nft, until it is healed.
drop() { ssh "$1" "nft 'table ip fault { chain in { type filter hook input priority 0; $2 drop; }; }'"; }
heal() { local name; for name; do ssh "$name" nft delete table ip fault; done; }

# lead NAME: makes that node its group's primary, as the examples assume.
lead() {
  local primary
  until [ "$(redis-cli -h "$1" role | head -1)" = master ]; do
    primary=$(redis-cli -h "$1" role | sed -n 2p)
    redis-cli -h "$primary" failover to "$1" 6379
    sleep 1
  done
  vigil status -h "$1" --wait 100
}

# ---- stand-ins for the reader's programs

ssh() {
  local home=$machines/$1 network=/run/netns/$1
  shift
  # shellcheck disable=SC2016 # the inner shell expands these
  env -u REDISCLI_AUTH HOME="$home" nsenter --net="$network" unshare --mount bash -c \
    'cd; for each in $package_directories; do mount --bind "$HOME$each" "$each"; done; eval "$0"' "$*"
}

scp() { local target=${!#}; cp -a "${@:1:$#-1}" "$machines/${target%:}"; }

sudo() { if [ "$1" = -u ]; then shift 2; fi; "$@"; }

# Runs the unit's own command line. It waits until the server listens, where systemd waits until it is ready.
systemctl() {
  local unit=${!#}
  case $1 in stop | restart | disable) end_service TERM "$unit" ;; esac
  case $1 in start | restart | enable) ;; *) return ;; esac
  (
    cd /var/lib/vigil || exit
    while read -r setting; do export "${setting?}"; done < <(grep -s '^[A-Z]' "/etc/default/$unit")
    export JAVA_TOOL_OPTIONS=-XX:TieredStopAtLevel=1 # these processes are idle, and many
    eval "exec $(sed -n 's,--supervised systemd,,; s,/var/cache/vigil-backup,~,; s,^ExecStart=/opt/vigil/bin/,,p' \
      "$clone/packaging/service/$unit.service")"
  ) < /dev/null >> "/var/log/vigil/$unit.log" 2>&1 &
  echo $! > ~/"$unit.pid"
  if [ "$unit" = vigil-server ] && [[ $* != *--no-block* ]]; then
    until ss -Hltn | grep -q .; do kill -0 $! && sleep 0.2 || return; done
  fi
}

end_service() {
  local pid
  [ -e ~/"$2.pid" ] || return 0
  pid=$(< ~/"$2.pid")
  rm ~/"$2.pid"
  kill "-$1" "$pid" 2> /dev/null
  while grep -qs '^State:.[^Z]' "/proc/$pid"/task/*/status; do sleep 0.1; done
}

# Replies look as they do on a terminal, unless they go to a pipe or a file.
vigil-cli() {
  if [ /dev/stdout -ef "$machines/screen" ]; then set -- --no-raw "$@"; fi
  "$clone/bin/vigil-cli" "$@"
}
bin/vigil-cli() { vigil-cli "$@"; }

export -f sudo systemctl end_service vigil-cli
