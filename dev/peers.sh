# shellcheck shell=bash
# Finds or installs what dev/packages lists; to be sourced by bash from the root of the clone.

packages=$PWD/.build/packages
export PATH=$PATH:/usr/sbin:/sbin NODE_PATH=$packages/node_modules
# npm takes no version published later, which pins the indirect dependencies. Raise it for a newer package.
npm_before=2026-12-31

# set_up_packages GROUP: fails if a package of the group is still missing, after saying how to get it.
# A suite of the slow tier does not count: its own job fails, and no other is skipped for it.
set_up_packages() {
  local group source package proof debian=() status=0
  while read -r -u 3 group source package proof; do
    [ "$group" = "$1" ] || continue
    if [[ $proof = /* && -e $proof ]] || command -v -- "$proof" > /dev/null; then continue; fi
    case $source in
      debian) debian+=("$package") ;;
      conda)
        install_locally "$package" \
          micromamba create -q -y -p "$packages/${package%%=*}" --override-channels -c conda-forge || status=1
        PATH+=:$packages/${package%%=*}/bin ;;
      npm) install_locally "$package" npm install --silent --no-audit --no-fund --save-exact --before=$npm_before --prefix "$packages" || status=1 ;;
      maven) install_locally "$package=$(sha256sum < "$package/pom.xml" | cut -c1-12)" dev/fetch-suite maven || [ "$group" = slow ] || status=1 ;;
      tarball) install_locally "$package" dev/fetch-suite tarball || [ "$group" = slow ] || status=1 ;;
      release) dev/release "$package" >&2 || status=1 ;;
      suite) "$package/fetch" ".build/${package##*/}" > /dev/null || status=1 ;;
      *) echo "dev/packages: unknown source '$source' for $package" >&2; exit 2 ;;
    esac
  done 3< dev/packages
  if [ ${#debian[@]} -gt 0 ] && ! install_debian "${debian[@]}"; then
    echo "vigil test: packages are missing; on Debian or Ubuntu: sudo apt-get install ${debian[*]}" >&2
    status=1
  fi
  return "$status"
}

# install_locally PACKAGE[,PACKAGE...] INSTALLER...: once per version of the package.
install_locally() {
  local package=$1 parts
  IFS=, read -r -a parts <<< "$package"
  shift
  if grep -qsxF -- "$package" "$packages/installed"; then return 0; fi
  mkdir -p "$packages"
  if command -v "$1" > /dev/null && echo "vigil test: installing $package" >&2 && "$@" "${parts[@]}" >&2; then
    echo "$package" >> "$packages/installed"
  else
    echo "vigil test: $package is missing; to get it: $* ${parts[*]}" >&2
    return 1
  fi
}

# A policy of the machine's own is left alone; ours is there only while the packages are unpacked.
install_debian() {
  command -v apt-get > /dev/null || return 1
  [ -n "${CI:-}" ] || [ "$(id -u)" = 0 ] || return 1
  echo "vigil test: installing $*" >&2
  local policy=/usr/sbin/policy-rc.d ours=0 status=0 root=() package
  [ "$(id -u)" = 0 ] || root=(sudo -n)
  if [ ! -e "$policy" ]; then
    ours=1
    printf '#!/bin/sh\nexit 101\n' | "${root[@]}" tee "$policy" > /dev/null && "${root[@]}" chmod +x "$policy" || return 1
  fi
  local install=("${root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get -qq install -y --no-install-recommends)
  "${root[@]}" apt-get -qq update >&2 || echo "vigil test: continuing with the package lists that apt has" >&2
  if ! "${install[@]}" "$@" >&2; then # apt installs all or none
    for package in "$@"; do "${install[@]}" "$package" >&2 || status=1; done
  fi
  if [ "$ours" = 1 ]; then "${root[@]}" rm -f "$policy"; fi
  if [ -d /run/systemd/system ]; then # or they would start with the machine next time
    for package in "$@"; do
      if [ -e "/lib/systemd/system/$package.service" ]; then "${root[@]}" systemctl --quiet disable "$package" >&2 || status=1; fi
    done
  fi
  return "$status"
}
