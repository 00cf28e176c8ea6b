name: Set up the tests
description: Installs the JDK and the peers of the first two tiers

runs:
  using: composite
  steps:
    - uses: actions/setup-java@v5.0.0
      with:
        distribution: temurin
        java-version: "25.0.5"
        cache: maven
    - name: Install micromamba, for dev/packages
      uses: mamba-org/setup-micromamba@v3.2.1
      continue-on-error: true
      with:
        micromamba-version: 2.9.0-0
        init-shell: none
    - name: Allow the tests their own network namespaces
      shell: bash
      run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
    - name: Let tests use the clone as other users
      shell: bash
      run: |
        chmod o+x "$HOME"
        sudo git config --system --add safe.directory "$PWD"
    - name: Install the peers, and let the tests read Debian's configuration files
      shell: bash
      continue-on-error: true # A missing package fails only the tests that need it.
      run: |
        source dev/peers.sh
        for group in fast extended; do
          set_up_packages "$group" || echo "::warning::A package of the $group tier is missing"
        done
        sudo chmod -R a+rX /etc/redis
