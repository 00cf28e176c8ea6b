# Finds the JDK 25 that builds and runs Vigil; to be sourced by sh or bash from the root of the clone.
#
# find_jdk sets jdk to VIGIL_JDK, which must be one. Without it, to the first of these whose `release` file says 25, and starts
# no process to do so: JAVA_HOME, the java on PATH, then the places where packages and version managers put a JDK. The default
# java of a machine is often an older one, so it is only one candidate among others. If there is none, dev/fetch-jdk gets one.

is_jdk_25() {
  [ -x "$1/bin/javac" ] && [ -r "$1/release" ] || return 1
  while IFS= read -r line || [ -n "$line" ]; do
    case $line in JAVA_VERSION=\"25\" | JAVA_VERSION=\"25[.+-]*) return 0 ;; esac
  done < "$1/release"
  return 1
}

locate_jdk() {
  java_on_path=$(command -v java 2>/dev/null) && java_on_path=$(readlink -f "$java_on_path" 2>/dev/null)
  java_on_path=${java_on_path%/bin/java}
  for jdk in "${JAVA_HOME:-}" "$java_on_path" "$PWD/.build/jdk" \
    /usr/lib/jvm/* /usr/java/* /usr/local/jdk* /usr/local/lib/jvm/* /opt/*jdk* /opt/java/* /opt/*/jdk* \
    "${HOME:-/}"/.sdkman/candidates/java/* "${HOME:-/}"/.jdks/* "${HOME:-/}"/.asdf/installs/java/* \
    "${HOME:-/}"/.local/share/mise/installs/java/* /Library/Java/JavaVirtualMachines/*/Contents/Home \
    "${HOME:-/}"/Library/Java/JavaVirtualMachines/*/Contents/Home \
    /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home /usr/local/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    if [ -n "$jdk" ] && is_jdk_25 "$jdk"; then return 0; fi
  done
  jdk=
  return 1
}

jdk_install_command() {
  if [ "$(uname -s)" = Darwin ]; then echo "brew install --cask temurin@25"
  elif command -v dnf > /dev/null; then echo "sudo dnf install java-25-openjdk-devel"
  elif apt-cache show openjdk-25-jdk-headless > /dev/null 2>&1; then echo "sudo apt-get install openjdk-25-jdk-headless"
  else echo "sdk install java 25-tem"
  fi
}

find_jdk() {
  if [ -n "${VIGIL_JDK:-}" ]; then
    jdk=${VIGIL_JDK%/}
    if is_jdk_25 "$jdk"; then return 0; fi
    echo "vigil: VIGIL_JDK is '$VIGIL_JDK', which is not the home of a JDK 25; correct or unset it" >&2
    return 1
  fi
  if locate_jdk || { dev/fetch-jdk && locate_jdk; }; then return 0; fi
  echo "vigil: no JDK 25 found in JAVA_HOME, on PATH or in the usual places (a JRE or another version will not do);" \
    "install one with \`$(jdk_install_command)\` or from adoptium.net, or set VIGIL_JDK to its home" >&2
  return 1
}
