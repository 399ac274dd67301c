#!/bin/sh
# npm reveal.js 6.0.2: the deck's `ready` listeners also run for an event of that name from a slide's content.
#
# Expected: a listener added with `Reveal.on('ready', …)` runs once, with the event's documented `currentSlide`.
# Observed: it runs again, without `currentSlide`, whenever a widget on a slide dispatches a bubbling `ready`. The
#   deck's events are unprefixed DOM events on its root element, and `on` does not check their target.
# Impact: plugins that set themselves up on `ready` do so once more for each embedded player.
# Workaround: stop the widget's event before it reaches the deck.
#
# Needs `chromium`.
set -eu
dir=$(mktemp -d)
trap 'rm -rf "$dir"' EXIT
npm install --silent --ignore-scripts --prefix "$dir" reveal.js@6.0.2 >&2 || exit 2

cat >"$dir/deck.html" <<'HTML'
<!doctype html>
<div class="reveal"><div class="slides"><section id="first"><div id="widget"></div></section></div></div>
<script src="node_modules/reveal.js/dist/reveal.js"></script>
<script>
  const calls = [];
  Reveal.on('ready', (event) => calls.push(String(event.currentSlide?.id)));
  Reveal.initialize().then(() => {
    widget.dispatchEvent(new CustomEvent('ready', { bubbles: true }));
    document.title = calls.join(' ');
  });
</script>
HTML
calls=$(chromium --headless --no-sandbox --user-data-dir="$dir/profile" --virtual-time-budget=2000 \
  --dump-dom "file://$dir/deck.html" 2>/dev/null | sed -n 's/.*<title>\(.*\)<\/title>.*/\1/p')
[ -n "$calls" ] || exit 2
echo "currentSlide in each call of the ready listener: $calls"
[ "$calls" = "first undefined" ]
