name: Tools
description: Installs Node and micromamba, with which .ci/run installs the rest.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        # The version with which the rehearsal's counts were stored.
        node-version: 26
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
