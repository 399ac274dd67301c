"""Both `copy` commands remove and overwrite only what one of them wrote."""

import hashlib
import os
import shutil
import sys

import support
from support import NPM_PACKAGE, PYTHON_PACKAGE, read_tree, write_tree

NODE = ("node", NPM_PACKAGE / "cli.js")
PYTHON = (sys.executable, "-m", "faultscope_embed")
RECORD = "faultscope-files.txt"
RAFT = ("--labs", "raft")
# The full site has the first two names, and every copy the third.
OWN_FILES = {path: b"mine" for path in ["index.html", "glossary.html", "icon.svg", "chunks/app.js", "chunks/app-0123abcd.wasm"]}
# An earlier version of the site, in brief.
EARLIER_FILES = {
    "faultscope-page.js": b'const CHUNKS = { raft: [["chunks/raft-00000000.wasm"]] }; fetch("faultscope-page_bg.wasm")',
    "faultscope-page_bg.wasm": b"earlier",
    "chunks/raft-00000000.wasm": b"earlier",
    "embed.html": b'<html lang="en"><script src="faultscope-page.js"></script>',
    "fault-scope.js": b"earlier",
    "lessons/retired.json": b"earlier",
    "player.css": b"earlier",
    "tutorials.html": b"earlier",
}


def record_of(files):
    return "".join(f"{hashlib.sha256(content).hexdigest()[:16]}  {path}\n" for path, content in files.items()).encode()


class CopyTests:
    def setUp(self):
        super().setUp()
        self.folder = self.project / "public"

    def copy(self, *options, status=0):
        return self.execute(*self.command, "copy", "public", *options, status=status)

    def fresh(self, *options):
        """Returns the files that the other package's command writes to a new folder."""
        self.execute(*self.other_command, "copy", "fresh", *options)
        files = read_tree(self.project / "fresh")
        shutil.rmtree(self.project / "fresh")
        return files

    def write_unrecorded_copy(self, changes):
        """Writes a copy of `EARLIER_FILES` without a record, and makes them the files that the package knows."""
        known = self.package / "unrecorded-files.txt"
        self.addCleanup(known.write_bytes, known.read_bytes())
        known.write_bytes(record_of(EARLIER_FILES))
        page = EARLIER_FILES["embed.html"].replace(b"<html", b'<html data-site="" data-omitted="ring"')
        write_tree(self.folder, {**EARLIER_FILES, "embed.html": page, **changes})

    def test_files_that_the_author_added_or_changed_stay(self):
        self.copy("--labs", "raft,ring")
        own = {**OWN_FILES, "lessons/ring.json": b"mine", "worker.js": b"mine"}
        write_tree(self.folder, own)
        self.assertIn(os.path.join("public", "icon.svg"), self.copy(*RAFT))
        self.copy(*RAFT)
        self.assert_tree(self.folder, {**self.fresh(*RAFT), **own})
        self.assertFalse((self.folder / "frames/embeds/ring").exists())

    def test_full_site_comes_and_goes_around_the_authors_files(self):
        self.copy(*RAFT)
        write_tree(self.folder, OWN_FILES)
        self.assertIn("index.html", self.copy("--full"))
        self.assert_tree(self.folder, {**self.fresh("--full"), **OWN_FILES})
        self.copy(*RAFT)
        self.assert_tree(self.folder, {**self.fresh(*RAFT), **OWN_FILES})

    def test_update_replaces_the_earlier_version(self):
        own = {**OWN_FILES, "player.css": b"mine"}
        write_tree(self.folder, {**EARLIER_FILES, RECORD: record_of(EARLIER_FILES), **own})
        self.assertIn("player.css", self.copy(*RAFT))
        self.assert_tree(self.folder, {**self.fresh(*RAFT), **own})

    def test_update_changes_nothing_if_changed_code_would_be_out_of_date(self):
        files = {**EARLIER_FILES, RECORD: record_of(EARLIER_FILES), "fault-scope.js": b"mine"}
        write_tree(self.folder, files)
        self.assertRegex(self.copy(*RAFT, status=1), "nothing was copied.*fault-scope.js")
        self.assert_tree(self.folder, files)
        (self.folder / "fault-scope.js").unlink()
        self.copy(*RAFT)
        self.assert_tree(self.folder, self.fresh(*RAFT))

    def test_copy_without_a_record_is_updated(self):
        own = {**OWN_FILES, "player.css": b"mine"}
        self.write_unrecorded_copy(own)
        self.copy(*RAFT)
        self.assert_tree(self.folder, {**self.fresh(*RAFT), **own})

    def test_copy_without_a_record_keeps_a_changed_page(self):
        self.write_unrecorded_copy({"embed.html": EARLIER_FILES["embed.html"] + b"<p>Mine"})
        self.assertRegex(self.copy(*RAFT, status=1), "nothing was copied.*embed.html")

    def test_copy_without_a_record_may_be_from_another_compiler(self):
        script = EARLIER_FILES["faultscope-page.js"].replace(b"00000000", b"11111111")
        compiled = {"faultscope-page.js": script, "faultscope-page_bg.wasm": b"other", "chunks/raft-11111111.wasm": b"other"}
        self.write_unrecorded_copy({**compiled, "embed.html": b'<script src="faultscope-page.js?v=1">', **OWN_FILES})
        self.copy(*RAFT)
        self.assert_tree(self.folder, {**self.fresh(*RAFT), **OWN_FILES})

    def test_unpacked_archive_is_updated(self):
        shutil.unpack_archive(os.environ["FAULTSCOPE_PLAYER_ARCHIVE"], self.project, "zip")
        (self.project / "faultscope").rename(self.folder)
        self.assertEqual(self.copy(*RAFT), "")
        self.assert_tree(self.folder, self.fresh(*RAFT))

    def test_line_ends_that_git_converted_are_no_change(self):
        files = self.fresh("--labs", "ring")
        write_tree(self.folder, {path: files[path].replace(b"\n", b"\r\n") for path in files})
        self.assertEqual(self.copy(*RAFT), "")
        self.assert_tree(self.folder, self.fresh(*RAFT))

    def test_nothing_outside_the_folder_is_touched(self):
        self.copy(*RAFT)
        icon = (self.folder / "icon.svg").rename(self.project / "icon.svg")
        (self.folder / "icon.svg").symlink_to(icon)
        icon.write_bytes(b"mine")
        with (self.folder / RECORD).open("ab") as record:
            record.write(record_of({"../icon.svg": b"mine", "icon.svg": b"mine"}))
        self.copy(*RAFT)
        self.assertEqual(icon.read_bytes(), b"mine")

    def test_first_copy_needs_a_folder_of_its_own(self):
        write_tree(self.folder, OWN_FILES)
        self.assertIn("public contains other files", self.copy(status=1))
        self.assert_tree(self.folder, OWN_FILES)


class NpmTest(CopyTests, support.ProjectTest):
    command, other_command, package = NODE, PYTHON, NPM_PACKAGE


class PythonTest(CopyTests, support.ProjectTest):
    command, other_command, package = PYTHON, NODE, PYTHON_PACKAGE
