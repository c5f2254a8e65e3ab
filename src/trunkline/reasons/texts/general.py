"""Reasons that only hold a text or other reasons."""

from trunkline.reasons.texts import Text

TEXTS = {
    "text": Text("{text}", "{text}"),
    "with_remedy": Text("{message} ({remedy})", "{message}（{remedy}）"),
    "then_remedy": Text("{message}‹; ›{remedy}", "{message}‹；›{remedy}"),
    "steps": Text("{steps: → }", "{steps: → }"),
    "several": Text("{reasons:‹; ›}", "{reasons:‹；›}"),
    "located": Text("{where}‹: ›{cause}", "{where}‹：›{cause}"),
}
