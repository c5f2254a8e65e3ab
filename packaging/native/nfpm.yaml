# The .deb and the .rpm; build.sh sets the variables.
name: trunkline
arch: ${ARCHITECTURE}
version: ${VERSION}
version_schema: none
release: "1"
section: net
priority: optional
maintainer: ${MAINTAINER}
description: |
  Global Traffic Manager
  An authoritative DNS server that answers each user with an address on the
  user's own carrier network, checks the health of these addresses, and fails
  over by itself.
license: Apache-2.0
homepage: ${URL}
umask: 0o022

contents:
  - {src: "${BUILD}/root/usr/lib/trunkline", dst: /usr/lib/trunkline, type: tree, expand: true}
  - {src: packaging/native/trunkline.sh, dst: /usr/bin/trunkline, file_info: {mode: 0755}}
  - {src: packaging/native/options, dst: /etc/trunkline/options, type: config|noreplace, file_info: {mode: 0644}}
  - {src: "${BUILD}/trunkline.service", dst: /usr/lib/systemd/system/trunkline.service, file_info: {mode: 0644}, expand: true}
  - {src: "${BUILD}/trunkline-agent.service", dst: /usr/lib/systemd/system/trunkline-agent.service, file_info: {mode: 0644}, expand: true}
  - {src: "${BUILD}/trunkline-backup.service", dst: /usr/lib/systemd/system/trunkline-backup.service, file_info: {mode: 0644}, expand: true}
  - {src: packaging/trunkline-backup.timer, dst: /usr/lib/systemd/system/trunkline-backup.timer, file_info: {mode: 0644}}
  - {src: packaging/trunkline-xdp.conf, dst: /usr/share/trunkline/trunkline-xdp.conf, file_info: {mode: 0644}}
  - {src: "${BUILD}/trunkline.1.gz", dst: /usr/share/man/man1/trunkline.1.gz, file_info: {mode: 0644}, expand: true}
  - {src: "${BUILD}/bash", dst: /usr/share/bash-completion/completions/trunkline, file_info: {mode: 0644}, expand: true}
  - {src: "${BUILD}/zsh", dst: /usr/share/zsh/vendor-completions/_trunkline, file_info: {mode: 0644}, expand: true}
  - {src: "${BUILD}/fish", dst: /usr/share/fish/vendor_completions.d/trunkline.fish, file_info: {mode: 0644}, expand: true}
  - {src: "${BUILD}/copyright", dst: /usr/share/doc/trunkline/copyright, file_info: {mode: 0644}, expand: true}
  - {src: "${BUILD}/changelog.gz", dst: /usr/share/doc/trunkline/changelog.gz, file_info: {mode: 0644}, expand: true}
  - {src: "${BUILD}/changelog.Debian.gz", dst: /usr/share/doc/trunkline/changelog.Debian.gz, packager: deb, file_info: {mode: 0644}, expand: true}
  - {src: packaging/native/lintian-overrides, dst: /usr/share/lintian/overrides/trunkline, packager: deb, file_info: {mode: 0644}}

scripts:
  preinstall: packaging/native/before-install.sh
  postinstall: packaging/native/after-install.sh
  preremove: packaging/native/before-remove.sh
  postremove: packaging/native/after-remove.sh

# Python is only recommended, which apt and dnf install too: they would not know one from another source.
overrides:
  deb:
    depends:
      - libc6 (>= 2.28)
      - libstdc++6
      - passwd
      - procps
    recommends:
      - python3.15
      - ca-certificates
  rpm:
    depends:
      - glibc >= 2.28
      - libstdc++
      - shadow-utils
    recommends:
      - python3.15
      - ca-certificates

deb:
  compression: xz
rpm:
  compression: xz
