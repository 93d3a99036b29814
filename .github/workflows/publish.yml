# Publishes a tag such as v0.9.0 to JSR and npm. CONTRIBUTING.md says what an owner must set up.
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
          registry-url: https://registry.npmjs.org
      - run: deno install --frozen
      - run: deno task release
        env:
          NODE_AUTH_TOKEN: ${{ secrets.NPM_TOKEN }}
