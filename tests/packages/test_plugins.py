"""The MkDocs and Sphinx plugins copy every lab that a site needs, and leave the author's files alone."""

import re
import sys

import support
from support import write_tree

MKDOCS = (sys.executable, "-m", "mkdocs", "build", "--strict")
SPHINX = (sys.executable, "-m", "sphinx", "--fail-on-warning", ".", "_build")
BILINGUAL = "i18n: {{docs_structure: {}, languages: [{{locale: en, name: English, default: true}}, {{locale: zh, name: 中文}}]}}"


def fence(text):
    return f"# Title\n\n```faultscope\n{text}\n```\n"


def labs_of(folder):
    """Returns the labs of a copy, and checks that its page does not list them as omitted."""
    labs = {path.name for path in (folder / "frames/embeds").iterdir()}
    omitted = re.search(r'data-omitted="([^"]*)"', (folder / "embed.html").read_text(encoding="utf-8"))[1].split()
    assert labs.isdisjoint(omitted), omitted
    return labs


class MkDocsTest(support.ProjectTest):
    def configure(self, *plugins):
        write_tree(self.project, {"mkdocs.yml": "site_name: Test\nplugins:\n" + "".join(f"- {it}\n" for it in plugins)})

    def check_bilingual_site(self, structure, pages):
        write_tree(self.project / "docs", pages)
        plugins = ["faultscope: {include: [lock]}", BILINGUAL.format(structure)]
        for order in [plugins, reversed(plugins)]:
            self.configure(*order)
            self.execute(*MKDOCS)
            self.assertEqual(labs_of(self.project / "site/assets/faultscope"), {"raft", "ring", "lock"})
            for page in [self.project / "site/index.html", self.project / "site/zh/index.html"]:
                scripts = re.findall(r'src="([^"]*fault-scope\.js)"', page.read_text(encoding="utf-8"))
                self.assertEqual([(page.parent / script).is_file() for script in scripts], [True])

    def test_site_with_a_suffix_for_each_language_has_all_labs(self):
        self.check_bilingual_site("suffix", {"index.md": fence("lab raft"), "index.zh.md": fence("lab ring")})

    def test_site_with_a_folder_for_each_language_has_all_labs(self):
        lesson = "\ufeffrun ring:consistent\nstep\n  text: A ring.\n"
        pages = {"en/index.md": fence("lab raft"), "zh/index.md": fence("lesson-src a.lesson"), "zh/a.lesson": lesson}
        self.check_bilingual_site("folder", pages)

    def test_authors_files_in_the_players_folder_are_published(self):
        own = {f"assets/faultscope/{name}": "mine" for name in ["icon.svg", "glossary.html", "chunks/app.wasm"]}
        write_tree(self.project / "docs", {"index.md": fence("lab raft"), **own})
        self.configure("faultscope")
        self.execute(*MKDOCS)
        self.assertEqual({path: (self.project / "site" / path).read_text() for path in own}, own)
        write_tree(self.project / "docs", {"assets/faultscope/worker.js": "mine"})
        self.assertRegex(self.execute(*MKDOCS, status=1), "faultscope: nothing was copied.*worker.js")


class SphinxTest(support.ProjectTest):
    def test_next_build_replaces_the_labs_but_not_the_authors_files(self):
        own = {f"_static/faultscope/{name}": "mine" for name in ["icon.svg", "index.html", "chunks/app.wasm"]}
        configuration = 'extensions = ["faultscope_embed.sphinx"]\nhtml_static_path = ["_static"]\n'
        write_tree(self.project, {"conf.py": configuration, "a.lesson": "\ufeffrun ring:consistent\n", **own})
        for block, lab in [("lab raft", "raft"), ("lesson-src a.lesson", "ring")]:
            write_tree(self.project, {"index.rst": f"Title\n=====\n\n.. code-block:: faultscope\n\n   {block}\n"})
            self.execute(*SPHINX)
            self.assertEqual(labs_of(self.project / "_build/_static/faultscope"), {lab})
            self.assertEqual({path: (self.project / "_build" / path).read_text() for path in own}, own)
