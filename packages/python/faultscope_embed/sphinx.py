"""The Sphinx extension, enabled by `extensions = ["faultscope_embed.sphinx"]`.

It handles `.. code-block:: faultscope`, MyST fences and `<fault-scope>` in raw HTML. Builders other than HTML show a
block as text.
"""

from importlib.metadata import version
from pathlib import Path
from urllib.parse import quote

from docutils import nodes
from pygments.lexers.special import TextLexer
from sphinx.errors import ConfigError
from sphinx.util import logging
from sphinx.util.osutil import relative_uri

from ._paths import rewrite_block, rewrite_elements
from ._site import SCRIPT, STILLS, copy_site, copy_stills
from ._usage import parts_of_block, parts_of_markup

_log = logging.getLogger(__name__)


def _is_website(builder):
    return builder.format == "html" and not builder.embedded


def _embeds(doctree):
    """Yields each node that may hold an embed, with the function that rewrites its paths."""
    for node in doctree.findall(nodes.literal_block):
        if node.get("language") == "faultscope":
            yield node, rewrite_block
    for node in doctree.findall(nodes.raw):
        if "html" in node.get("format", "").split():
            yield node, rewrite_elements


def _add_script(app):
    if _is_website(app.builder):
        attributes = {"data-stills": "true"} if app.config.faultscope_has_stills else {}
        app.add_js_file(f"faultscope/{SCRIPT}", loading_method="defer", **attributes)


def _add_site(app, exception):
    if exception or not _is_website(app.builder):
        return
    config, static = app.config, Path(app.outdir, "_static")
    used = (metadata.get("faultscope_parts", "").split() for metadata in app.env.metadata.values())
    parts = set(config.faultscope_include).union(*used)
    try:
        for message in copy_site(static / "faultscope", parts, config.faultscope_site, config.faultscope_full):
            _log.info("faultscope: %s", message)
    except (ValueError, FileExistsError) as error:
        raise ConfigError(f"faultscope: {error}") from error
    copy_stills(Path(app.srcdir), static)


def _collect_parts(app, doctree):
    """Records a document's parts in its metadata, which Sphinx keeps across incremental and parallel builds."""
    env, parts = app.env, set()

    def read(path):
        file = Path(env.relfn2path(path, env.docname)[1])
        return file.read_text(encoding="utf-8-sig") if file.is_file() else None

    for node, _ in _embeds(doctree):
        parts |= (parts_of_markup if isinstance(node, nodes.raw) else parts_of_block)(node.astext(), read)
    env.metadata[env.docname]["faultscope_parts"] = " ".join(sorted(parts))


def _collect_files(app, doctree):
    """Registers the files that embeds refer to as downloads, which Sphinx copies to the output."""
    env = app.env
    for node, rewrite in _embeds(doctree):
        paths = []
        rewrite(node.astext(), paths.append)
        for path in paths:
            relative, absolute = env.relfn2path(path, env.docname)
            env.note_dependency(relative)
            if Path(absolute).is_file():
                download = Path(env.dlfiles.add_file(env.docname, relative)).as_posix()
                node.setdefault("faultscope_downloads", {})[path] = download
            else:
                _log.warning("embedded file not found: %s", relative, location=node, type="faultscope")


def _link_files(app, doctree, docname):
    """Replaces paths with URLs. This is a separate pass, because a page's URL depends on the builder."""
    if not _is_website(app.builder):
        return
    page = app.builder.get_target_uri(docname)
    for node, rewrite in _embeds(doctree):
        if downloads := node.get("faultscope_downloads"):
            urls = {path: relative_uri(page, f"_downloads/{quote(name)}") for path, name in downloads.items()}
            # Sphinx omits the language's class if the raw source differs from the text.
            node.rawsource = rewrite(node.astext(), urls.get)
            node[:] = [nodes.Text(node.rawsource)]


def setup(app):
    for name, default in {"include": [], "site": "", "full": False}.items():
        app.add_config_value(f"faultscope_{name}", default, "html")
    # As a setting, this makes Sphinx rewrite every page when it changes.
    app.add_config_value("faultscope_has_stills", Path(app.srcdir, STILLS).is_dir(), "html")
    app.add_lexer("faultscope", TextLexer)
    app.connect("builder-inited", _add_script)
    app.connect("build-finished", _add_site)
    app.connect("doctree-read", _collect_parts)
    app.connect("doctree-read", _collect_files)
    app.connect("doctree-resolved", _link_files)
    return {
        "version": version("faultscope-embed"),
        "env_version": 2,
        "parallel_read_safe": True,
        "parallel_write_safe": True,
    }
