name: Tools
description: Installs Node and micromamba, with which .ci/run installs the rest.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        # The rehearsal's stored counts hold for one major version.
        node-version: 26
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
