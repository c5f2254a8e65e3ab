"""No modules import each other in a circle. Lazy imports count too."""

from graphlib import CycleError, TopologicalSorter

import grimp


def find_circle(imports):
    try:
        TopologicalSorter(imports).prepare()
    except CycleError as error:
        return error.args[1]
    return None


def test_modules_do_not_import_each_other_in_a_circle():
    graph = grimp.build_graph("trunkline", cache_dir=None)
    imports = {module: graph.find_modules_directly_imported_by(module) for module in graph.modules}
    assert "trunkline.documents.config" in imports["trunkline.steering.choose"]
    assert find_circle(imports) is None


def test_a_circle_is_found():
    assert set(find_circle({"a": {"b"}, "b": {"c"}, "c": {"a"}, "d": {"a"}})) == {"a", "b", "c"}
