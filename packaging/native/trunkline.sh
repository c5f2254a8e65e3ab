#!/bin/sh
# The commands are for the node of the service, unless they name another. `serve` starts one of the user's own.
state=/var/lib/trunkline
# Users who cannot read that folder do not need it if they give a token or a URL.
case "${TRUNKLINE_TOKEN:+ --token}${TRUNKLINE_URL:+ --url} $*" in
    *" --token"* | *" --url"*) [ -r "$state" ] || state= ;;
esac
[ "$1" = serve ] || [ -z "$state" ] || export TRUNKLINE_STATE="${TRUNKLINE_STATE-$state}"
exec /usr/lib/trunkline/bin/python3 -P /usr/lib/trunkline/bin/trunkline "$@"
