# Publishes a tag such as v0.10.0 to JSR and npm. CONTRIBUTING.md says what an owner must set up.
name: Publish

on:
  push:
    tags: ["v*"]

jobs:
  publish:
    runs-on: ubuntu-24.04
    environment: release
    permissions:
      contents: read
      # JSR authenticates the workflow by this token, and npm uses it for provenance.
      id-token: write
    steps:
      - uses: actions/checkout@v4
      - uses: denoland/setup-deno@v2
        with:
          deno-version: 2.9.6
      - uses: actions/setup-node@v4
        with:
          node-version: 24
      - run: deno install --frozen
      - run: |
          registry=$(npm config get registry)
          npm config set "${registry#https:}:_authToken" "$NPM_TOKEN"
          deno task release
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
