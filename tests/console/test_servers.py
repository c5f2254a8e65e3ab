"""The ordinary tasks with twenty copied names on three machines, in Chinese. Each is one write and a few clicks."""

from contextlib import contextmanager

from playwright.sync_api import expect

from tests.console.translated_steps import button
from tests.support.waiting import eventually
from trunkline.console.i18n import Translator

t = Translator("zh")


def create_names(client, port):
    """The machine c-1 is dead. The others have no checks."""
    machines = {"a-1": "127.0.8.1", "b-1": "127.0.8.2", "c-1": "127.0.8.3"}
    monitor = {"name": "dead", "protocol": "tcp", "port": port, "interval": 60, "evaluation_count": 1}
    sections = {"monitors": [monitor], "addresses": [], "pools": [], "access_domains": []}
    for name in (f"n{number}" for number in range(20)):
        for server, endpoint in machines.items():
            monitors = ["dead"] if server == "c-1" else []
            address = {"name": f"{name} {server}", "endpoint": endpoint, "server": server, "monitors": monitors}
            sections["addresses"].append(address)
        sections["pools"].append({"name": name, "addresses": [f"{name} {server}" for server in machines]})
        sections["access_domains"].append({"name": f"{name}.example.com", "enabled": True, "pools": [name]})
    client.apply(sections)


def test_a_machine_is_silenced_drained_put_back_changed_joined_and_removed(open_page, console):
    with console.tutorial.node.client() as client:
        create_names(client, port=1)
        page = open_page("/", locale="zh")

        @contextmanager
        def one_write(opened_by, *confirmed_by):
            revision = client.documents().revision
            expect(button(page, t(opened_by))).to_have_count(1)  # failures not yet recorded have their own card
            button(page, t(opened_by)).click()
            yield page.get_by_role("dialog")
            for label in confirmed_by:
                page.get_by_role("dialog").get_by_role("button", name=t(label), exact=True).click()
            expect(page.get_by_role("dialog")).to_have_count(0)
            assert eventually(lambda: client.documents().revision - revision) == 1

        def count(kind):
            return len(client.list(kind).body)

        eventually(lambda: client.server("c-1").state == "down")
        console.go(page, "/")
        with one_write("Drain …", "Drain") as dialog:
            dialog.get_by_label(t("Reason (visible to all users)")).fill("更换硬盘")
        assert count("override") == 20
        with one_write("Put back …", "Apply"):
            pass
        assert count("override") == 0
        with one_write("Silence …", "Silence") as dialog:
            dialog.get_by_label(t("Reason (visible to all users)")).fill("已报修")
        assert count("silence") == 20

        console.go(page, "/addresses")
        expect(page.locator("table.servers tbody tr")).to_have_count(3 + len(console.tutorial.servers))
        console.go(page, page.get_by_role("link", name="a-1", exact=True).get_attribute("href"))
        with one_write("Edit …", "Preview changes", "Apply") as dialog:
            dialog.get_by_label(t("IP addresses")).fill("127.0.8.9")
        assert client.server("a-1").endpoints == ("127.0.8.9",)
        with one_write("Add a server beside it …", "Preview changes", "Apply") as dialog:
            for label, text in {
                "Name": "a-2",
                "IP addresses": "127.0.8.4",
                "Share of its pools' users (%)": "10%",
            }.items():
                dialog.get_by_label(t(label), exact=True).fill(text)
        assert (client.server("a-2").shares, client.server("a-2").name_count) == ((10,), 20)
        with one_write("Remove …", "Apply"):
            pass
        eventually(lambda: "a-1" not in [server.name for server in client.servers()])


def test_servers_with_one_address_are_named_added_and_removed_from_the_list(open_page, console):
    page = open_page("/addresses", locale="zh")
    dialog = page.get_by_role("dialog")
    console.go(page, page.get_by_role("link", name="server-mobile", exact=True).get_attribute("href"))
    button(page, t("More")).click()
    page.get_by_role("menuitem", name=t("Rename …"), exact=True).click()
    dialog.get_by_label(t("New name")).fill("mobile-1")
    button(dialog, t("Rename")).click()
    expect(page.get_by_role("heading", level=1)).to_contain_text("mobile-1")

    console.go(page, "/addresses")
    names = page.locator("table.servers a.name")
    button(page, t("Add a server …")).click()
    dialog.get_by_label(t("Name"), exact=True).fill("mobile-2")
    dialog.get_by_label(t("IP addresses")).fill("127.0.8.4")
    dialog.get_by_role("combobox", name=t("Beside the server")).click()
    page.get_by_role("option", name="mobile-1").click()
    with console.tutorial.node.client() as client:
        client.patch("address", "server-mobile", {"monitors": []})  # the new server does not run
    button(dialog, t("Preview changes")).click()
    button(dialog, t("Apply")).click()
    expect(names).to_have_text(["mobile-1", "mobile-2", "server-telecom", "server-unicom"])
    expect(dialog).to_have_count(0)
    button(page, t("Remove {name}", name="mobile-2")).click()
    button(dialog, t("Apply")).click()
    expect(names).to_have_count(3)

    console.go(page, "/addresses/server-mobile")
    button(page, t("More")).click()
    page.get_by_role("menuitem", name=t("Delete …")).click()
    button(dialog, t("Remove the whole server …")).click()
    expect(dialog.filter(has_text=t("Remove {name}", name="mobile-1"))).to_be_visible()


def test_the_lists_keep_their_buttons_and_follow_locations_and_failovers(open_page, console):
    with console.tutorial.node.client() as client:
        client.apply({"places": [{"name": f"guangzhou{number}"} for number in range(12)]})
        page = open_page("/addresses", locale="zh")
        expect(page.locator("thead")).to_contain_text("guangzhou9")
        expect(button(page, t("Drain {name}", name="server-mobile"))).to_be_in_viewport(ratio=0.99)
        client.delete("place", "guangzhou9")
        expect(page.locator("thead")).not_to_contain_text("guangzhou9")

        first = {"name": "first", "endpoint": "127.0.8.1", "mode": "manual", "manual_status": "unavailable"}
        pool = {"name": "pair", "policy": "sequence", "addresses": ["first", "server-mobile"]}
        domain = {"name": "pair.example.com", "enabled": True, "pools": ["pair"]}
        client.apply({"addresses": [first], "pools": [pool], "access_domains": [domain]})
        console.go(page, "/domains")
        state = page.get_by_role("row", name="pair.example.com").locator(".chip")
        expect(state).to_contain_text(t("Failed over"))
        client.patch("address", "first", {"enabled": False})
        expect(state).to_contain_text(t("Up"))
