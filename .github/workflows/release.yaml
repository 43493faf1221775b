name: release
on:
  push:
    tags: ["v*"]
permissions: {contents: write, packages: write}
jobs:
  release:
    runs-on: ubuntu-latest
    env:
      GH_TOKEN: ${{ github.token }}
      VERSION: ${{ github.ref_name }}
    steps:
      - uses: actions/checkout@v5
        with: {fetch-depth: 0}   # the version comes from the tag
      - uses: actions/setup-go@v6
        with: {go-version-file: go.mod}
      - run: make vulncheck
      - run: make reproducible PLATFORMS="linux/amd64 linux/arm64 darwin/arm64"
      - run: make client-packages
      - name: publish the images
        run: |
          go run github.com/google/go-containerregistry/cmd/crane@v0.22.1 auth login ghcr.io -u "$GITHUB_ACTOR" -p "$GH_TOKEN"
          .github/publish ghcr.io/quorate/quorate "$VERSION"
      - name: publish the files
        run: .github/announce "$VERSION"
