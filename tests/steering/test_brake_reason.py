"""The brake counts changes, of which there can be more than lines."""

from trunkline.documents.settings import Brake
from trunkline.steering.brake import RecentChanges


def test_lines_that_change_again_are_not_called_more_lines_than_there_are() -> None:
    recent = RecentChanges().with_changes(3, window=60, now=0)
    assert str(recent.refusal(Brake(per_cent=75), changing=2, total=4, now=1)) == (
        "answers would change 5 times within 60 s (3 of them already made), "
        "and the brake allows 75 % of 4 lines of access domains"
    )
