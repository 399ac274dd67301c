"""Packs the player and some parts into one page, for a host that cannot serve files."""

import base64
import gzip
import hashlib
import json
import re

from ._folder import APP_SCRIPT, EMBED_PAGE
from ._site import SCRIPT, player_files

# Answers every request of the page and its workers. `%s` maps file names to gzipped contents in base64.
_FETCH = """{
  const files = %s;
  globalThis.fetch = async (url) => {
    const file = files[String(url).split('?')[0].split('/').pop()];
    if (!file) return new Response(null, { status: 404 });
    const compressed = new Blob([Uint8Array.from(atob(file), (byte) => byte.charCodeAt(0))]);
    return new Response(compressed.stream().pipeThrough(new DecompressionStream('gzip')));
  };
}"""
_START = "faultscope.default({ module_or_path: 'faultscope-page_bg.wasm' });"


def _base64(content):
    return base64.b64encode(content).decode()


def _hashes(texts):
    return " ".join(f"'sha256-{_base64(hashlib.sha256(text.encode()).digest())}'" for text in texts)


def _classic_script(module):
    """Converts the app's minified module, because a sandboxed page cannot start a worker from a module."""
    exports = re.findall(r"\bexport function (\w+)", module)
    exports.append("default: " + re.search(r"([\w$]+) as default\b", module)[1])
    body = re.sub(r"\bexport (?=function )|\bexport\{[^}]*\}", "", module).replace("import.meta.url", "'file:///'")
    return f"var faultscope = (() => {{ 'use strict'; {body}\nreturn {{ {', '.join(exports)} }}; }})();"


def inline_page(parts, site):
    """Returns the page as HTML. The arguments are those of `player_files`."""
    files = player_files(parts, site)
    names = (EMBED_PAGE, APP_SCRIPT, "embed.js", "worker.js")
    page, app, host, worker = (files.pop(name).decode() for name in names)
    style = (files.pop("tokens.css") + files.pop("player.css")).decode()
    packed = {
        path.rpartition("/")[2]: _base64(gzip.compress(content, 6, mtime=0))
        for path, content in files.items()
        if path != SCRIPT and not path.endswith((".svg", "figure.css"))
    }
    # `static/js/host.js` starts a worker from the elements `glue` and `worker`.
    glue = _FETCH % json.dumps(packed) + _classic_script(app)
    policy = (
        f"default-src 'none'; script-src 'wasm-unsafe-eval' {_hashes([glue, host, _START])}; style-src {_hashes([style])}; "
        "img-src data: blob:; worker-src blob:; base-uri 'none'; form-action 'none'"
    )
    head = (
        f'<meta http-equiv="Content-Security-Policy" content="{policy}"><style>{style}</style>'
        f'<script id="glue">{glue}</script><script type="text/plain" id="worker">{worker}</script>'
        f'<script>{host}</script><script type="module">{_START}</script>'
    )
    page = re.sub(r"<link\b[^>]*>|<meta http-equiv[^>]*>|<script\b[^>]*></script>", "", page)
    return page.replace("</head>", f"{head}</head>", 1)
