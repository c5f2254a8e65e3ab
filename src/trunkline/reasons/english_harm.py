"""English templates for the names that stop resolving, or lose their last working server, because of a change."""

_SCOPE = "[ (only {types:, })][ for {lines:, }][ and {more} more lines]"
_OF_ONE = _SCOPE + "[; it gets {rate} queries/s][; it gets at least {least_rate} queries/s]"
_OF_MANY = (
    _SCOPE + "[, {partly:,} of them only for some lines][; they get {rate} queries/s]"
    "[; they get at least {least_rate} queries/s]"
)

HARM = {
    "name_stops_resolving": "{name} will stop resolving" + _OF_ONE,
    "names_stop_resolving": "{count:,} names will stop resolving" + _OF_MANY,
    "name_loses_server": "{name} will have no working server" + _OF_ONE,
    "names_lose_server": "{count:,} names will have no working server" + _OF_MANY,
}
