"""The order of checks when several are due."""

from math import inf

from trunkline.checks.check_queue import CheckQueue, Turn


def queue_of(*checks: tuple[str, float, Turn]) -> CheckQueue[str]:
    queue = CheckQueue[str]()
    for name, due, turn in checks:
        queue.put(name, due, turn)
    return queue


def test_failures_are_confirmed_first_and_checks_run_in_order_of_due_time() -> None:
    queue = queue_of(
        ("old", 1, Turn.REPEATS), ("new", 3, Turn.REPEATS), ("failed", 4, Turn.CONFIRMS), ("first", 2, Turn.CONFIRMS)
    )
    assert [queue.take(5) for _ in range(5)] == ["first", "failed", "old", "new", None]


def test_no_check_starts_before_it_is_due() -> None:
    queue = queue_of(("failed", 9, Turn.CONFIRMS), ("old", 4, Turn.REPEATS))
    assert (queue.next_due, queue.take(3), queue.take(4), queue.take(8), queue.next_due) == (4, None, "old", None, 9)
    assert queue.take(9) == "failed"
    assert queue.next_due == inf


def test_many_new_servers_delay_the_others_little_and_get_their_turn() -> None:
    old = [(f"old {number}", 2, Turn.REPEATS) for number in range(5)]
    queue = queue_of(*((f"new {number}", 1, Turn.NEW) for number in range(3)), *old)
    order = ["old 0", "old 1", "old 2", "new 0", "old 3", "old 4", "new 1", "new 2"]
    assert [queue.take(2) for _ in order] == order


def test_new_servers_delay_the_others_less_if_these_are_late() -> None:
    queue = queue_of(*((f"old {number}", 2, Turn.REPEATS) for number in range(40)), ("new", 1, Turn.NEW))
    assert [queue.take(2.1) for _ in range(20)][-1] == "new"


def test_new_servers_wait_while_they_are_held() -> None:
    queue = queue_of(("new", 1, Turn.NEW), ("old", 9, Turn.REPEATS))
    queue.holds_new = True
    assert (queue.next_due, queue.take(5)) == (9, None)
    queue.holds_new = False
    assert (queue.next_due, queue.take(5)) == (1, "new")
