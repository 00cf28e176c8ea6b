name: Set up the tests
description: Installs the JDK and the peers of the first two tiers

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5
      with:
        distribution: temurin
        java-version: "25"
        cache: maven
    - name: Install micromamba, for dev/packages
      uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - name: Allow the tests their own network namespaces
      shell: bash
      run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
    - name: Install the peers, and let the tests read Debian's configuration files
      shell: bash
      run: |
        source dev/peers.sh
        set_up_packages fast
        set_up_packages extended
        sudo chmod -R a+rX /etc/redis
