"""Going live with the Debian package, on containers that boot systemd: `make test-systemd`."""
