"""The MkDocs plugin, enabled by `plugins: [faultscope]`."""

import html
import posixpath
import re
from pathlib import Path

from mkdocs.config import config_options
from mkdocs.exceptions import PluginError
from mkdocs.plugins import BasePlugin, get_plugin_logger

from ._paths import rewrite_block, rewrite_elements
from ._site import PARTS, SCRIPT, STILLS, copy_site, copy_stills
from ._usage import parts_of_markup

_FOLDER = "assets/faultscope"
_BLOCK = re.compile(r'(<code class="language-faultscope">)(.*?)(?=</code>)', re.DOTALL)
_SCRIPT_TAG = re.compile(rf"<script(?=[^>]*{_FOLDER}/{SCRIPT})")
_log = get_plugin_logger(__name__)


def _format_fence(source, *_args, **_kwargs):
    """Formats a block as the built-in `fenced_code` extension does."""
    return f'<pre><code class="language-faultscope">{html.escape(source)}</code></pre>'


class FaultscopePlugin(BasePlugin):
    """Adds what the embeds need to the build, loads the script on every page and resolves the paths in embeds."""

    config_scheme = (
        ("include", config_options.Type(list, default=[])),
        ("site", config_options.Type(str, default="")),
        ("full", config_options.Type(bool, default=False)),
    )
    # What the pages of all of this command's builds need. `mkdocs-static-i18n` builds each language into the same site.
    _parts: frozenset[str] = frozenset()

    def on_startup(self, *, command, dirty):
        # A dirty build does not read the pages that are unchanged.
        self._parts = frozenset(PARTS if dirty else ())

    def on_config(self, config):
        # Those builds also share one configuration.
        if f"{_FOLDER}/{SCRIPT}" not in map(str, config.extra_javascript):
            config.extra_javascript.append(f"{_FOLDER}/{SCRIPT}")
        # SuperFences omits the language from its output, except for a custom fence.
        for name in {"pymdownx.superfences", "pymdownx.extra"}.intersection(config.markdown_extensions):
            options = config.mdx_configs.setdefault(name, {})
            if name == "pymdownx.extra":
                options = options.setdefault("pymdownx.superfences", {})
            fence = {"name": "faultscope", "class": "faultscope", "format": _format_fence}
            if fence not in options.setdefault("custom_fences", []):
                options["custom_fences"].append(fence)

    def on_files(self, files, *, config):
        stills = [file for file in files if file.src_uri.startswith(f"{STILLS}/")]
        self._has_stills = bool(stills)
        for file in stills:
            files.remove(file)

    def on_page_content(self, markup, *, page, config, files):
        def uri_of(path):
            return posixpath.normpath(posixpath.join(posixpath.dirname(page.file.src_uri), path))

        def read(path):
            file = files.get_file_from_path(uri_of(path))
            return file and file.content_string

        def resolve(path):
            uri = uri_of(path)
            file = files.get_file_from_path(uri)
            if file is None:
                _log.warning("%s embeds '%s', which is not among the documentation files", page.file.src_uri, uri)
                return None
            return file.url_relative_to(page.file)

        self._parts |= parts_of_markup(markup, read)
        markup = _BLOCK.sub(lambda block: block[1] + html.escape(rewrite_block(html.unescape(block[2]), resolve)), markup)
        return rewrite_elements(markup, resolve)

    def on_post_page(self, markup, *, page, config):
        return _SCRIPT_TAG.sub(r"\g<0> data-stills", markup) if self._has_stills else markup

    def on_post_build(self, *, config):
        folder = Path(config.site_dir, _FOLDER)
        # Material's `offline` plugin builds pages that are opened from files.
        offline = config.plugins.get("material/offline")
        is_full = self.config["full"] or bool(offline and offline.config["enabled"])
        try:
            for message in copy_site(folder, self._parts.union(self.config["include"]), self.config["site"], is_full):
                _log.info(message)
        except (ValueError, FileExistsError) as error:
            raise PluginError(f"faultscope: {error}") from error
        copy_stills(Path(config.docs_dir), folder.parent)
